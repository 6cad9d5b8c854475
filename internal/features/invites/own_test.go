package invites_test

import (
	"testing"
	"time"

	"github.com/klatch-chat/klatch/engine"
	"github.com/klatch-chat/klatch/internal/feature"
	"github.com/klatch-chat/klatch/internal/features/accounts"
	"github.com/klatch-chat/klatch/internal/features/invites"
	"github.com/klatch-chat/klatch/internal/testenv/enginetest"
)

func letInvite(x *enginetest.Team, least engine.LeastRank) {
	x.Succeeds(x.Write(x.T.Context(), func(b *engine.Batch) error { return b.SetPermission(engine.PermitInvite, least) }))
}

func TestOwnInvitation(t *testing.T) {
	x := enginetest.NewTeam(t)
	ann, admin := enginetest.As(x.Ann), x.Managing(engine.ID{})
	x.Refused(ann, "addOwnInvite", `{}`, engine.CodeForbidden)
	letInvite(x, engine.ForModerators)
	x.Refused(ann, "addOwnInvite", `{}`, engine.CodeForbidden)
	letInvite(x, engine.ForMembers)

	first := create(x, ann, "addOwnInvite", `{"note":"my sister","admin":true,"uses":5,"public":true}`)
	wantRank(x, join(x, "dan", first.Code), engine.RankMember)
	wantEnded(x, first.Code, "has been used")
	x.Shows(ann, "listOwnInvites", `"note":"my sister"`, true)
	x.Shows(ann, "listOwnInvites", first.Code, false)
	x.Shows(enginetest.As(x.Bob), "listOwnInvites", `"id"`, false)
	x.Shows(admin, "adminListInvites", `"rank":"member","username":"dan"`, true)
	x.Shows(admin, "adminListInvites", `my sister`, false)

	second := create(x, ann, "addOwnInvite", `{}`)
	x.Refused(feature.Call{Who: x.Bob, Object: second.ID}, "revokeOwnInvite", "", engine.CodeNotFound)
	x.Refused(feature.Call{Who: x.Ann, Object: first.ID}, "revokeOwnInvite", "", engine.CodeConflict)
	x.Do(feature.Call{Who: x.Ann, Object: second.ID}, "revokeOwnInvite", "")
	wantEnded(x, second.Code, "revoked")
}

// Revoking makes no room, or one person could fill the store.
func TestOwnInvitationsAreLimited(t *testing.T) {
	x := enginetest.NewTeam(t)
	ann := enginetest.As(x.Ann)
	letInvite(x, engine.ForMembers)
	for range 10 {
		x.Do(feature.Call{Who: x.Ann, Object: create(x, ann, "addOwnInvite", `{}`).ID}, "revokeOwnInvite", "")
	}
	x.Refused(ann, "addOwnInvite", `{}`, engine.CodeConflict)
	bobs := create(x, enginetest.As(x.Bob), "addOwnInvite", `{}`)

	x.Ahead.Add(int64(8 * 24 * time.Hour))
	wantEnded(x, bobs.Code, "expired")
	x.Shows(ann, "listOwnInvites", `"id"`, false)
	create(x, ann, "addOwnInvite", `{}`)
	if stored, err := x.Store().Records(x.Ann.User, "user.own-invite"); err != nil || len(stored) != 1 {
		t.Errorf("%d records, %v", len(stored), err)
	}
}

func TestInvitationEndsWithTheRightToInvite(t *testing.T) {
	x := enginetest.NewTeam(t)
	letInvite(x, engine.ForMembers)
	const reason = "may no longer invite"
	anns := create(x, enginetest.As(x.Ann), "addOwnInvite", `{}`)
	letInvite(x, engine.ForModerators)
	wantEnded(x, anns.Code, reason)
	x.Shows(x.Managing(engine.ID{}), "adminListInvites", `"inactive":true`, true)
	letInvite(x, engine.ForMembers)
	_, err := invites.CheckInvite(t.Context(), x.Engine, anns.Code)
	x.Must(err)

	for _, change := range []string{`{"role":"guest"}`, `{"role":"user","disabled":true}`} {
		x.Do(x.Managing(x.Ann.User), "adminChangeUser", change)
		wantEnded(x, anns.Code, reason)
	}
	x.Succeeds(accounts.DeleteAccount(t.Context(), x.Engine, x.Root, x.Ann.User))
	wantEnded(x, anns.Code, reason)

	// That members may invite keeps no invitation of a former administrator alive.
	x.Do(x.Managing(x.Bob.User), "adminChangeUser", `{"role":"admin"}`)
	public := create(x, feature.Call{Who: x.Bob, Admin: true}, "adminAddInvite", `{"public":true}`)
	x.Do(x.Managing(x.Bob.User), "adminChangeUser", `{"role":"user"}`)
	wantEnded(x, public.Code, reason)
}

// A raider must not get forty accounts past the wait by letting one of them wait.
func TestFormerNewcomerInvitesNewcomers(t *testing.T) {
	x := enginetest.NewTeam(t)
	letInvite(x, engine.ForMembers)
	inviter := join(x, "first", create(x, x.Managing(engine.ID{}), "adminAddInvite", `{"public":true}`).Code)
	for _, name := range []string{"second", "third"} {
		x.Refused(enginetest.As(inviter), "addOwnInvite", `{}`, engine.CodeForbidden)
		x.Succeeds(x.Write(t.Context(), func(b *engine.Batch) error { return b.EndProbation(inviter.User) }))
		own := create(x, enginetest.As(inviter), "addOwnInvite", `{}`)
		if !own.Newcomer {
			t.Error("the inviter is not told")
		}
		inviter = join(x, name, own.Code)
		wantRank(x, inviter, engine.RankNewcomer)
	}
	x.Do(x.Managing(inviter.User), "adminChangeUser", `{"role":"moderator"}`)
	wantRank(x, join(x, "friend", create(x, enginetest.As(inviter), "addOwnInvite", `{}`).Code), engine.RankMember)
}
