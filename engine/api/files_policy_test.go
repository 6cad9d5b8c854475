package api

import (
	"testing"

	"github.com/klatch-chat/klatch/engine"
)

func TestUploadNeedsPermission(t *testing.T) {
	t.Parallel()
	n := newFileNode(t)
	admin, ann := n.admin(t), n.user(t, "ann")
	ann.finds(false, "/me/rights", "no_uploads")

	admin.do("PATCH", "/admin/permissions", object{"permission": "upload", "least_rank": "moderator"}).want(200)
	ann.finds(true, "/me/rights", "no_uploads")
	ann.upload("a.txt", "text/plain", []byte("text")).refused(403, engine.CodeForbidden)
	ann.tus("POST", basePath+"/uploads", nil, "Upload-Length", "4").refused(403, engine.CodeForbidden)
	admin.uploaded("a.txt", "text/plain", []byte("text"))
	admin.begin("4")
}
