package invites_test

import (
	"encoding/json"
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/klatch-chat/klatch/engine"
	"github.com/klatch-chat/klatch/internal/feature"
	"github.com/klatch-chat/klatch/internal/features/accounts"
	"github.com/klatch-chat/klatch/internal/features/invites"
	"github.com/klatch-chat/klatch/internal/testenv/enginetest"
)

// made is what the tests need of a new invitation of any kind.
type made struct {
	ID           engine.ID
	Invite, Code string
	Newcomer     bool
	Invitation   struct{ ID engine.ID }
}

func create(x *enginetest.Team, c feature.Call, operation, input string) (m made) {
	x.T.Helper()
	x.Must(json.Unmarshal([]byte(x.Do(c, operation, input)), &m))
	return m
}

func join(x *enginetest.Team, name, code string) *engine.Identity {
	x.T.Helper()
	_, _, who := x.SignUp(accounts.Registering{Username: name, Password: "long enough", Invite: code})
	return who
}

func wantRank(x *enginetest.Team, who *engine.Identity, want engine.Rank) {
	x.T.Helper()
	rank, err := x.RankOf(x.Store(), who)
	if err != nil || rank != want {
		x.T.Errorf("the rank is %s, want %s: %v", rank, want, err)
	}
}

// wantEnded checks that a code admits nobody, for a reason.
func wantEnded(x *enginetest.Team, code, reason string) {
	x.T.Helper()
	_, _, _, err := accounts.Register(x.T.Context(), x.Engine, accounts.Registering{Username: "eve", Password: "long enough", Invite: code})
	if err == nil || !strings.Contains(err.Error(), reason) {
		x.T.Fatalf("registering: %v, want %q", err, reason)
	}
}

func TestPublicInvitation(t *testing.T) {
	x := enginetest.NewTeam(t)
	admin := x.Managing(engine.ID{})
	public := create(x, admin, "adminAddInvite", `{"public":true}`)
	brief := create(x, admin, "adminAddInvite", `{"public":true,"expires_in_s":3600}`)
	wantRank(x, join(x, "dan", brief.Code), engine.RankNewcomer)

	x.Ahead.Add(int64(20 * 365 * 24 * time.Hour))
	wantEnded(x, brief.Code, "expired")
	_, err := x.Write(t.Context(), func(b *engine.Batch) error { // more than an ordinary one admits
		for range 1500 {
			if err := invites.TakeInvite(b, x.Bob.User, public.Invitation.ID); err != nil {
				return err
			}
		}
		return nil
	})
	x.Must(err)
	wantRank(x, join(x, "fay", public.Code), engine.RankNewcomer)
	x.Shows(admin, "adminListInvites", `"used":false,"revoked":false,"taken":1501,"public":true,"permanent":true,"rank":"newcomer"}`, true)

	admin.Object = public.Invitation.ID
	x.Do(admin, "adminRevokeInvite", "")
	wantEnded(x, public.Code, "revoked")
}

// v0.7.0 would admit a full member with a token, or with a code in a type of record that it knows.
func TestReleasedVersionsCannotUsePublicInvitations(t *testing.T) {
	x := enginetest.NewTeam(t)
	public := create(x, x.Managing(engine.ID{}), "adminAddInvite", `{"public":true}`)
	if public.Invite != public.Code {
		t.Errorf("it has the token %s", public.Invite)
	}
	for _, known := range []string{"server.invite-code", "server.guest-invite-code"} {
		if codes, err := x.Store().Records(engine.ID{}, known); err != nil || len(codes) > 0 {
			t.Errorf("%s has %v, %v", known, codes, err)
		}
	}
}

func TestPublicInvitationIsOnlyForNewcomers(t *testing.T) {
	x := enginetest.NewTeam(t)
	enginetest.OpenMailbox(t, x.Engine)
	for _, more := range []string{`"admin":true`, `"guest_rooms":["tea"]`, `"uses":5`, `"email":"dan@example.org"`} {
		x.Refused(x.Managing(engine.ID{}), "adminAddInvite", `{"public":true,`+more+`}`, engine.CodeInvalidField)
	}
	app := enginetest.OpenAPI(t, func(c *engine.Config) { c.AppMode = true })
	_, _, _, err := invites.Invite(t.Context(), app.Engine, engine.TheOperator, invites.NewInvite{Public: true})
	enginetest.Refusal(t, err, engine.CodeConflict)
}

// An administrator must find a permanent invitation to revoke it.
func TestOldPublicInvitationStaysListed(t *testing.T) {
	x := enginetest.NewTeam(t)
	admin := x.Managing(engine.ID{})
	create(x, admin, "adminAddInvite", `{"note":"old"}`)
	create(x, admin, "adminAddInvite", `{"public":true,"note":"README"}`)
	_, err := x.Write(t.Context(), func(b *engine.Batch) error {
		for i := range 1000 {
			later := &engine.Invited{Invite: b.Id(b.Stamp()), Expires: 1, Note: fmt.Sprint(i)}
			if err := b.Append(&engine.Event{Kind: engine.KindInvited, Payload: later}); err != nil {
				return err
			}
		}
		return nil
	})
	x.Must(err)
	x.Shows(admin, "adminListInvites", `"note":"old"`, false)
	x.Shows(admin, "adminListInvites", `"note":"README"`, true)
}

func TestRecipientRankAndRooms(t *testing.T) {
	x := enginetest.NewTeam(t)
	admin, box := x.Managing(engine.ID{}), enginetest.OpenMailbox(t, x.Engine)
	create(x, admin, "adminAddInvite", `{"email":"nobody@example.org"}`)
	create(x, admin, "adminAddInvite", `{"email":"Gus@Example.org","guest_rooms":["tea"]}`)
	x.Shows(admin, "adminListInvites", `"rank":"guest","rooms":[{"id":"`+x.Tea.String()+`","name":"tea"}],"email":"Gus@example.org"`, true)

	gus := join(x, "gus", box.Token())
	x.Shows(admin, "adminListInvites", `"username":"gus"`, true)
	x.Succeeds(accounts.DeleteAccount(t.Context(), x.Engine, x.Root, gus.User))
	x.Shows(admin, "adminListInvites", `Gus@`, false)
	x.Shows(admin, "adminListInvites", `"username"`, false)

	for _, kept := range []bool{true, false} {
		x.Ahead.Add(int64(20 * 24 * time.Hour))
		x.Must(invites.ForgetAddresses(t.Context(), x.Engine))
		x.Shows(admin, "adminListInvites", `"rank":"member","email":"nobody@example.org"`, kept)
	}
	if left, err := x.Store().Records(engine.ID{}, "server.invite-address"); err != nil || len(left) > 0 {
		t.Errorf("these addresses are still stored: %v, %v", left, err)
	}
}
