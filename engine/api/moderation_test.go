package api

import (
	"strings"
	"testing"

	"github.com/klatch-chat/klatch/engine"
	"github.com/klatch-chat/klatch/internal/feature"
	"github.com/klatch-chat/klatch/internal/features/moderation"
)

func TestReportsArePaged(t *testing.T) {
	n := newNode(t, nil)
	admin, ann, bob := n.admin(t), n.user(t, "ann"), n.user(t, "bob")
	const reports = feature.DefaultLimit + 1
	for i := range reports {
		reporter := []caller{admin, ann, bob}[i%3] // each may have 20
		reporter.do("POST", "/rooms/general/messages/"+ann.post("general", "spam").ID.String()+"/report", "{}").want(204)
	}
	var whole moderation.ReportList
	if admin.do("GET", "/reports", nil).want(200).into(&whole); len(whole.Items) != reports || whole.Next != "" {
		t.Fatalf("without a limit there are %d reports of %d, and next is %q", len(whole.Items), reports, whole.Next)
	}
	seen := 0
	for query := "?limit=20"; query != ""; {
		var page moderation.ReportList
		a := admin.do("GET", "/reports"+query, nil).want(200)
		if a.into(&page); len(page.Items) != min(20, reports-seen) || len(page.Users) != 3 {
			t.Fatalf("after %d reports, a page has %d, and %d users", seen, len(page.Items), len(page.Users))
		}
		for _, item := range page.Items {
			if want := whole.Items[seen].Message.ID; item.Message.ID != want {
				t.Fatalf("report %d is of %s, want %s", seen, item.Message.ID, want)
			}
			seen++
		}
		// The cursor outlasts its report.
		admin.do("DELETE", "/rooms/general/messages/"+whole.Items[seen-1].Message.ID.String()+"/report", nil).want(204)
		query, _, _ = strings.Cut(strings.TrimPrefix(a.Header.Get("Link"), "<"), ">")
	}
	if seen != reports {
		t.Errorf("the pages have %d reports of %d", seen, reports)
	}
	admin.do("GET", "/reports?after=x", nil).refused(422, engine.CodeInvalidField)
}

func TestEveryRouteLiftsARoomBanAlike(t *testing.T) {
	n := newNode(t, nil)
	admin, ann, bob := n.admin(t), n.user(t, "ann"), n.user(t, "bob")
	room := ann.room("garden", false).ID
	for _, c := range []struct {
		by           caller
		method, path string
		body         any
	}{
		{ann, "DELETE", "/rooms/garden/bans/bob", nil},
		{admin, "DELETE", "/admin/rooms/garden/bans/bob", nil},
		{ann, "POST", "/rooms/garden/unban", `{"user":"bob"}`},
	} {
		ann.do("POST", "/rooms/garden/bans", `{"user":"bob"}`).want(204)
		bob.do("POST", "/rooms/garden/join", nil).want(403)
		c.by.do(c.method, c.path, c.body).want(204)
		bob.do("POST", "/rooms/garden/join", nil).want(200)
		var log auditPage
		admin.do("GET", "/admin/audit?limit=1", nil).want(200).into(&log)
		if e := log.Items[0]; e.Action != "unban_from_room" || e.By != c.by.user || e.User != bob.user || e.Room != room {
			t.Errorf("%s %s is audited as %+v", c.method, c.path, e)
		}
	}
	ann.do("DELETE", "/rooms/garden/bans/nobody", nil).refused(404, engine.CodeNotFound)
}
