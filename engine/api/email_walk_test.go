package api

import (
	"testing"

	"github.com/klatch-chat/klatch/engine"
	"github.com/klatch-chat/klatch/internal/features/email"
	"github.com/klatch-chat/klatch/internal/testenv/enginetest"
)

// walkEmail claims an account by a link that is sent to it. Another user then manages their own.
func walkEmail(t *testing.T, n *node, admin caller) {
	anybody, address := n.anonymous(t), `{"email":"mia@example.org"}`
	anybody.do("POST", "/password/reset", address).refused(409, engine.CodeConflict)
	box := enginetest.OpenMailbox(t, n.engine)
	admin.do("POST", "/admin/users", `{"username":"mia"}`).want(201)
	admin.do("POST", "/admin/users/mia/password-link", `{"send":true}`).refused(409, engine.CodeConflict)
	admin.do("PUT", "/admin/users/mia/email", address).want(200)
	admin.do("POST", "/admin/users/mia/password-link", `{"send":true}`).want(201)
	link := box.Token()
	anybody.do("POST", "/password/check", linkToCheck{link}).want(200)
	anybody.do("POST", "/password", newPassword{link, "correct horse"}).want(200)
	anybody.do("POST", "/password/check", linkToCheck{link}).refused(403, engine.CodeForbidden)
	var got email.AccountEmail
	admin.do("PUT", "/admin/users/mia/email", address).want(200).into(&got)
	anybody.do("POST", "/password/reset", address).want(204)
	if box.Token() == "" || !got.Verified {
		t.Errorf("no link for %+v", got)
	}

	admin.do("GET", "/admin/users/mia/access", nil).want(200)
	admin.do("POST", "/admin/users/mia/recovery", `{"keep":["email"]}`).want(200)

	gus := n.user(t, "gus")
	admin.do("PATCH", "/admin/users/gus", `{"role":"guest"}`).want(200)
	admin.do("POST", "/rooms", `{"name":"for-gus"}`).want(201)
	admin.do("POST", "/admin/invites", `{"guest_rooms":["for-gus"],"email":"gus@example.org"}`).want(201)
	gus.do("POST", "/me/invites", texts{"invite": box.Token()}).want(200)

	gus.do("POST", "/me/invitations", nil).refused(403, engine.CodeForbidden)
	var own struct{ ID string }
	admin.do("POST", "/me/invitations", `{"note":"for hal"}`).want(201).into(&own)
	admin.do("GET", "/me/invitations", nil).want(200)
	gus.do("DELETE", "/me/invitations/"+own.ID, nil).refused(404, engine.CodeNotFound)
	admin.do("DELETE", "/me/invitations/"+own.ID, nil).want(204)

	lea := n.user(t, "lea")
	admin.do("PATCH", "/admin/self-service", `{"mail_domains":"example.org"}`).want(200)
	admin.do("GET", "/admin/self-service", nil).want(200)
	lea.do("PUT", "/me/email", `{"email":"lea@home.example"}`).refused(403, engine.CodeForbidden)
	lea.do("PUT", "/me/email", `{"email":"lea@example.org"}`).want(204)
	lea.do("POST", "/me/email/confirm", map[string]any{"code": box.Token()}).want(204)
	lea.do("GET", "/me/account", nil).want(200)
	wantInArchive(t, lea.do("GET", "/me/export", nil).want(200).body, []string{"lea@example.org"}, []string{"mia@example.org"})
	lea.do("DELETE", "/me/email", nil).want(204)
	lea.do("PUT", "/me/username", `{"username":"leah"}`).want(200)
	lea.do("POST", "/me/deletion", `{"username":"leah"}`).want(204)
}
