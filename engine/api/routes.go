package api

import (
	"net/http"
	"reflect"
	"slices"
	"strings"
	"time"

	"github.com/klatch-chat/klatch/engine"
)

const (
	basePath     = "/api/v1"
	socketIOPath = "/socket.io/"
)

// route describes one operation: its path, input and output, and the function that answers
// it.
type route struct {
	method, path string
	id, summary  string
	body         reflect.Type // of the request's body; nil: none
	bodyOptional bool
	query        []string     // query parameters, by their keys in parameters
	status       int          // on success
	result       reflect.Type // of the response's body; nil: none
	also         []engine.Code
	anyone       bool          // needs no token
	admin        bool          // for administrators and the operator
	signs        bool          // unsafe, but only signs a token, so that its answer has no receipt
	appends      bool          // adds to a stream: it stores nothing, and has the stream's rate limit
	signable     bool          // a file that a signed URL may fetch
	root         bool          // not under basePath
	costly       bool          // a read that counts as a write, of which users have fewer
	chunk        bool          // part of a file: a write that counts as a read, because a file can have hundreds
	ttl          time.Duration // how long the cache stores the view
	cacheable    string        // Cache-Control, if not the usual one
	view         viewOf        // the view of a GET, or
	serve        func(*server, *request) (reply, error)
	// transfer is for files: it may read a body of any size, and write the answer itself. It then
	// returns no status.
	transfer func(*server, http.ResponseWriter, *request) (reply, error)
	media    string // type of a file's body or answer
}

// These say how long an answer stays in the cache. They only free memory: the cache never
// gives a stale answer.
const (
	accountTTL = 10 * time.Minute
	pageTTL    = 10 * time.Minute
	listTTL    = time.Minute
)

func (rt route) fullPath() string {
	if rt.root {
		return rt.path
	}
	return basePath + rt.path
}

// unsafe reports whether the operation may change anything, including who is signed in.
func (rt route) unsafe() bool { return rt.method != http.MethodGet && rt.method != http.MethodHead }

// takesNames reports whether a request may name rooms or users.
func (rt route) takesNames() bool {
	return slices.ContainsFunc([]string{"{room}", "{user}", "{blocked}"}, func(p string) bool { return strings.Contains(rt.path, p) }) ||
		slices.ContainsFunc([]string{"member_of", "q", "banned_user", "message_user"}, func(q string) bool { return slices.Contains(rt.query, q) }) ||
		slices.Contains([]reflect.Type{of[directRoom](), of[purgeRequest](), of[newBan](), of[newAdminRoom](), of[newAccount]()}, rt.body)
}

// writes reports whether the operation stores something.
func (rt route) writes() bool { return rt.unsafe() && !rt.signs && !rt.appends }

var (
	listQuery    = []string{"limit", "after"}
	messageQuery = []string{"limit", "before", "after_message", "around"}
)

// positioned reports whether the answer depends on what the node has applied.
func (rt route) positioned() bool { return !rt.anyone || rt.unsafe() }

// routes lists every operation of the API.
var routes = slices.Concat(chatRoutes, featureRoutes(false), fileRoutes, communityRoutes, adminRoutes)

// chatRoutes are the routes for users. The field also lists the codes that do not follow
// from the other fields of the route (see route.codes).
var chatRoutes = []route{
	{method: "POST", path: "/register", id: "register", summary: "Create an account and sign in",
		body: of[registration](), status: 201, result: of[signedIn](), also: codes(engine.CodeConflict), anyone: true,
		serve: (*server).register},
	{method: "POST", path: "/login", id: "login", summary: "Sign in",
		body: of[login](), status: 200, result: of[signedIn](), also: codes(engine.CodeUnauthorized), anyone: true, signs: true,
		serve: (*server).login},
	{method: "POST", path: "/password", id: "setPassword", summary: "Set a new password by a link of an administrator, and sign in. All earlier tokens end",
		body: of[newPassword](), status: 200, result: of[signedIn](), anyone: true, serve: (*server).setPassword},
	{method: "POST", path: "/logout", id: "logout", summary: "Revoke the token of this request on every node",
		status: 204, serve: (*server).logout},
	{method: "POST", path: "/invites", id: "createInvite", summary: "Create an invite for one person; for administrators",
		body: of[newInvite](), bodyOptional: true, status: 201, result: of[invite](), serve: (*server).createInvite},
	{method: "POST", path: "/invites/check", id: "checkInvite", summary: "Check an invitation before registering with it",
		body: of[inviteToCheck](), status: 200, result: of[validInvite](), anyone: true, signs: true, serve: (*server).checkInvite},

	{method: "GET", path: "/me", id: "getMe", summary: "Your account",
		status: 200, result: of[engine.User](), ttl: accountTTL, view: (*server).viewMe},
	{method: "PATCH", path: "/me", id: "updateMe",
		summary: "Change your account. A new password requires the current one and revokes all tokens but the returned one",
		body:    of[profileChange](), status: 200, result: of[me](), serve: (*server).updateMe},
	{method: "GET", path: "/me/sessions", id: "listSessions", summary: "Your sessions, newest first; all on one page",
		status: 200, result: of[sessionList](), serve: (*server).listSessions},
	{method: "DELETE", path: "/me/sessions", id: "revokeOthers", summary: "Revoke all your tokens but that of this request, on every node",
		status: 204, serve: (*server).revokeOthers},
	{method: "DELETE", path: "/me/sessions/{session}", id: "revokeSession", summary: "Revoke one of your tokens, on every node",
		status: 204, serve: (*server).revokeSession},
	{method: "GET", path: "/me/provider", id: "getProviderLink", summary: "Whether your account is linked to the identity provider, and has a password",
		status: 200, result: of[engine.OwnProviderLink](), serve: (*server).showOwnLink},
	{method: "POST", path: "/me/provider/link", id: "beginProviderLink",
		summary: "Create a ticket with which this session links your account to the identity provider, in a browser",
		body:    of[currentPassword](), status: 201, result: of[linkTicket](), also: codes(engine.CodeConflict), signs: true, serve: (*server).beginLink},
	{method: "POST", path: "/me/provider/unlink", id: "unlinkProvider", summary: "Unlink your account from the identity provider. Your other sessions from it end",
		body: of[currentPassword](), status: 204, also: codes(engine.CodeConflict), serve: (*server).unlinkMe},
	{method: "GET", path: "/me/export", id: "exportMe", summary: "Your data as a zip archive with HTML, JSON and your files. One at a time, and about one an hour",
		media: archiveType, status: 200, also: codes(engine.CodeConflict, engine.CodeUnavailable), transfer: (*server).exportMe},
	{method: "GET", path: "/me/blocks", id: "listBlocks", summary: "The users and rooms that you block; all on one page",
		status: 200, result: of[blockList](), serve: (*server).listBlocks},
	{method: "PUT", path: "/me/blocks/{blocked}", id: "block",
		summary: "Block a user, who then can neither write to you in a direct room of two nor add you to rooms; or a room, to which nobody can then add you",
		status:  204, also: codes(engine.CodeConflict), serve: (*server).block},
	{method: "DELETE", path: "/me/blocks/{blocked}", id: "unblock", summary: "Unblock a user or room",
		status: 204, serve: (*server).unblock},
	{method: "GET", path: "/users", id: "findUsers", summary: "Find users by their names, or look them up by their ids; all on one page",
		query: []string{"search", "member_of", "ids", "limit"}, status: 200, result: of[userList](), serve: (*server).findUsers},
	{method: "GET", path: "/users/{user}", id: "getUser", summary: "An account",
		status: 200, result: of[engine.User](), ttl: accountTTL, view: (*server).viewUser},

	{method: "GET", path: "/inbox", id: "getInbox", summary: "Your rooms by latest activity, each with its last message and, in a room of two, what the partner has read",
		query: listQuery, status: 200, result: of[inbox](), costly: true, serve: (*server).showInbox},
	{method: "GET", path: "/rooms", id: "listRooms", summary: "The rooms that you are in, or all public rooms",
		query: []string{"filter", "limit", "after"}, status: 200, result: of[roomList](), ttl: listTTL, view: (*server).viewRooms},
	{method: "POST", path: "/rooms", id: "createRoom", summary: "Create a room and become its owner",
		body: of[newRoom](), status: 201, result: of[engine.RoomView](), also: codes(engine.CodeConflict), serve: (*server).createRoom},
	{method: "POST", path: "/rooms/direct", id: "openDirectRoom", summary: "The direct room of exactly these users and you, created if it does not exist",
		body: of[directRoom](), status: 200, result: of[engine.RoomView](), serve: (*server).openDirectRoom},
	{method: "GET", path: "/rooms/{room}", id: "getRoom", summary: "A room",
		status: 200, result: of[engine.RoomView](), ttl: listTTL, view: roomView((*server).viewRoom)},
	{method: "PATCH", path: "/rooms/{room}", id: "updateRoom", summary: "Change a room's name, topic, data or privacy",
		body: of[roomChange](), status: 200, result: of[engine.RoomView](), also: codes(engine.CodeConflict), serve: room((*server).updateRoom)},
	{method: "DELETE", path: "/rooms/{room}", id: "deleteRoom", summary: "Delete a room permanently",
		status: 204, serve: room((*server).deleteRoom)},
	{method: "POST", path: "/rooms/{room}/join", id: "joinRoom", summary: "Become a member",
		status: 200, result: of[engine.RoomView](), also: codes(engine.CodeConflict), serve: room((*server).joinRoom)},
	{method: "POST", path: "/rooms/{room}/leave", id: "leaveRoom", summary: "Leave a room",
		status: 204, serve: room((*server).leaveRoom)},

	{method: "GET", path: "/rooms/{room}/members", id: "listMembers", summary: "A room's members and their presence",
		query: listQuery, status: 200, result: of[memberList](), serve: room((*server).listMembers)},
	{method: "PUT", path: "/rooms/{room}/members/{user}", id: "setMember", summary: "Add a user to a room, or change the role",
		body: of[roleChange](), status: 204, also: codes(engine.CodeConflict), serve: room((*server).setMember)},
	{method: "DELETE", path: "/rooms/{room}/members/{user}", id: "removeMember", summary: "Remove a user from a room",
		status: 204, also: codes(engine.CodeConflict), serve: room((*server).removeMember)},

	{method: "GET", path: "/rooms/{room}/messages", id: "listMessages", summary: "A page of a room's messages; without before, after or around, the newest",
		query: append([]string{"collapsed"}, messageQuery...), status: 200, result: of[messagePage](), ttl: pageTTL, view: roomView((*server).viewMessages)},
	{method: "POST", path: "/rooms/{room}/messages", id: "postMessage", summary: "Post a message. Repeated with its nonce within a day, the response is the first message",
		body: of[newMessage](), status: 201, result: of[engine.Message](), also: codes(engine.CodeConflict), serve: room((*server).postMessage)},
	{method: "GET", path: "/rooms/{room}/messages/{id}", id: "getMessage", summary: "A message",
		status: 200, result: of[engine.Message](), ttl: pageTTL, view: roomView((*server).viewMessage)},
	{method: "PATCH", path: "/rooms/{room}/messages/{id}", id: "editMessage", summary: "Replace the body or the data of your message",
		body: of[messageChange](), status: 200, result: of[engine.Message](), also: codes(engine.CodeConflict), serve: message((*server).editMessage)},
	{method: "POST", path: "/rooms/{room}/messages/{id}/append", id: "appendToMessage", summary: "Add text to your message that was posted with stream. It is not stored yet",
		body: of[streamPart](), status: 200, result: of[streamLength](), also: codes(engine.CodeConflict), appends: true, serve: message((*server).appendToMessage)},
	{method: "POST", path: "/rooms/{room}/messages/{id}/finish", id: "finishMessage", summary: "Store the result of a stream. Repeating it changes nothing",
		body: of[streamEnd](), bodyOptional: true, status: 200, result: of[engine.Message](), also: codes(engine.CodeConflict), serve: message((*server).finishMessage)},
	{method: "DELETE", path: "/rooms/{room}/messages/{id}", id: "deleteMessage", summary: "Delete a message permanently",
		status: 204, serve: message((*server).deleteMessage)},
	{method: "GET", path: "/rooms/{room}/messages/{id}/replies", id: "listReplies", summary: "A page of the replies to a message",
		query: messageQuery, status: 200, result: of[messagePage](), ttl: pageTTL, view: roomView((*server).viewReplies)},
	{method: "GET", path: "/rooms/{room}/messages/{id}/thread", id: "getThread", summary: "Whether you follow a message's thread, and what is unread in it",
		status: 200, result: of[engine.ThreadState](), serve: message((*server).showThread)},
	{method: "PUT", path: "/rooms/{room}/messages/{id}/follow", id: "followThread", summary: "Follow a message's thread",
		status: 204, serve: message((*server).followThread)},
	{method: "DELETE", path: "/rooms/{room}/messages/{id}/follow", id: "unfollowThread", summary: "Stop following a message's thread. Mentions in it still count",
		status: 204, serve: message((*server).followThread)},
	{method: "PUT", path: "/rooms/{room}/messages/{id}/read", id: "readThread", summary: "Move your marker of a thread forward to this reply",
		status: 204, serve: message((*server).readThread)},
	{method: "GET", path: "/rooms/{room}/messages/{id}/reactions", id: "listReactions", summary: "Who reacted to a message; all on one page",
		status: 200, result: of[reactionList](), serve: message((*server).listReactions)},
	{method: "PUT", path: "/rooms/{room}/messages/{id}/reactions/{emoji}", id: "addReaction", summary: "React to a message",
		status: 204, also: codes(engine.CodeConflict), serve: message((*server).addReaction)},
	{method: "DELETE", path: "/rooms/{room}/messages/{id}/reactions/{emoji}", id: "removeReaction", summary: "Remove your reaction",
		status: 204, also: codes(engine.CodeConflict), serve: message((*server).removeReaction)},
	{method: "PUT", path: "/rooms/{room}/read", id: "markRead", summary: "Move your read marker forward to a message",
		body: of[readMark](), status: 204, serve: room((*server).markRead)},

	{method: "GET", path: "/activity", id: "getActivity", summary: "Messages that mention you, and the threads that you follow, newest first",
		query: listQuery, status: 200, result: of[engine.Activity](), costly: true, serve: (*server).showActivity},
	{method: "GET", path: "/search", id: "search", summary: "Find messages in your rooms, newest first; with in:, in any room that you may read",
		query: searchQuery, status: 200, result: of[engine.SearchPage](), also: codes(engine.CodeUnavailable), costly: true, serve: (*server).search},

	{method: "GET", path: "/openapi.json", id: "describe", summary: "The OpenAPI document of this API",
		status: 200, result: of[openAPIDocument](), anyone: true, cacheable: "public, max-age=300", serve: (*server).describe},
	{method: "GET", path: "/healthz", id: "healthz", summary: "Whether the process is alive",
		status: 200, result: of[health](), anyone: true, root: true, cacheable: "no-store", serve: (*server).healthz},
	{method: "GET", path: "/readyz", id: "readyz", summary: "Whether the node is ready for traffic; unavailable while it starts or drains",
		status: 200, result: of[health](), also: codes(engine.CodeUnavailable), anyone: true, root: true, cacheable: "no-store", serve: (*server).readyz},
}

func of[T any]() reflect.Type { return reflect.TypeFor[T]() }

func codes(c ...engine.Code) []engine.Code { return c }
