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
)

// observedReads has the requests for every GET route. Each is sent for every room, message or user that it
// has a place for.
var observedReads = map[string][]string{
	"listSeen": {"/me/seen"}, "listCategories": {"/me/categories"},
	"getActivity": {"/activity"}, "getInbox": {"/inbox"}, "search": {"/search?q={word}", "/search?q={word}+in:{room}"},
	"getMe": {"/me"}, "listBlocks": {"/me/blocks"}, "getPreferences": {"/me/preferences"}, "exportMe": {"/me/export"},
	"listReports": {"/reports"}, "findUsers": {"/users?ids={users}", "/users?member_of={room}&search=mark"}, "getUser": {"/users/{user}"},
	"listPeople": {"/people", "/people?ids={users}"}, "listGroups": {"/groups"}, "listSaved": {"/me/saved"},
	"listRooms": {"/rooms", "/rooms?filter=public"}, "getRoom": {"/rooms/{room}"}, "listMembers": {"/rooms/{room}/members?details=true"},
	"listRoomBans": {"/rooms/{room}/bans"}, "listPins": {"/rooms/{room}/pins"},
	"listMessages":  {"/rooms/{room}/messages", "/rooms/{room}/messages?collapsed=true", "/rooms/{room}/messages?around={id}", "/rooms/{room}/messages?limit=3&details=true"},
	"getMessage":    {"/rooms/{room}/messages/{id}"},
	"listReplies":   {"/rooms/{room}/messages/{id}/replies", "/rooms/{room}/messages/{id}/replies?details=true"},
	"getThread":     {"/rooms/{room}/messages/{id}/thread"},
	"listReactions": {"/rooms/{room}/messages/{id}/reactions"},
	"getFile":       {"/messages/{file}/files/0/file.txt"},
	"getPreview":    {"/messages/{file}/previews/0"},
	"getUserData":   nil, // readUserData

	"getPoll": {"{cards}/poll"}, "getLinkPreview": {"{cards}/link-preview"},
	"getFactors": {"/me/factors"}, "adminGetFactors": {"/admin/users/{user}/factors"},

	"adminListAudit": {"/admin/audit"}, "adminListBans": {"/admin/bans"}, "adminListReports": {"/admin/reports"},
	"adminGetErasure": {"/admin/erasure"}, "adminGetRetention": {"/admin/retention"}, "adminStats": {"/admin/stats"},
	"listOutgoingWebhooks": {"/admin/outgoing-webhooks"}, "getOutgoingWebhook": {"/admin/outgoing-webhooks/{webhook}"},
	"listFailedWebhookEvents": {"/admin/outgoing-webhooks/{webhook}/failed"},
	"adminListMessages":       {"/admin/messages?room={room}", "/admin/messages?user={user}"}, "adminGetMessage": {"/admin/messages/{id}"},
	"adminSearch":    {"/admin/search?q={word}"},
	"adminListRooms": {"/admin/rooms?limit=200"}, "adminGetRoom": {"/admin/rooms/{room}"}, "adminListMembers": {"/admin/rooms/{room}/members"},
	"adminListRoomBans": {"/admin/rooms/{room}/bans"}, "adminListPins": {"/admin/rooms/{room}/pins"},
	"adminListUsers": {"/admin/users?search={word}"}, "adminGetUser": {"/admin/users/{user}"}, "adminExportUser": {"/admin/users/{user}/export"},
}

// observedFrames are the frames that read, in the same way.
var observedFrames = map[string]object{
	"activity": {}, "reports": {}, "preferences": {}, "search": {"q": "{word}"},
	"history": {"room": "{room}"}, "pins": {"room": "{room}"}, "room_bans": {"room": "{room}"}, "thread": {"id": "{id}"},
	"get": {"paths": []string{"/rooms/{room}", "/rooms/{room}/messages?details=true", "/rooms/{room}/pins"}},
}

// The observer must know every route and frame. Before you add a name to these lists, ask what it can show
// of messages, rooms or names. If anything, add a read above or a step in observer_steps_test.go instead.
const (
	// The steps use these, and their responses are judged.
	operationsOfSteps = `createRoom updateRoom deleteRoom openDirectRoom joinRoom leaveRoom setMember removeMember banFromRoom postMessage editMessage
		changeProfile saveMessage unsaveMessage openNotes adminSetGroup adminDeleteGroup
		voteInPoll closePoll removeLinkPreview adminSetLinkPreviews
		addFactor markSeen adminSetCategories adminSetRoomCategory
		deleteMessage appendToMessage finishMessage addReaction removeReaction pinMessage reportMessage markRead followThread uploadFiles updateMe block unblock
		adminBanAndPurge adminDeleteUser getPushKey subscribePush createOutgoingWebhook register client.hello client.watch client.ping client.presence client.typing client.signal`
	// These return no text of messages, and of a room or an account only the present state of what the caller has just changed.
	operationsWithoutContent = `describe healthz readyz getCommunity getLogo listEmoji getEmojiImage getAvatar getRoomAvatar getRights getRoomRights getRoomRetention
		getProviderLink listSessions login logout setPassword createInvite checkInvite reportActive setAvatar removeAvatar setRoomAvatar removeRoomAvatar
		setNotificationSettings changeRoomPreferences beginProviderLink unlinkProvider unsubscribePush revokeOthers revokeSession unfollowThread readThread
		unpinMessage removeReactions adminRemoveReactions dismissReport setRoomRetention setRoomRules unbanFromRoom removeRoomBan signURLs createUpload discardUpload getUpload continueUpload
		adminGetCommunity adminChangeCommunity adminSetLogo adminRemoveLogo adminListEmoji adminSetEmoji adminRemoveEmoji adminAddBan adminRemoveBan
		adminListInvites adminAddInvite adminRevokeInvite adminListIncomingWebhooks adminAddIncomingWebhook adminRevokeIncomingWebhook
		changeOutgoingWebhook removeOutgoingWebhook rotateOutgoingWebhookSecret skipOutgoingWebhookEvent testOutgoingWebhook resendFailedWebhookEvents discardFailedWebhookEvents
		adminListProviderMoves adminMoveProvider adminRemoveProviderMove adminGetProviderLink adminLinkProvider adminUnlinkProvider
		beginSecondStep finishSecondStep beginProof giveProof offerFactor removeFactor replaceRecoveryCodes adminGetFactorRequirement adminRequireFactor adminResetFactors
		arrive adminGetWelcome adminSetWelcome getPause setPause subscribeAlerts
		adminOrderErasure adminSetRetention adminEnableRetention adminGetRoomRetention adminSetRoomRetention adminHoldRoom adminReleaseRoom
		adminClosePoll adminRemoveLinkPreview adminGetLinkPreviews
		adminSetEmail adminGetEmail adminRemoveEmail checkPasswordLink requestPasswordReset getAccount changeEmail confirmEmail removeOwnEmail setDigest changeUsername deleteMe
		adminPostMessage adminChangeMessage adminDeleteMessage adminPinMessage adminUnpinMessage adminDismissReport adminPurge
		adminAddRoom adminChangeRoom adminDeleteRoom adminAddEveryone adminSetMember adminRemoveMember adminSetRoomRules adminBanFromRoom adminUnbanFromRoom adminRemoveRoomBan
		adminAddUser adminChangeUser adminLinkPassword adminListSessions adminRevokeSessions adminRevokeSession adminIssueToken adminSetUserData adminSetUserAvatar adminRemoveUserAvatar stopStream
		client.active client.append client.ban_from_room client.delete client.dismiss_report client.edit client.finish client.follow client.join client.leave
		client.mark_seen client.vote
		client.pin client.post client.react client.read client.read_thread client.report client.rights client.room_rights client.set_notification_settings
		client.remove_reactions client.set_room_preferences client.set_room_rules client.unban_from_room client.unpin`
	// Sessions are judged by all that they receive. Check that a step causes a new frame, and whether a blocked user can.
	framesOfSessions = `ack activity_changed block_changed checkpoint community_changed delta emoji_changed error member_joined member_left message message_data message_deleted
		groups_changed pause_changed profile_changed saved_changed
		message_edited messages_expired notification_settings_changed pin_changed poll_changed link_preview_changed pong presence reaction read ready reset retention_changed room_created
		categories_changed seen_changed link_preview message_details poll_results reaction_count
		room_deleted room_preferences_changed room_updated signal thread_changed thread_updated typing user_updated`
)

// The reference documents are generated from the server's tables, and other tests fail if they are stale.
func TestObserverKnowsEveryWayOut(t *testing.T) {
	known := slices.Concat(slices.Collect(maps.Keys(observedReads)), strings.Fields(operationsOfSteps), strings.Fields(operationsWithoutContent))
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

// observe uses every way out.
func (h *observedHistory) observe() {
	h.converge()
	h.judgeSenders()
	h.judgeDigests()
	for _, u := range h.readers() {
		h.resume(u)
	}
	h.readRoutes(h.readers()[0])
	h.readTools(h.readers()[0])
	h.readUserData(h.readers()[0])
	if h.chance(20) {
		h.readRoutes(h.readers()[1])
	}
	if h.people[3].gone && h.chance(50) || h.chance(10) {
		h.readRoutes(h.admin)
	}
}

// expand returns a text with its places filled in every way. Of the messages it takes the first of each room,
// which has the replies, and a few others.
func (h *observedHistory) expand(text string) (all []string) {
	var ids []string
	for _, u := range h.people {
		ids = append(ids, u.id)
	}
	text = strings.NewReplacer("{word}", h.word, "{webhook}", h.webhook, "{users}", strings.Join(ids, ",")).Replace(text)
	switch {
	case strings.Contains(text, "{file}"):
		for _, m := range h.posts {
			if m.file != nil {
				all = append(all, strings.ReplaceAll(text, "{file}", m.id))
			}
		}
	case strings.Contains(text, "{cards}"):
		for _, m := range h.posts {
			if m.cards {
				all = append(all, strings.ReplaceAll(text, "{cards}", "/rooms/"+m.room.id+"/messages/"+m.id))
			}
		}
	case strings.Contains(text, "{id}"):
		for _, m := range h.posts {
			if m == m.room.messages[0] || h.rng.IntN(len(h.posts)) < 1 || len(m.reactors) > 0 && strings.HasSuffix(text, "/reactions") {
				all = append(all, strings.NewReplacer("{id}", m.id, "{room}", m.room.id).Replace(text))
			}
		}
	case strings.Contains(text, "{room}"):
		for _, r := range h.rooms {
			all = append(all, strings.ReplaceAll(text, "{room}", r.id))
		}
	case strings.Contains(text, "{user}"):
		all = append(all, strings.ReplaceAll(text, "{user}", pick(h, ids)))
	default:
		all = append(all, text)
	}
	return all
}

func (h *observedHistory) readRoutes(u *observedUser) {
	for _, name := range slices.Sorted(maps.Keys(observedReads)) {
		for _, pattern := range observedReads[name] {
			export := strings.HasSuffix(pattern, "/export")
			if strings.HasPrefix(pattern, "/admin/") && !u.admin || export && !h.chance(15) { // an export reads all histories
				continue
			}
			for _, path := range h.expand(pattern) {
				response, ok := h.call(h.anyNode(), u, "GET", path, nil)
				if v := (sight{reader: u, way: name}); ok && export {
					h.judgeMarkers(v, h.unzip(response))
				} else {
					h.judge(v, response)
					h.judgeThread(v, path, response)
					h.readByGet(v, path, ok)
				}
			}
		}
	}
}

// judgeThread checks the counts of a thread, whose response does not name it.
func (h *observedHistory) judgeThread(v sight, request string, response []byte) {
	if strings.HasSuffix(strings.ToLower(v.way), "thread") && len(v.reader.blocks) > 0 {
		h.limitCounts(v, response, parseObject(response), func(m *observedMessage) bool { return m.root != "" && strings.Contains(request, m.root) })
	}
}

func (h *observedHistory) unzip(archive []byte) []byte {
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
func (h *observedHistory) resume(u *observedUser) {
	cursor := u.socket.cursors[0]
	if h.chance(50) {
		cursor = pick(h, u.socket.cursors)
	}
	h.openWatcher(u, cursor)
	s := h.connect(u, u.socket.socketIO, u.socket, cursor)
	defer s.close()
	for _, name := range slices.Sorted(maps.Keys(observedFrames)) {
		pattern, _ := json.Marshal(observedFrames[name])
		for _, request := range h.expand(string(pattern)) {
			h.judgeThread(sight{reader: u, way: s.protocol() + " " + name}, request, s.call(name, parseObject([]byte(request))))
		}
	}
}

// judgeSenders lets the backlog of webhooks and pushes arrive.
func (h *observedHistory) judgeSenders() {
	h.receiver.release()
	h.awaitSenders()
	for path, v := range map[string]sight{publicHook: {reader: &observedUser{name: "a stranger"}, way: "webhook"}, privateHook: {way: "private webhook"}} {
		for _, body := range h.receiver.take(path) {
			event := parseObject(body)
			data := event.child("data")
			if event.text("type") == "room.deleted" { // bots.md: it names the room
				body = bytes.Replace(body, []byte(`"name":"`+data.child("room").text("name")), nil, 1)
			}
			h.judgeMarkers(v, body)
			for _, to := range data.list("recipients") {
				h.judgeNotification(sight{reader: h.users[to.text("id")], way: "notification.due"}, body, data.child("message").text("id"))
			}
		}
	}
	for _, u := range h.readers() {
		_, path, _ := strings.Cut(strings.TrimPrefix(u.device.Endpoint, "http://"), "/")
		pushes, fresh := u.device.Received(), len(h.receiver.take("/"+path))
		for _, p := range pushes[len(pushes)-fresh:] {
			h.judgeNotification(sight{reader: u, way: "push"}, p.Payload, p.Notification.Data.Message)
		}
	}
}
