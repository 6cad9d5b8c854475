package twofactor

import (
	"bytes"
	"cmp"
	"context"
	"slices"

	"github.com/klatch-chat/klatch/engine"
	"github.com/klatch-chat/klatch/internal/feature"
	"github.com/klatch-chat/klatch/internal/features/accounts"
	"github.com/klatch-chat/klatch/internal/features/community"
	"github.com/klatch-chat/klatch/internal/features/email"
)

const maxName = 64

var (
	errChanged  = &engine.Error{Code: engine.CodeConflict, Message: "the account's second factors have changed meanwhile: start again"}
	errLast     = &engine.Error{Code: engine.CodeConflict, Message: "this server requires a second factor: add another one first"}
	errNoFactor = &engine.Error{Code: engine.CodeConflict, Message: "add a second factor first"}
)

// FactorOffer has what a user needs to add either kind of factor. The server does not store it.
type FactorOffer struct {
	Secret  string `json:"secret"`            // for an authenticator app, in base32
	URI     string `json:"uri"`               // the secret as an otpauth URI
	QR      string `json:"qr"`                // the URI as a QR code, in a data URL
	Passkey string `json:"passkey,omitempty"` // PublicKeyCredentialCreationOptionsJSON of WebAuthn, as text; absent at an IP address
}

// NewFactor is the response to a FactorOffer: a passkey, or the secret with a code.
type NewFactor struct {
	Code    string `json:"code,omitempty"`
	Passkey string `json:"passkey,omitempty"` // the browser's PublicKeyCredential in JSON, as text
	Secret  string `json:"secret,omitempty"`
	Name    string `json:"name,omitempty" schema:"maxLength=64"` // for the list of factors
}

// FactorChange is the result of a change of factors. No later call returns its secrets.
type FactorChange struct {
	RecoveryCodes []string `json:"recovery_codes,omitempty"`
	// Token is the account's only valid token after its first factor was added, or its last one removed.
	// It is also in the cookie.
	Token string `json:"token,omitempty"`
}

func (a *account) offer(c *feature.Call) (FactorOffer, error) {
	server, err1 := community.Settings(c.Engine)
	out, err2 := offerApp(feature.Clip(cmp.Or(server.Name, c.Client.PageURL().Hostname(), "klatch"), maxName), a.user.Username)
	options, err3 := newCeremony(c, a).creationOptions()
	out.Passkey = options
	return out, engine.FirstError(err1, err2, err3)
}

// verified returns the factor that the input proves possession of.
func (a *account) verified(ctx context.Context, c *feature.Call, in NewFactor) (f factor, err error) {
	id := c.Engine.TokenID()
	f.Factor = Factor{ID: id, Kind: kindApp, Name: engine.ShownText(in.Name, maxName), CreatedAt: id.Time()}
	switch {
	case in.Passkey != "":
		p, err := newCeremony(c, a).create(ctx, in.Passkey)
		if err != nil {
			return f, refusePasskey(c, err)
		}
		if slices.ContainsFunc(a.factors, func(old factor) bool { return bytes.Equal(old.Passkey.ID, p.ID) }) {
			return f, errWrong("passkey")
		}
		f.Kind, f.Passkey = kindPasskey, p
	case !validSecret.MatchString(in.Secret):
		return f, feature.Invalid("secret", "malformed", "send a passkey, or the offer's secret with a code")
	default:
		if f.Secret, f.FirstStep = in.Secret, stepOf(in.Code, in.Secret, c.Engine.Now()); f.FirstStep == 0 {
			return f, errWrong("code")
		}
	}
	return f, nil
}

// update writes records, unless the factors differ from those on which the request was decided.
func (a *account) update(ctx context.Context, c *feature.Call, change func(*engine.Update, engine.RecordOwner) error) error {
	defer email.Watch(ctx, c.Engine, a.user.ID, waysIn)()
	// The client's leaving must not skip the write that follows, which ends other sessions.
	return c.Update(context.WithoutCancel(ctx), func(u *engine.Update) error {
		now, err := load(u, a.user.ID)
		if err != nil || !slices.EqualFunc(now.factors, a.factors, func(f, g factor) bool { return f.ID == g.ID }) {
			return engine.FirstError(err, errChanged)
		}
		return change(u, engine.OfUser(a.user.ID))
	})
}

// add stores a factor. The first one comes with recovery codes.
func (a *account) add(ctx context.Context, c *feature.Call, in NewFactor) (codes []string, err error) {
	f, err := a.verified(ctx, c, in)
	if err != nil {
		return nil, err
	}
	var set recoverySet
	if len(a.factors) == 0 {
		set, codes = newRecoverySet(c.Engine.TokenID())
	}
	return codes, a.update(ctx, c, func(u *engine.Update, owner engine.RecordOwner) error {
		if err := factors.Set(u, owner, f.key(), f); err != nil || codes == nil {
			return err
		}
		return recoverySets.Set(u, owner, "", set)
	})
}

func renew(ctx context.Context, c *feature.Call) (token string, err error) {
	c.Session, c.Receipt, err = accounts.RenewSession(context.WithoutCancel(ctx), c.Engine, c.Who, c.Client.UserAgent())
	return c.Session, err
}

func offerFactor(_ context.Context, c *feature.Call, a *account, _ feature.None) (FactorOffer, error) {
	return a.offer(c)
}

func addFactor(ctx context.Context, c *feature.Call, a *account, in NewFactor) (out FactorChange, err error) {
	if out.RecoveryCodes, err = a.add(ctx, c, in); err == nil && len(a.factors) == 0 {
		out.Token, err = renew(ctx, c)
	}
	return out, err
}

func removeFactor(ctx context.Context, c *feature.Call, a *account, _ feature.None) (out FactorChange, err error) {
	i, last := slices.IndexFunc(a.factors, func(f factor) bool { return f.ID == c.Object }), len(a.factors) == 1
	if i < 0 {
		return out, engine.ErrNotFound
	}
	err = a.update(ctx, c, func(u *engine.Update, owner engine.RecordOwner) error {
		if err := factors.Remove(u, owner, a.factors[i].key()); err != nil || !last {
			return err
		}
		if required, err := accounts.FactorRequired(u, a.user.ID); err != nil || required {
			return engine.FirstError(err, errLast)
		}
		return recoverySets.Remove(u, owner, "")
	})
	if err == nil && last {
		out.Token, err = renew(ctx, c)
	}
	return out, err
}

func replaceRecovery(ctx context.Context, c *feature.Call, a *account, _ feature.None) (FactorChange, error) {
	if len(a.factors) == 0 {
		return FactorChange{}, errNoFactor
	}
	set, codes := newRecoverySet(c.Engine.TokenID())
	return FactorChange{RecoveryCodes: codes}, a.update(ctx, c, func(u *engine.Update, owner engine.RecordOwner) error {
		return recoverySets.Set(u, owner, "", set)
	})
}
