package api

import "github.com/klatch-chat/klatch/engine"

// adminRoutes are for administrators. The operator's handler has these routes and no
// others. None has a view, so that their answers are never cached.
var adminRoutes = append(coreAdminRoutes, featureRoutes(true)...)

var coreAdminRoutes = []route{
	{method: "GET", path: "/admin/users", id: "adminListUsers", summary: "All accounts, in order of id",
		query: []string{"limit", "after", "search"}, status: 200, result: of[accountList](), admin: true, serve: (*server).listAccounts},
	{method: "POST", path: "/admin/users", id: "adminAddUser", summary: "Create an account. Without a password it has no sign-in by password. If its sub has an account, the response is that account",
		body: of[newAccount](), status: 201, result: of[engine.Account](), also: codes(engine.CodeConflict), admin: true, serve: (*server).addAccount},
	{method: "GET", path: "/admin/users/{user}", id: "adminGetUser", summary: "An account, as administrators see it",
		status: 200, result: of[engine.Account](), admin: true, serve: account((*server).showAccount)},
	{method: "PATCH", path: "/admin/users/{user}", id: "adminChangeUser",
		summary: "Change an account. A new password ends all its sign-ins; disabling it ends all its tokens permanently",
		body:    of[accountChange](), status: 200, result: of[engine.Account](), also: codes(engine.CodeConflict), admin: true, serve: account((*server).changeAccount)},
	{method: "DELETE", path: "/admin/users/{user}", id: "adminDeleteUser", summary: "Delete an account permanently. Its messages stay: see /admin/purge",
		status: 204, also: codes(engine.CodeConflict), admin: true, serve: account((*server).deleteAccount)},

	{method: "POST", path: "/admin/users/{user}/password-link", id: "adminLinkPassword",
		summary: "Create a token with which the user sets a new password, once", body: of[newPasswordLink](), bodyOptional: true,
		status: 201, result: of[passwordLink](), also: codes(engine.CodeConflict), admin: true, signs: true, serve: account((*server).linkPassword)},

	{method: "GET", path: "/admin/users/{user}/sessions", id: "adminListSessions", summary: "A user's sessions, newest first; all on one page",
		status: 200, result: of[sessionList](), admin: true, serve: account((*server).listSessionsOf)},
	{method: "DELETE", path: "/admin/users/{user}/sessions", id: "adminRevokeSessions", summary: "Revoke all tokens of a user, on every node",
		status: 204, admin: true, serve: account((*server).revokeSessionsOf)},
	{method: "DELETE", path: "/admin/users/{user}/sessions/{session}", id: "adminRevokeSession", summary: "Revoke one token of a user, on every node",
		status: 204, admin: true, serve: account((*server).revokeSessionOf)},
	{method: "POST", path: "/admin/users/{user}/tokens", id: "adminIssueToken", summary: "Create a token for a bot; a conflict for other accounts",
		body: of[newToken](), bodyOptional: true, status: 201, result: of[issuedToken](), also: codes(engine.CodeConflict), admin: true,
		serve: account((*server).issueToken)},

	{method: "GET", path: "/admin/users/{user}/provider", id: "adminGetProviderLink", summary: "The identity at a provider that opens an account",
		status: 200, result: of[engine.ProviderLink](), admin: true, serve: account((*server).showLink)},
	{method: "PUT", path: "/admin/users/{user}/provider", id: "adminLinkProvider", summary: "Link an account to an identity at a provider, in place of any other",
		body: of[engine.ProviderLink](), status: 204, also: codes(engine.CodeConflict), admin: true, serve: account((*server).linkAccount)},
	{method: "DELETE", path: "/admin/users/{user}/provider", id: "adminUnlinkProvider", summary: "Unlink an account from the provider. Its sessions from the provider end",
		status: 204, also: codes(engine.CodeConflict), admin: true, serve: account((*server).unlinkAccount)},

	{method: "GET", path: "/admin/provider/moves", id: "adminListProviderMoves", summary: "The changes of the provider's issuer; all on one page",
		status: 200, result: of[providerMoveList](), admin: true, serve: (*server).listMoves},
	{method: "POST", path: "/admin/provider/moves", id: "adminMoveProvider", summary: "Relink all accounts of an issuer to a new one with the same subjects",
		body: of[engine.ProviderMove](), status: 204, also: codes(engine.CodeConflict), admin: true, serve: (*server).addMove},
	{method: "DELETE", path: "/admin/provider/moves", id: "adminRemoveProviderMove", summary: "Remove a move. Accounts that have signed in since keep their new link",
		query: []string{"from"}, status: 204, also: codes(engine.CodeNotFound), admin: true, serve: (*server).removeMove},

	{method: "GET", path: "/admin/rooms", id: "adminListRooms", summary: "All rooms, direct ones too, in order of id",
		query: listQuery, status: 200, result: of[adminRoomList](), admin: true, serve: (*server).listAllRooms},
	{method: "POST", path: "/admin/rooms", id: "adminAddRoom", summary: "Create a room. If its key has a room, the response is that room",
		body: of[newAdminRoom](), status: 201, result: of[engine.AdminRoom](), also: codes(engine.CodeConflict), admin: true, serve: (*server).addAdminRoom},
	{method: "GET", path: "/admin/rooms/{room}", id: "adminGetRoom", summary: "A room, as administrators see it",
		status: 200, result: of[engine.AdminRoom](), admin: true, serve: anyRoom((*server).showAdminRoom)},
	{method: "PATCH", path: "/admin/rooms/{room}", id: "adminChangeRoom", summary: "Change a room's name, title or topic; archive it or open it again; decide whether new accounts join it",
		body: of[adminRoomChange](), status: 200, result: of[engine.AdminRoom](), also: codes(engine.CodeConflict), admin: true, serve: anyRoom((*server).changeAdminRoom)},
	{method: "DELETE", path: "/admin/rooms/{room}", id: "adminDeleteRoom", summary: "Delete a room permanently",
		status: 204, admin: true, serve: anyRoom((*server).deleteAdminRoom)},
	{method: "GET", path: "/admin/rooms/{room}/members", id: "adminListMembers", summary: "A room's members",
		query: listQuery, status: 200, result: of[memberList](), admin: true, serve: anyRoom((*server).listAdminMembers)},
	{method: "PUT", path: "/admin/rooms/{room}/members/{user}", id: "adminSetMember", summary: "Add a user to a room, or change the role",
		body: of[roleChange](), status: 204, also: codes(engine.CodeConflict), admin: true, serve: anyRoom((*server).setAdminMember)},
	{method: "DELETE", path: "/admin/rooms/{room}/members/{user}", id: "adminRemoveMember", summary: "Remove a user from a room",
		status: 204, also: codes(engine.CodeConflict), admin: true, serve: anyRoom((*server).removeAdminMember)},

	{method: "GET", path: "/admin/messages", id: "adminListMessages",
		summary: "Messages of a user, a room or a period, room by room and oldest first, from the rooms that you may read",
		query:   messagesQuery, status: 200, result: of[engine.MessageList](), also: codes(engine.CodeNotFound), admin: true, serve: (*server).listAdminMessages},
	{method: "GET", path: "/admin/messages/{id}", id: "adminGetMessage", summary: "A message by its id, if you may read its room",
		status: 200, result: of[engine.Message](), admin: true, serve: messageAlone((*server).showAdminMessage)},
	{method: "DELETE", path: "/admin/messages/{id}", id: "adminDeleteMessage", summary: "Delete a message permanently",
		status: 204, admin: true, serve: messageAlone((*server).deleteAdminMessage)},
	{method: "GET", path: "/admin/search", id: "adminSearch", summary: "Find messages, newest first: in all rooms for the operator, else as search does",
		query: searchQuery, status: 200, result: of[engine.SearchPage](), also: codes(engine.CodeUnavailable), admin: true, serve: (*server).adminSearch},
	{method: "POST", path: "/admin/purge", id: "adminPurge",
		summary: "Delete messages of a user, a room or a period, in steps: repeat with next as cursor until it is null",
		body:    of[purgeRequest](), status: 200, result: of[engine.PurgeStep](), also: codes(engine.CodeNotFound), admin: true, serve: (*server).purge},

	{method: "GET", path: "/admin/invites", id: "adminListInvites", summary: "The newest 1,000 invitations, on one page",
		status: 200, result: of[invitationList](), admin: true, serve: (*server).listInvitations},
	{method: "POST", path: "/admin/invites", id: "adminAddInvite", summary: "Invite one person, or as many as uses says",
		body: of[newInvitation](), bodyOptional: true, status: 201, result: of[madeInvitation](), also: codes(engine.CodeConflict), admin: true,
		serve: (*server).addInvitation},
	{method: "DELETE", path: "/admin/invites/{invite}", id: "adminRevokeInvite", summary: "Revoke an invitation",
		status: 204, also: codes(engine.CodeConflict), admin: true, serve: (*server).revokeInvitation},

	{method: "GET", path: "/admin/bans", id: "adminListBans", summary: "All bans, on one page",
		status: 200, result: of[banList](), admin: true, serve: (*server).listBans},
	{method: "POST", path: "/admin/bans", id: "adminAddBan", summary: "Ban a user, whose tokens end permanently, or a network; a second ban replaces the first",
		body: of[newBan](), status: 201, result: of[engine.Ban](), also: codes(engine.CodeConflict), admin: true, serve: (*server).addBan},
	{method: "DELETE", path: "/admin/bans", id: "adminRemoveBan", summary: "Lift the ban of a user or a network",
		query: []string{"banned_user", "banned_network"}, status: 204, also: codes(engine.CodeNotFound), admin: true, serve: (*server).removeBan},

	{method: "GET", path: "/admin/stats", id: "adminStats", summary: "This node's statistics",
		status: 200, result: of[NodeStats](), also: codes(engine.CodeNotFound), admin: true, serve: (*server).showStats},
}
