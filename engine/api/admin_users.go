package api

import (
	"net/http"
	"net/url"
	"strconv"
	"strings"

	"github.com/klatch-chat/klatch/engine"
	"github.com/klatch-chat/klatch/internal/jsonid"
)

// newAccount is a new account.
//
//schema:requiredAny=username|sub
type newAccount struct {
	Username    string `json:"username,omitempty" schema:"Name"`
	Password    string `json:"password,omitempty" schema:"maxLength=256"` // 8 to 256 bytes; without one the account has no sign-in by password
	DisplayName string `json:"display_name,omitempty" schema:"maxLength=100"`
	Role        string `json:"role,omitempty" schema:"enum=admin|user,default=user"`
	Bot         bool   `json:"bot,omitempty"` // it belongs to a program
	// Sub is the sub claim of the JWTs that sign in to the account, which then needs no username.
	// Repeating the request changes nothing.
	Sub *jsonid.ID `json:"sub,omitempty"`
}

// accountChange is a change of an account. Absent fields stay as they are.
type accountChange struct {
	Username    *string `json:"username,omitempty" schema:"Name"`
	DisplayName *string `json:"display_name,omitempty" schema:"maxLength=100"`
	Password    *string `json:"password,omitempty" schema:"minLength=8,maxLength=256"` // ends all sign-ins of the account
	Role        *string `json:"role,omitempty" schema:"enum=admin|user"`               // the last administrator cannot lose the role
	Disabled    *bool   `json:"disabled,omitempty"`                                    // true ends all tokens of the account permanently
}

// account adapts a function that needs the user in the path to a route.
func account(do func(*server, *request, engine.ID) (reply, error)) func(*server, *request) (reply, error) {
	return func(s *server, r *request) (reply, error) {
		u, err := s.engine.FindUser(r.PathValue("user"))
		if err != nil {
			return reply{}, err
		}
		return do(s, r, u.ID)
	}
}

// isAdmin parses the role of an account.
func isAdmin(role string) (bool, error) {
	switch role {
	case "admin":
		return true, nil
	case "user":
		return false, nil
	}
	return false, fieldError("role", "unknown", "role must be admin or user")
}

// idPage answers with a page of a list whose cursor is an ID.
func idPage[T any](r *request, read func(after engine.ID, n int) ([]T, engine.ID, error)) (reply, error) {
	after, n, err := r.idListRange()
	if err != nil {
		return reply{}, err
	}
	items, next, err := fitted(n, func(n int) ([]T, engine.ID, error) { return read(after, n) })
	if err != nil {
		return reply{}, err
	}
	cursor := ""
	if !next.IsZero() {
		cursor = next.String()
	}
	return reply{status: http.StatusOK, body: newList(items, cursor), links: listLink("", n, cursor)}, nil
}

func (s *server) listAccounts(r *request) (reply, error) {
	q, err := r.parameters()
	if err != nil {
		return reply{}, err
	}
	if q.Has("search") && q.Get("kind") == "" {
		var items []engine.Account
		n, err := limit(q)
		if err == nil {
			items, err = s.engine.AccountsNamed(r.who, q.Get("search"), n)
		}
		return reply{status: http.StatusOK, body: newList(items, "")}, err
	}
	return filteredPage(r, s.engine.FilterAccounts)
}

// filteredPage is idPage for a list with the parameters search and kind.
func filteredPage[T any](r *request, read func(*engine.Identity, engine.ListFilter, engine.ID, int) ([]T, engine.ID, error)) (reply, error) {
	q, err := r.parameters()
	if err != nil {
		return reply{}, err
	}
	f := engine.ListFilter{Search: q.Get("search"), Kind: q.Get("kind")}
	page, err := idPage(r, func(after engine.ID, n int) ([]T, engine.ID, error) { return read(r.who, f, after, n) })
	if filter := (url.Values{"search": q["search"], "kind": q["kind"]}).Encode(); filter != "" {
		page.links = strings.Replace(page.links, "?", "?"+filter+"&", 1)
	}
	return page, err
}

func (s *server) showAccount(r *request, user engine.ID) (reply, error) {
	a, err := s.engine.Account(r.who, user)
	return reply{status: http.StatusOK, body: a}, err
}

func (s *server) addAccount(r *request) (reply, error) {
	b, err := decode[newAccount](r)
	if err != nil {
		return reply{}, err
	}
	n := engine.NewAccount{Username: b.Username, Password: b.Password, DisplayName: b.DisplayName, Bot: b.Bot}
	if b.Sub != nil {
		if n.Subject = string(*b.Sub); n.Subject == "" {
			return reply{}, fieldError("sub", "required", "sub is empty")
		}
	}
	if b.Role != "" {
		if n.Admin, err = isAdmin(b.Role); err != nil {
			return reply{}, err
		}
	}
	a, receipt, err := s.engine.AddAccount(r.Context(), r.who, n)
	return wrote(http.StatusCreated, a, receipt, err)
}

func (s *server) changeAccount(r *request, user engine.ID) (reply, error) {
	b, err := decode[accountChange](r)
	if err != nil {
		return reply{}, err
	}
	c := engine.AccountChange{Username: b.Username, DisplayName: b.DisplayName, Password: b.Password, Disabled: b.Disabled}
	if b.Role != nil {
		admin, err := isAdmin(*b.Role)
		if err != nil {
			return reply{}, err
		}
		c.Admin = &admin
	}
	a, receipt, err := s.engine.ChangeAccount(r.Context(), r.who, user, c)
	return wrote(http.StatusOK, a, receipt, err)
}

func (s *server) deleteAccount(r *request, user engine.ID) (reply, error) {
	q, err := r.parameters()
	if err != nil {
		return reply{}, err
	}
	if q.Has("delete_messages") {
		messages, err := strconv.ParseBool(q.Get("delete_messages"))
		if err != nil {
			return reply{}, fieldError("delete_messages", "malformed", "delete_messages must be true or false")
		}
		if messages {
			r.audit(map[string]bool{"delete_messages": true})
			return done(s.engine.DeleteAccountAndMessages(r.Context(), r.who, user))
		}
	}
	return done(s.engine.DeleteAccount(r.Context(), r.who, user))
}

// newPasswordLink is how long a link for a new password is valid.
type newPasswordLink struct {
	ExpiresIn int64 `json:"expires_in_s,omitempty" schema:"minimum=0"` // seconds from now, at most 30 days; absent or 0: a day
}

// passwordLink is a token for one new password, which no later call returns. The page accepts it
// at /#password=TOKEN.
type passwordLink struct {
	Token     string      `json:"token" schema:"minLength=1"`
	ExpiresAt engine.Time `json:"expires_at"`
}

func (s *server) linkPassword(r *request, user engine.ID) (reply, error) {
	b, err := decodeOptional[newPasswordLink](r)
	if err != nil {
		return reply{}, err
	}
	lifetime, err := lifetimeField("expires_in_s", b.ExpiresIn)
	if err != nil {
		return reply{}, err
	}
	token, expires, err := s.engine.PasswordLink(r.who, user, lifetime)
	if err == nil {
		_, err = s.engine.Audit(r.Context())
	}
	return reply{status: http.StatusCreated, body: passwordLink{token, expires}, receipt: engine.Receipt{Position: s.engine.Position()}}, err
}
