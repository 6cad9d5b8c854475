package invites

import (
	"context"
	"strings"

	"github.com/klatch-chat/klatch/engine"
	"github.com/klatch-chat/klatch/internal/feature"
	"github.com/klatch-chat/klatch/internal/features/email"
	"github.com/klatch-chat/klatch/internal/lifecycle"
)

// mailReceipts has what has become of the mails, by invitation.
var mailReceipts = engine.RecordType[email.Receipt]{Name: "server.invite-mail", Owner: lifecycle.Server, Key: lifecycle.Key{lifecycle.Other}}

// addAndMail creates an invitation and, if it has an address, sends it there.
// An invitation that could not be sent is revoked.
func addAndMail(ctx context.Context, c *feature.Call, in newInvitation) (out madeInvitation, err error) {
	if in.Email == "" {
		return addInvitation(ctx, c, in)
	}
	to, err1 := email.NewEmail{Email: in.Email, Language: in.Language}.Parse()
	m, err2 := email.MailerOf(c.Engine)
	if err = engine.FirstError(err1, err2); err == nil {
		in.Email = to.Written()
		out, err = addInvitation(ctx, c, in)
	}
	if err != nil {
		return out, err
	}
	code, e := out.Code, c.Engine
	valid := func() bool {
		_, err := CheckInvite(context.Background(), e, code)
		return err == nil
	}
	id := out.Invitation.ID
	revoke := func() {
		ctx, cancel := context.WithTimeout(context.Background(), engine.WaitLimit)
		defer cancel()
		_, _ = RevokeInvite(ctx, e, engine.TheOperator, id) // otherwise it expires unused
	}
	store := func(u *engine.Update, r email.Receipt) error {
		return mailReceipts.Set(u, engine.OfServer, id.String(), r)
	}
	letter := email.Letter{
		Kind: email.Invitation, Fragment: "invite=" + mailedForm(ctx, e, out, to), Expires: out.ExpiresAt,
		Wanted: valid, Failed: revoke, Store: store, Amend: store,
	}
	out.Invitation.Mail, err = m.MailFor(ctx, c, to, letter)
	if err != nil {
		revoke()
		refusal := *engine.AsError(err)
		refusal.Message += "; the invitation is revoked, so create a new one"
		return madeInvitation{}, &refusal
	}
	return out, nil
}

// mailedForm returns a token that only the mail has, with the language and the address in the claim File.
// Using it proves the address. The administrator's own copy proves nothing, nor does one for several people.
func mailedForm(ctx context.Context, e *engine.Engine, made madeInvitation, to email.Address) string {
	invite, err := OpenInvite(ctx, e, made.Invite)
	if err != nil || invite.Uses > 1 {
		return made.Code
	}
	invite.File = to.Language + " " + to.Written()
	return e.SignToken(invite)
}

func keepAddress(b *engine.Batch, user engine.ID, invite engine.Claims) error {
	language, address, _ := strings.Cut(invite.File, " ")
	a, none := email.NewEmail{Email: address, Language: language}.Parse()
	if none != nil {
		return nil
	}
	a.Source = email.FromAdmin
	return email.Adopt(b, user, a)
}
