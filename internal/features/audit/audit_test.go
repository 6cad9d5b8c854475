package audit_test

import (
	"strings"
	"testing"

	"github.com/klatch-chat/klatch/engine"
	"github.com/klatch-chat/klatch/internal/features/audit"
	"github.com/klatch-chat/klatch/internal/testenv/enginetest"
)

func TestPagesAreNewestFirst(t *testing.T) {
	x := enginetest.NewTeam(t)
	for _, action := range strings.Fields("a b c d e") {
		x.Succeeds(x.Audit(engine.WithAudit(t.Context(), &engine.AuditEntry{Action: action, By: x.Root.User})))
	}
	var after engine.ID
	for _, want := range []string{"ed", "cb", "a"} {
		entries, next, err := audit.List(x.Engine, x.Root, after, 2)
		got := ""
		for _, e := range entries {
			got += e.Action
		}
		if after = next; err != nil || got != want || next.IsZero() != (want == "a") {
			t.Fatalf("the page is %q, want %q; next %v, %v", got, want, next, err)
		}
	}
	x.Refused(enginetest.As(x.Ann), "adminListAudit", "", engine.CodeForbidden)
}

func TestTextsEndWithTheirSubjects(t *testing.T) {
	x := enginetest.NewTeam(t)
	admin := x.Managing(x.Bob.User)
	x.Succeeds(x.Audit(engine.WithAudit(t.Context(), &engine.AuditEntry{
		Action: "example", User: x.Bob.User, Room: x.Tea, Details: map[string]string{"reason": "rude", "title": "Oolong"},
	})))
	x.Shows(admin, "adminListAudit", `"room_name":"tea","room_kind":"public","details":{"reason":"rude","title":"Oolong"}`, true)
	x.Do(admin, "adminDeleteRoom", "")
	x.Shows(admin, "adminListAudit", `"room_name":"tea","room_kind":"public","room_deleted":true`, true) // until an erasure
	x.Shows(admin, "adminListAudit", `{"reason":"rude","title":""}`, true)
	x.Do(admin, "adminDeleteUser", "")
	x.Shows(admin, "adminListAudit", `{"reason":"","title":""}`, true)
}
