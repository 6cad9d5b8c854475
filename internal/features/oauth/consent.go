package oauth

import (
	"cmp"
	"context"
	"fmt"
	"net/http"
	"net/url"
	"regexp"
	"slices"
	"strconv"

	oautherrors "github.com/go-oauth2/oauth2/v4/errors"
	"github.com/go-oauth2/oauth2/v4/server"

	"github.com/klatch-chat/klatch/engine"
	"github.com/klatch-chat/klatch/internal/feature"
	"github.com/klatch-chat/klatch/internal/features/accounts"
	"github.com/klatch-chat/klatch/internal/features/email"
)

const scopeRead, scopeWrite = "read", "write"

var (
	errOff        = &engine.Error{Code: engine.CodeForbidden, Message: "this server does not let people connect MCP clients"}
	s256Challenge = regexp.MustCompile(`^[\w-]{43}=?$`)
)

// GrantRequest is what an MCP client asks of a person.
type GrantRequest struct {
	Request string `json:"request"` // the query that it sent to /oauth/authorize
}

// GrantOffer is what the consent page shows.
type GrantOffer struct {
	Name      string      `json:"name"`     // the client's own claim; may be empty
	Host      string      `json:"host"`     // of its redirect URI
	Loopback  bool        `json:"loopback"` // the host is the person's own computer
	Write     bool        `json:"write"`    // the client asks to post
	Expires   engine.Time `json:"expires_at"`
	CancelURL string      `json:"cancel_url"` // tells the client that the person has refused
}

// NewGrant is a person's consent.
type NewGrant struct {
	GrantRequest
	Write bool        `json:"write,omitempty"`
	Rooms []engine.ID `json:"rooms,omitempty" schema:"minItems=1,maxItems=100"` // absent: all that the person may read
}

// MadeGrant is a new grant.
type MadeGrant struct {
	ID  engine.ID `json:"id"`
	URL string    `json:"url"` // gives the client its code
}

// authorization is a valid request to a person who may consent.
type authorization struct {
	*server.AuthorizeRequest
	offer    GrantOffer
	protocol *server.Server
	issuer   *url.URL
}

// redirect returns the client's URL with an outcome, and with the issuer against mix-up attacks (RFC 9207).
func (a *authorization) redirect(name, value string) (string, error) {
	return a.protocol.GetRedirectURI(a.AuthorizeRequest, map[string]any{name: value, "iss": a.issuer})
}

func invalidRequest(message string) error { return feature.Invalid("request", "malformed", message) }

func (s *Service) parseAuthorization(ctx context.Context, query string, issuer *url.URL) (*authorization, error) {
	form, err := url.ParseQuery(query)
	if err != nil || len(query) > MaxRequest || repeatsParameter(form) {
		return nil, invalidRequest("the query is malformed or too long, or repeats a parameter")
	}
	r, err := s.protocol.ValidationAuthorizeRequest(&http.Request{Method: http.MethodGet, Form: form})
	switch {
	case err != nil:
		return nil, invalidRequest(oautherrors.Descriptions[err])
	case !s256Challenge.MatchString(r.CodeChallenge):
		return nil, invalidRequest("code_challenge is not a SHA-256 hash in base64url")
	case !namesOurResource(form, issuer):
		return nil, invalidRequest("resource must be " + resourceOf(issuer) + ". Behind a proxy, set --public-url")
	}
	client, err := s.findClient(ctx, r.ClientID)
	if err != nil {
		return nil, err
	}
	r.RedirectURI = cmp.Or(r.RedirectURI, client.sole)
	to := parseRedirect(r.RedirectURI)
	if to == nil || !slices.Contains(client.redirects, redirectHash(r.RedirectURI, to)) {
		return nil, invalidRequest("redirect_uri must be one that the client has registered, with https, an app's scheme, or on localhost")
	}
	return &authorization{r, GrantOffer{
		Name: client.name, Host: shownHost(to), Loopback: isLoopback(to) || isApp(to),
		Write: asksToWrite(r.Scope),
	}, s.protocol, issuer}, nil
}

// authorizationOf checks a request, and that the caller may consent to it.
func authorizationOf(ctx context.Context, c *feature.Call, in GrantRequest) (*authorization, error) {
	e, s := c.Engine, Of(c.Engine)
	if s == nil {
		return nil, errOff
	}
	if err := accounts.RequireOwnSession(e, c.Who); err != nil {
		return nil, err
	}
	if due, err := accounts.FactorDue(e, c.Who); due || err != nil {
		return nil, engine.FirstError(err, accounts.ErrFactorMissing)
	}
	a, err := s.parseAuthorization(ctx, in.Request, c.Client.PageURL())
	if err != nil {
		return nil, err
	}
	expires := e.Now().Add(e.Config().TokenLifetime)
	link, _, err := accounts.ProviderLinks.GetOf(e.Store(), c.Who.User, "")
	if link.Issuer != "" { // only the next sign-on shows that the provider still admits the person
		expires = c.Who.Expires
	}
	a.offer.Expires = engine.Time(expires.UnixMilli())
	return a, err
}

func check(ctx context.Context, c *feature.Call, in GrantRequest) (GrantOffer, error) {
	a, err := authorizationOf(ctx, c, in)
	if err != nil {
		return GrantOffer{}, err
	}
	c.Receipt.Position = c.Engine.Position()
	a.offer.CancelURL, err = a.redirect("error", "access_denied")
	return a.offer, err
}

// chosenRooms returns the rooms in the order that engine.TokenScope needs.
func chosenRooms(c *feature.Call, rooms []engine.ID) ([]engine.ID, error) {
	if rooms != nil && len(rooms) == 0 || len(rooms) > maxRooms {
		return nil, feature.Invalid("rooms", "malformed", fmt.Sprintf("name 1 to %d rooms, or leave rooms out", maxRooms))
	}
	for _, room := range rooms {
		if _, err := c.Engine.Readable(c.Who, room); err != nil && engine.Denied(err) {
			return nil, feature.Invalid("rooms", "unknown", "there is no room "+room.String())
		} else if err != nil {
			return nil, err
		}
	}
	slices.SortFunc(rooms, engine.ID.Compare)
	return slices.Compact(rooms), nil
}

func consent(ctx context.Context, c *feature.Call, in NewGrant) (out MadeGrant, _ error) {
	a, err := authorizationOf(ctx, c, in.GrantRequest)
	if err != nil {
		return out, err
	}
	rooms, err := chosenRooms(c, in.Rooms)
	if err != nil {
		return out, err
	}
	g := storedGrant{
		terms{Name: a.offer.Name, Host: a.offer.Host, Write: in.Write && a.offer.Write, Rooms: rooms, Expires: a.offer.Expires},
		exchange{Client: hash(a.ClientID), Redirect: hash(a.RedirectURI), Challenge: a.CodeChallenge},
	}
	defer email.Watch(ctx, c.Engine, c.Who.User, waysIn)()
	ctx = engine.Auditing(ctx, c.Who, engine.AuditEntry{Action: "add_grant", User: c.Who.User, Details: map[string]string{"host": g.Host, "read_only": strconv.FormatBool(!g.Write)}})
	var id engine.ID // the write may outlast the request
	c.Receipt, err = c.Engine.WriteSized(ctx, engine.WriteOverhead+engine.MaxRecordValue, func(b *engine.Batch) (err error) {
		id, err = addGrant(c.Engine, b, c.Who, g)
		return err
	})
	if err != nil {
		return out, err
	}
	code := c.Engine.SignToken(engine.Claims{ID: id, Use: useCode, User: c.Who.User, Expires: c.Engine.Now().Add(codeLifetime).UTC()})
	address, err := a.redirect("code", code)
	return MadeGrant{id, address}, err
}

func addGrant(e *engine.Engine, b *engine.Batch, who *engine.Identity, g storedGrant) (id engine.ID, _ error) {
	// A slow request must not carry a stolen session past the account's recovery.
	if err := checkSignIn(e, b, who.User, who.Token); err != nil {
		return id, err
	}
	if err := pruneGrants(e, b, who.User); err != nil {
		return id, err
	}
	if id = b.Id(b.Stamp()); string(who.Token[8:11]) == accounts.ProvidedMark {
		copy(id[8:], who.Token[8:]) // the provider's logout then ends both
	}
	if err := accounts.AddSignIn(e, b, &engine.Claims{ID: id, User: who.User, Expires: g.Expires.Std()}, "MCP ("+g.Host+")"); err != nil {
		return id, err
	}
	return id, grants.SetIn(b, engine.OfUser(who.User), id.String(), g)
}

// checkSignIn is engine.Engine.CheckIdentity in the committer.
func checkSignIn(e *engine.Engine, b *engine.Batch, user, id engine.ID) error {
	revoked, err1 := b.Tx.TokenRevoked(id)
	_, changed, err2 := b.Tx.Credentials(user)
	if revoked || id.Compare(changed) < 0 {
		return engine.ErrUnauthorized
	}
	return engine.FirstError(err1, err2, e.CheckAccountIn(b.Tx, user))
}
