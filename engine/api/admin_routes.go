package api

import (
	"github.com/klatch-chat/klatch/engine"
	"github.com/klatch-chat/klatch/internal/feature"
	"github.com/klatch-chat/klatch/internal/features/community"
)

// adminRoutes are the hand-written routes for administrators. None has a view, so that their answers
// are never cached.
var adminRoutes = []route{
	{method: "GET", path: "/admin/users/{user}/export", id: "adminExportUser", access: feature.Admin, summary: "A user's data as a zip archive. Only the operator gets their settings, and rooms that the caller may not read",
		media: archiveType, status: 200, also: codes(engine.CodeConflict, engine.CodeUnavailable), admin: true, transfer: (*server).exportAccount},
	{method: "GET", path: "/admin/transcript/export", id: "adminExportTranscript", access: feature.Admin, summary: "Whole conversations of a user, a room or a period as a zip archive with HTML, CSV and files, from the rooms that you may read",
		query: []string{"transcript_user", "message_room", "since", "until", "transcript_zone", "everything"}, names: true,
		media: archiveType, status: 200, also: codes(engine.CodeNotFound, engine.CodeConflict, engine.CodeUnavailable), admin: true, transfer: (*server).exportTranscript},
	{method: "PUT", path: "/admin/users/{user}/avatar", id: "adminSetUserAvatar", access: feature.Admin, summary: "Set a user's avatar: JPEG, PNG, GIF or WebP; for a backend token",
		body: of[uploadBytes](), media: "image/*", status: 200, result: of[engine.User](), also: codes(engine.CodeTooLarge, engine.CodeConflict), admin: true, transfer: (*server).setUserAvatar},

	{method: "PUT", path: "/admin/community/logo", id: "adminSetLogo", access: feature.Admin, summary: "Set the community's logo: JPEG, PNG, GIF or WebP, which the server fits into a square",
		body: of[uploadBytes](), media: "image/*", status: 200, result: of[community.CommunitySettings](), also: codes(engine.CodeTooLarge), admin: true, transfer: (*server).setLogo},
	{method: "PUT", path: "/admin/emoji/{emoji_name}", id: "adminSetEmoji", access: feature.Admin, summary: "Add or replace a custom emoji: JPEG, PNG, GIF or WebP. An animation may have 256 KiB",
		body: of[uploadBytes](), media: "image/*", status: 204, also: codes(engine.CodeTooLarge, engine.CodeConflict), admin: true, transfer: (*server).setEmoji},

	{method: "GET", path: "/admin/stats", id: "adminStats", access: feature.Admin, summary: "This node's statistics",
		status: 200, result: of[NodeStats](), also: codes(engine.CodeNotFound), admin: true, serve: (*server).showStats},
}
