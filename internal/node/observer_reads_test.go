package node

import (
	"archive/zip"
	"bytes"
	"encoding/json"
	"io"
	"maps"
	"os"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/klatch-chat/klatch/engine"
	"github.com/klatch-chat/klatch/internal/feature"
	"github.com/klatch-chat/klatch/internal/features"
)

// observedReads has the requests for every GET route. Each is sent for many rooms, messages or users, if it
// has a place for them. A feature's route needs an entry only if its path is not enough.
var observedReads = withDeclaredReads(map[string][]string{
	"search": {"/search?q={word}", "/search?q={word}+in:{room}"},
	"getMe":  {"/me"}, "exportMe": {"/me/export"},
	"findUsers": {"/users?ids={users}", "/users?member_of={room}&search=mark"}, "getUser": {"/users/{user}"},
	"listPeople": {"/people", "/people?ids={users}"},
	"listRooms":  {"/rooms", "/rooms?filter=public"}, "getRoom": {"/rooms/{room}"}, "listMembers": {"/rooms/{room}/members?details=true"},
	"listMessages": {"/rooms/{room}/messages", "/rooms/{room}/messages?collapsed=true", "/rooms/{room}/messages?around={id}", "/rooms/{room}/messages?limit=3&details=true"},
	"getMessage":   {"/rooms/{room}/messages/{id}"},
	"listReplies":  {"/rooms/{room}/messages/{id}/replies", "/rooms/{room}/messages/{id}/replies?details=true"},
	"getFile":      {"/messages/{id}/files/0/file.txt"},
	"getPreview":   {"/messages/{id}/previews/0"},
	"listReactors": {"/rooms/{room}/messages/{id}/reactions/%F0%9F%91%8D"},
	"getUserData":  {"/users/{user}/data"},

	"getPoll": {"/rooms/{room}/messages/{id}/poll"}, "getLinkPreview": {"/rooms/{room}/messages/{id}/link-preview"},

	"adminStats":              {"/admin/stats"},
	"getOutgoingWebhook":      {"/admin/outgoing-webhooks/{webhook}"},
	"listFailedWebhookEvents": {"/admin/outgoing-webhooks/{webhook}/failed"},
	"adminListMessages":       {"/admin/messages?room={room}", "/admin/messages?user={user}"},
	"adminExportTranscript":   {"/admin/transcript/export?user={user}", "/admin/transcript/export?since=2000-01-01T00:00:00Z"},
	"adminListGroupMembers":   {"/admin/groups/" + engine.DerivedID("group", historyGroup).String() + "/members"},
	"getGroup":                {"/groups/" + engine.DerivedID("group", historyGroup).String()},
	"listJoinedGroups":        {"/groups/joined?user={user}"},
	"adminSearch":             {"/admin/search?q={word}"},
	"adminListRooms":          {"/admin/rooms?limit=200"},
	"adminListUsers":          {"/admin/users?search={word}"}, "adminExportUser": {"/admin/users/{user}/export"},
})

// observedFrames are the frames that read, in the same way.
var observedFrames = withDeclaredFrames(map[string]object{
	"activity": {}, "search": {"q": "{word}"},
	"history": {"room": "{room}"}, "thread": {"id": "{id}"},
	"get": {"paths": []string{"/rooms/{room}", "/rooms/{room}/messages?details=true", "/rooms/{room}/pins"}},
})

// declaredRoutes returns the paths of an operation's routes, by ID.
func declaredRoutes(op feature.Operation) map[string]string {
	routes := map[string]string{op.ID: op.Path}
	if op.Command != "" && !op.AdminOnly() {
		routes["admin"+strings.ToUpper(op.ID[:1])+op.ID[1:]] = op.AdminPath()
	}
	return routes
}

func withDeclaredReads(reads map[string][]string) map[string][]string {
	for _, op := range features.Operations() {
		for id, path := range declaredRoutes(op) {
			if _, listed := reads[id]; !listed && op.Method == "GET" && op.Run != nil && op.Object() == "" && !withoutContent(id) {
				reads[id] = []string{path}
			}
		}
	}
	return reads
}

func withDeclaredFrames(frames map[string]object) map[string]object {
	for _, op := range features.Operations() {
		switch {
		case op.Frame == "" || op.Method != "GET" || withoutContent("client."+op.Frame):
		case op.TakesMessage():
			frames[op.Frame] = object{"id": "{id}"}
		case op.TakesRoom():
			frames[op.Frame] = object{"room": "{room}"}
		default:
			frames[op.Frame] = object{}
		}
	}
	return frames
}

func withoutContent(name string) bool {
	return slices.Contains(strings.Fields(operationsWithoutContent), name)
}

// declaredWrites returns the routes and frames of features that change something, and their notices.
func declaredWrites() (names []string) {
	for _, f := range features.All {
		for _, op := range f.Operations {
			if op.Method == "GET" || op.Run == nil { // no step calls those of package core by itself
				continue
			}
			if names = slices.AppendSeq(names, maps.Keys(declaredRoutes(op))); op.Frame != "" {
				names = append(names, "client."+op.Frame)
			}
		}
		for _, n := range f.Notices {
			if names = append(names, "server."+n.Frame); n.Watched != nil {
				names = append(names, "server."+n.Watched.Frame)
			}
		}
	}
	return names
}

// The observer must know every route and frame, and finds those of features itself. Before you add a name to these
// lists, ask what it can show of messages, rooms or names. If anything, add a read above or a step in
// history_steps_test.go instead.
const (
	// The steps use these, and their responses are judged.
	operationsOfSteps = `postMessage editMessage deleteMessage appendToMessage finishMessage uploadFiles updateMe register client.hello client.watch
		client.ping client.presence client.typing client.signal client.listen client.answer`
	// These return no text of messages, and of a room or an account only the present state of what the caller has just changed.
	operationsWithoutContent = `describe healthz readyz getCommunity getLogo listEmoji getEmojiImage getAvatar getLinkAnimation getRoomAvatar getRights getRoomRights
		getProviderLink listSessions login logout setPassword checkInvite setAvatar setRoomAvatar beginProviderLink unlinkProvider
		revokeSession signURLs createUpload discardUpload getUpload continueUpload adminGetCommunity adminSetLogo adminListEmoji
		adminSetEmoji listOwnInvites adminListInvites adminListIncomingWebhooks adminListProviderMoves adminGetProviderLink beginSecondStep
		finishSecondStep adminGetFactorRequirement adminGetWelcome adminListProblems adminListPresence getPause adminGetRoomRetention adminGetLinkPreviews adminGetEmail
		checkPasswordLink requestPasswordReset getAccount adminListSessions adminSetUserAvatar client.append client.delete
		client.edit client.finish client.follow client.join client.leave client.post client.react client.read client.read_thread
		client.rights client.room_rights client.subscribe client.cancel`
	// Sessions are judged by all that they receive. Check that a step causes a new frame, and whether a blocked user can.
	framesOfSessions = `ack activity_changed block_changed checkpoint community_changed delta emoji_changed error first_room guests_changed interaction member_joined member_left message
		message_data message_deleted message_edited messages_expired pong presence reaction read ready reset room_created
		message_details names_changed reaction_count room_deleted room_updated signal thread_changed thread_updated typing user_updated`
)

// The reference documents are generated from the server's tables, and other tests fail if they are stale.
func TestObserverKnowsEveryWayOut(t *testing.T) {
	known := slices.Concat(declaredWrites(), slices.Collect(maps.Keys(observedReads)), strings.Fields(operationsOfSteps), strings.Fields(operationsWithoutContent))
	for name := range observedFrames {
		known = append(known, "client."+name)
	}
	for _, name := range strings.Fields(framesOfSessions) {
		known = append(known, "server."+name)
	}
	var exist []string
	for file, pattern := range map[string]string{"openapi.json": `"operationId": *"(\w+)"`, "asyncapi.yaml": `(?m)^    ((?:client|server)\.\w+):$`} {
		text, err := os.ReadFile("../../docs/" + file)
		if err != nil {
			t.Fatal(err)
		}
		for _, match := range regexp.MustCompile(pattern).FindAllStringSubmatch(string(text), -1) {
			exist = append(exist, match[1])
		}
	}
	for _, name := range exist {
		if !slices.Contains(known, name) {
			t.Errorf("the observer does not know %s: add it to observer_reads_test.go", name)
		}
	}
	for _, name := range known {
		if !slices.Contains(exist, name) {
			t.Errorf("the observer lists %s, which does not exist", name)
		}
	}
}

// observedWays returns the ways out that must show something to members, to guests, and to the limited token.
func observedWays() (ways []string) {
	const sessions = "WebSocket,WebSocket resume,Socket.IO,Socket.IO resume,listRooms,listMessages,search,MCP search,"
	const watched = "watcher message_details,watcher link_preview,watcher reaction_count,watcher poll_results," +
		"watcher resume link_preview,watcher resume reaction_count,watcher resume poll_results,"
	for prefix, list := range map[string]string{
		"": sessions + watched + "getMessage,listReplies,listPins,getFile,getRoom,listMembers,getActivity,getInbox,exportMe,listReports," +
			"adminListMessages,WebSocket history,Socket.IO history,getPoll,getLinkPreview,digest,get,watcher profile_changed," +
			"watcher resume profile_changed,MCP list_messages,getUserData,push,webhook,private webhook,notification.due," +
			"counts of a blocker,listCommands,pressButton,interaction,getFactors,listGrants",
		"guest ": sessions + watched + "listMembers,listPeople,getInbox,push",
		"token ": sessions + "getPoll,getLinkPreview,get,watcher poll_changed,watcher resume link_preview_changed",
	} {
		for way := range strings.SplitSeq(list, ",") {
			ways = append(ways, prefix+way)
		}
	}
	return ways
}

// observe ends a round, and uses every way out.
func (h *history) observe() {
	if !h.checked {
		return
	}
	h.now++
	h.sample = newDice(h.seed, uint64(h.now))
	h.note("the observer reads")
	h.judgeSenders()
	h.judgeDigests()
	for _, pattern := range []string{"/rooms", "/rooms?filter=public", "/rooms/{room}/messages"} {
		for _, path := range h.expand(pattern) {
			h.call(0, h.unlimited, "GET", path, nil) // fills the caches for the limited token
		}
	}
	for _, u := range h.listeners {
		h.resume(u)
	}
	for _, u := range []*historyUser{h.readers[0], h.sample.pick([]*historyUser{h.readers[1], h.limited, h.limited})} {
		h.readRoutes(u)
		h.readTools(u)
	}
	h.readRoute(h.limited, "getLinkPreview") // in every round, because a round may remove its preview
	h.askForStranger(h.readers[0])
	if h.readers[0].guest { // every other round
		h.readRoutes(h.admin)
	}
	h.disconnectReaders()
	clear(h.touched)
}

// observeAs reads the routes of a user's own account.
func (h *history) observeAs(u *historyUser) {
	for _, name := range slices.Sorted(maps.Keys(observedReads)) {
		if patterns := observedReads[name]; h.checked && strings.HasPrefix(patterns[0], "/me") {
			h.readRoute(u, name)
		}
	}
}

// askForStranger requests what members may read, and guests may not.
func (h *history) askForStranger(u *historyUser) {
	room := h.strangersRoom().path()
	for _, path := range []string{"/users/" + h.stranger.id, "/users?search=" + h.stranger.name, room, room + "/members", "/search?q=in:*+" + historyWord} {
		for node := range h.nodes {
			response, ok := h.call(node, u, "GET", path, nil)
			h.judge(sight{reader: u, way: path}, response)
			if !ok && !u.guest {
				h.fail("%s for a member: %s", path, response)
			}
		}
	}
}

// roomsToRead returns the rooms that the round has changed, and a few others.
func (h *history) roomsToRead() []*historyRoom {
	return where(h.rooms, func(r *historyRoom) bool { return h.touched[r.id] || h.sample.chance(10) })
}

// anyAccount returns mostly one that the round has changed.
func (h *history) anyAccount() *historyUser {
	return h.sample.mostly(h.accounts, func(u *historyUser) bool { return h.touched[u.id] })
}

// messagesToRead returns a few messages of a kind, mostly of those that the round has changed or removed.
func (h *history) messagesToRead(ofKind func(*historyMessage) bool) (chosen []*historyMessage) {
	all := where(h.posts, func(m *historyMessage) bool { return !m.filler && ofKind(m) })
	for range min(len(all), 4) {
		chosen = append(chosen, h.sample.mostly(all, func(m *historyMessage) bool { return h.touched[m.id] }))
	}
	return chosen
}

// expand returns a text with its places filled in many ways.
func (h *history) expand(text string) (all []string) {
	if strings.Contains(text, "{users}") {
		var ids []string
		for _, u := range h.accounts {
			ids = append(ids, u.id)
		}
		text = strings.ReplaceAll(text, "{users}", strings.Join(ids, ","))
	}
	text = strings.NewReplacer("{word}", historyWord, "{webhook}", h.webhook).Replace(text)
	switch {
	case strings.Contains(text, "{id}"):
		for _, m := range h.messagesFor(text) {
			all = append(all, strings.NewReplacer("{id}", m.id, "{room}", m.room.id).Replace(text))
		}
	case strings.Contains(text, "{room}"):
		for _, r := range h.roomsToRead() {
			all = append(all, strings.ReplaceAll(text, "{room}", r.id))
		}
	case strings.HasSuffix(text, "{user}/data"):
		for _, u := range h.accounts {
			all = append(all, strings.ReplaceAll(text, "{user}", u.id))
		}
	case strings.Contains(text, "{user}"):
		all = append(all, strings.ReplaceAll(text, "{user}", h.anyAccount().id), strings.ReplaceAll(text, "{user}", h.sample.pick(h.people).id))
	default:
		all = append(all, text)
	}
	return all
}

// messagesFor returns messages of which a request can show something.
func (h *history) messagesFor(request string) []*historyMessage {
	switch {
	case strings.Contains(request, "/files/") || strings.Contains(request, "/previews/"):
		return where(h.posts, func(m *historyMessage) bool { return m.attached != nil && (h.touched[m.id] || h.sample.chance(10)) })
	case strings.HasSuffix(request, "/poll") || strings.HasSuffix(request, "/link-preview"):
		return where(h.posts, func(m *historyMessage) bool {
			return (m.preview || len(m.votes) > 0) && (h.touched[m.id] || h.sample.chance(10))
		})
	case strings.HasSuffix(request, "/reactions"):
		return h.messagesToRead(func(m *historyMessage) bool { return len(m.reactions) > 0 })
	}
	roots := h.messagesToRead(func(m *historyMessage) bool { return h.owner.replies[m.id] > 0 })
	return append(roots, h.messagesToRead(func(*historyMessage) bool { return true })...)
}

func (h *history) readRoutes(u *historyUser) {
	for _, name := range slices.Sorted(maps.Keys(observedReads)) {
		h.readRoute(u, name)
	}
}

func (h *history) readRoute(u *historyUser, name string) {
	v := sight{reader: u, way: name}
	for _, pattern := range observedReads[name] {
		if strings.HasPrefix(pattern, "/admin/") && !u.admin {
			continue
		}
		for _, path := range h.expand(pattern) {
			response, ok := h.call(h.sample.IntN(len(h.nodes)), u, "GET", path, nil)
			if ok && strings.Contains(pattern, "/export") {
				h.judgeMarkers(v, h.unzip(response))
				continue
			}
			h.judge(v, response)
			h.judgeThread(v, path, response)
			h.readByGet(v, path, ok)
		}
	}
}

// judgeThread checks the counts of a thread, whose response does not name it.
func (h *history) judgeThread(v sight, request string, response []byte) {
	if strings.HasSuffix(strings.ToLower(v.way), "thread") && len(v.reader.blocks) > 0 {
		h.limitCounts(v, response, parseObject(response), func(m *historyMessage) bool { return m.root != nil && strings.Contains(request, m.root.id) })
	}
}

func (h *history) unzip(archive []byte) []byte {
	r, err := zip.NewReader(bytes.NewReader(archive), int64(len(archive)))
	if err != nil {
		h.t.Fatal(err)
	}
	var all bytes.Buffer
	for _, f := range r.File {
		all.WriteString("\n" + f.Name + "\n")
		content, err := f.Open()
		if err == nil {
			_, err = io.Copy(&all, content)
		}
		if err != nil {
			h.t.Fatal(err)
		}
	}
	return all.Bytes()
}

// resume returns with one of a user's earlier cursors, and then reads by frames.
func (h *history) resume(u *historyUser) {
	cursor := u.socket.cursors[0]
	if h.sample.chance(50) {
		cursor = h.sample.pick(u.socket.cursors)
	}
	h.openWatcher(u, u.socket.cursors[0])
	h.openWatcher(u, h.sample.pick(u.socket.cursors))
	s := h.connect(u, u.socket.SocketIO, u.socket, cursor)
	defer s.Close()
	for _, name := range slices.Sorted(maps.Keys(observedFrames)) {
		pattern, _ := json.Marshal(observedFrames[name])
		for _, request := range h.expand(string(pattern)) {
			h.judgeThread(sight{reader: u, way: s.protocol() + " " + name}, request, s.call(name, parseObject([]byte(request))))
		}
	}
}

// readTools calls every tool of MCP that reads.
func (h *history) readTools(u *historyUser) {
	request := func(method string, params object) object {
		return h.must(u, "POST", "/mcp", object{"jsonrpc": "2.0", "id": 1, "method": method, "params": params}).child("result")
	}
	calls := map[string][]object{"list_rooms": {{}}, "search": {{"q": historyWord}}, "get_user": {{"user": h.anyAccount().id}}, "list_replies": nil, "post_message": nil}
	for _, r := range h.roomsToRead() {
		calls["list_messages"] = append(calls["list_messages"], object{"room": r.id})
		if len(r.messages) > 0 {
			calls["list_replies"] = append(calls["list_replies"], object{"room": r.id, "id": r.messages[0].id})
		}
	}
	for _, tool := range request("tools/list", object{}).list("tools") {
		name := tool.text("name")
		if _, known := calls[name]; !known {
			h.t.Fatalf("the observer does not know the tool %s", name)
		}
		for _, arguments := range calls[name] {
			result := request("tools/call", object{"name": name, "arguments": arguments})
			h.judge(sight{reader: u, way: "MCP " + name}, []byte(result.list("content")[0].text("text")))
		}
	}
}
