package e2e_test

import (
	"fmt"
	"net/http"
	"net/http/httptest"
	"slices"
)

// unplayed has the writes that TestUntouchedPage leaves out, by reason.
var unplayed = map[string]string{
	"it stores nothing that a page shows": `adminCheckCalls adminOrderErasure checkInvite checkGrant checkPasswordLink getPushKey signURLs
		createMeetingLink postponeNotifications testPush reportActive subscribeAlerts subscribePush unsubscribePush uploadFiles createUpload continueUpload discardUpload`,
	"it concerns signing in; logout_test.go has the end of a session": `login beginSecondStep finishSecondStep logout register setPassword
		requestPasswordReset offerFactor addFactor removeFactor replaceRecoveryCodes giveProof beginProof beginProviderLink unlinkProvider
		revokeOthers revokeSession addGrant revokeGrant adminRequireFactor adminResetFactors adminRevokeGrant adminLinkPassword
		adminLinkProvider adminUnlinkProvider adminMoveProvider adminRemoveProviderMove adminRecoverUser adminRevokeSessions
		adminRevokeSession adminIssueToken renewSession adminApplyProviderChanges`,
	"only a form or menu shows it, which reads when it opens": `setDigest changeEmail confirmEmail removeOwnEmail adminSetEmail adminRemoveEmail
		addOwnInvite revokeOwnInvite adminImportUsers
		createInvite adminAddInvite adminRevokeInvite adminAddUser adminChangeSelfService adminSetWelcome adminSubscribeToProblems adminHoldRoom adminReleaseRoom
		adminHoldUser adminReleaseUser
		adminSetIncomingWebhookRooms adminRevokeIncomingWebhook createOutgoingWebhook changeOutgoingWebhook removeOutgoingWebhook discardFailedWebhookEvents
		resendFailedWebhookEvents rotateOutgoingWebhookSecret skipOutgoingWebhookEvent testOutgoingWebhook setCommands
		unbanFromRoom adminUnbanFromRoom adminEnableRetention`,
	"it concerns newcomers, and the script has none": `adminTrustNewcomers adminPurgeNewcomers adminPauseNewcomers adminResumeNewcomers
		adminUnbanNewcomerNetworks adminSetNewcomerWait`,
	"only the published pages show it":                                        `adminResumePages`,
	"it affects later links only":                                             `adminSetLinkPreviews`,
	"only moderators see reports, and they poll":                              `reportMessage dismissReport adminDismissReport`,
	"only the caller sees the response; the bot's posts and edits are played": `runCommand pressButton`,
	"it needs LiveKit: see call_ringing_test.go and livekit_rights_test.go":   `declineCall leaveCall restrictInCall`,
	"it stores the same events as setAvatar, removeAvatar or joinRoom":        `adminSetUserAvatar adminRemoveUserAvatar acceptInvite`,
	"a page sees the same events as of a user's own direct room":              `adminOpenDirectRoom`,
	"only an app's own code shows it":                                         `adminSetUserData`,
}

// script puts subjects on bob's screen, and returns what happens to them. Stories may be played in any order.
func (s *scene) script() []story {
	return slices.Concat(s.peopleStories(), s.messageStories(), s.cardStories(), s.askStories(), s.roomStories(), s.serverStories(), s.ownStories())
}

func (s *scene) peopleStories() []story {
	ada, room := s.ada, s.room
	vain, leaver, removed, banned, spammer, quitter := s.newActor(), s.newActor(), s.newActor(), s.newActor(), s.newActor(), s.newActor()
	promoted, evicted := s.newBot(), s.newBot()
	for _, a := range []actor{vain, quitter} {
		s.play(a.does("giveProof", jsonBody{"current_password": password}))
	}
	return []story{
		{vain.does("updateMe", jsonBody{"display_name": "Abe"}), vain.does("changeUsername", jsonBody{"username": "abe"})},
		{vain.does("setAvatar", picture(s.t, 64, 64)), vain.does("removeAvatar", nil)},
		{vain.does("changeProfile", jsonBody{"status": "at lunch"}), vain.does("changeProfile", jsonBody{"status": "back"})},
		{vain.does("arrive", nil)},
		{leaver.does("leaveRoom", nil, room), leaver.does("updateMe", jsonBody{"display_name": "Gone"})},
		{ada.does("removeMember", nil, room, removed.id), ada.does("adminDeleteUser", nil, removed.id)},
		{ada.does("adminChangeUser", jsonBody{"username": "quitter", "display_name": "Al"}, quitter.id), quitter.does("deleteMe", jsonBody{"username": "quitter"})},
		{ada.does("setMember", jsonBody{"role": "moderator"}, room, promoted.id), ada.does("adminRemoveMember", nil, room, promoted.id)},
		{ada.does("banFromRoom", jsonBody{"user": banned.id, "delete_messages": true}, room), ada.does("removeRoomBan", nil, room, banned.id)},
		{ada.does("adminBanFromRoom", jsonBody{"user": evicted.id}, room), ada.does("adminRemoveRoomBan", nil, room, evicted.id)},
		{ada.does("adminPurge", jsonBody{"user": evicted.id}), ada.does("adminBanAndPurge", jsonBody{"user": spammer.id})},
		{2: ada.does("adminAddBan", jsonBody{"user": vain.id})},
		{2: ada.does("adminRemoveBan", nil, "?user="+spammer.id)},
		{2: ada.does("adminChangeUser", jsonBody{"disabled": true}, "user1")},
		{ada.does("adminAddIncomingWebhook", jsonBody{"room": room, "bot": "alarm"})},
	}
}

func (s *scene) messageStories() []story {
	ada, bob, bot, room := s.ada, s.bob, s.newBot(), s.room
	s.root = say(bob, room, "a question")
	reply := s.post(ada, jsonBody{"body": "a reply", "reply_to": s.root, "thread_only": true})
	text, mention := say(ada, room, "a text"), say(ada, room, "hello @bob")
	s.post(ada, jsonBody{"body": "a quotation", "reply_to": mention})
	notice := s.play(ada.does("adminPostMessage", jsonBody{"body": "a notice"}, room))
	finished, stopped := s.stream(bot.caller), s.stream(bot.caller)
	return []story{
		{ada.does("postMessage", jsonBody{"body": "@room news"}, room), ada.does("adminPostMessage", jsonBody{"body": "closing soon"}, room)},
		{bot.does("postMessage", jsonBody{"body": "an answer", "reply_to": s.root, "thread_only": true}, room), ada.does("deleteMessage", nil, room, reply)},
		{ada.does("editMessage", jsonBody{"body": "@bob, ask @user19"}, room, mention), ada.does("deleteMessage", nil, room, mention)},
		{ada.does("adminChangeMessage", jsonBody{"body": "another notice"}, notice), ada.does("adminDeleteMessage", nil, notice)},
		{ada.does("pinMessage", nil, room, text), ada.does("unpinMessage", nil, room, text)},
		{ada.does("adminPinMessage", nil, s.root), ada.does("adminUnpinMessage", nil, s.root)},
		{bob.does("addReaction", nil, room, text, "👍"), bob.does("removeReaction", nil, room, text, "👍")},
		{bot.does("addReaction", nil, room, s.root, "🎉"), ada.does("removeReactions", jsonBody{"emoji": "🎉"}, room, s.root)},
		{bot.does("addReaction", nil, room, bot.message, "🎉"), ada.does("adminRemoveReactions", jsonBody{"user": bot.id}, bot.message)},
		{bot.does("appendToMessage", jsonBody{"text": "once upon"}, room, finished), bot.does("finishMessage", jsonBody{"body": "the end"}, room, finished)},
		{ada.does("stopStream", nil, room, stopped)},
	}
}

// cardStories has polls, forwards and link previews.
func (s *scene) cardStories() []story {
	ada, bob, room, image := s.ada, s.bob, s.room, picture(s.t, 600, 315)
	site := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if r.URL.Path == "/cup.png" {
			_, _ = w.Write(image)
			return
		}
		fmt.Fprint(w, `<title>How to brew tea</title><meta property=og:image content=/cup.png>`)
	}))
	s.t.Cleanup(site.Close)
	s.play(ada.does("adminSetLinkPreviews", jsonBody{"enabled": true}))
	first, second := say(ada, room, site.URL+"/1"), say(ada, room, site.URL+"/2")
	single, multiple := askPoll(ada, room), s.post(ada, jsonBody{"body": "Lunch?\n- soup\n- salad", "data": jsonBody{"klatch": jsonBody{"poll": "multiple"}}})
	s.play(bob.does("voteInPoll", jsonBody{"options": []int{0, 1}}, room, multiple))
	stories := []story{
		{ada.does("postMessage", jsonBody{"body": site.URL + "/3"}, room), ada.does("removeLinkPreview", nil, room, first)},
		{ada.does("adminRemoveLinkPreview", nil, second)},
		{ada.does("editPoll", jsonBody{"options": []string{"soup", "salad", "pie"}}, room, multiple), ada.does("closePoll", nil, room, multiple)},
		{ada.does("voteInPoll", jsonBody{"options": []int{1}}, room, multiple)},
		{bob.does("voteInPoll", jsonBody{"options": []int{1}}, room, single), ada.does("adminClosePoll", nil, single)},
	}
	for _, source := range []string{s.newRoom(bob), s.newRoom()} {
		forward := func(id string) jsonBody {
			return jsonBody{"body": "@room\n" + s.node.URL() + "/#/room/" + source + "/" + id}
		}
		original := say(ada, source, "an original")
		s.post(ada, forward(original))
		stories = append(stories,
			story{ada.does("editMessage", jsonBody{"body": "a correction"}, source, original), ada.does("deleteMessage", nil, source, original)},
			story{ada.does("postMessage", forward(say(ada, source, "the news")), room)})
	}
	return stories
}

func (s *scene) askStories() []story {
	ada, bob, room := s.ada, s.bob, s.room
	ask := func(text string) string {
		return s.post(ada, jsonBody{"body": text, "data": jsonBody{"klatch": jsonBody{"ask": jsonBody{}}}})
	}
	reminded, edited := ask("@bob the rota"), ask("@bob the policy")
	question := jsonBody{"text": "Deploy?", "kind": "approve", "people": []string{"bob"}}
	scripted := s.play(ada.does("adminAsk", question, room))
	agree := jsonBody{"options": []int{0}}
	return []story{
		{ada.does("adminAsk", question, room)},
		{ada.does("remindOfAsk", nil, room, reminded), bob.does("voteInPoll", agree, room, reminded)},
		{ada.does("adminRemindOfAsk", nil, scripted), ada.does("adminClosePoll", nil, scripted)},
		{bob.does("voteInPoll", agree, room, edited), ada.does("editMessage", jsonBody{"body": "@bob another policy"}, room, edited)},
	}
}

func (s *scene) roomStories() []story {
	ada, bob, room := s.ada, s.bob, s.room
	renamed, archived, joined, added := s.newRoom(bob), s.newRoom(bob), s.newRoom(), s.newRoom()
	s.play(ada.does("adminEnableRetention", jsonBody{"confirm": true}))
	keep := func(days int) jsonBody { return jsonBody{"keep_s": days * 86400, "confirm": true} }
	return []story{
		{ada.does("updateRoom", jsonBody{"topic": "beans"}, room), ada.does("adminChangeRoom", jsonBody{"title": "The Café"}, room)},
		{ada.does("setRoomAvatar", picture(s.t, 64, 64), room), ada.does("removeRoomAvatar", nil, room)},
		{ada.does("setRoomRules", jsonBody{"members_manage": true}, room), ada.does("adminSetRoomRules", jsonBody{"announcement": true}, room)},
		{ada.does("setRoomRetention", keep(30), room), ada.does("adminSetRoomRetention", keep(20), room)},
		{ada.does("adminSetRetention", keep(90))},
		{ada.does("adminPublishRoom", jsonBody{}, room), ada.does("adminUnpublishRoom", nil, room)},
		{ada.does("updateRoom", jsonBody{"name": "mate"}, renamed), ada.does("deleteRoom", nil, renamed)},
		{ada.does("adminChangeRoom", jsonBody{"archived": true}, archived), ada.does("adminDeleteRoom", nil, archived)},
		{bob.does("joinRoom", nil, joined), bob.does("leaveRoom", nil, joined)},
		{ada.does("adminSetMember", jsonBody{"role": "member"}, added, "bob"), ada.does("removeMember", nil, added, "bob")},
		{bob.does("createRoom", jsonBody{"name": "cocoa"}), ada.does("adminAddRoom", jsonBody{"name": "juice", "owner": "bob"})},
		{bob.does("openNotes", nil), bob.does("openDirectRoom", jsonBody{"users": []string{"ada"}})},
		{2: ada.does("adminAddEveryone", jsonBody{}, s.newRoom())},
	}
}

func (s *scene) serverStories() []story {
	ada, sorted, granted := s.ada, s.newRoom(s.bob), s.newRoom()
	categories := func(name string) jsonBody { return jsonBody{"items": []jsonBody{{"id": "drinks", "name": name}}} }
	s.play(ada.does("adminSetCategories", categories("Drinks")))
	former := s.play(ada.does("adminSetGroup", jsonBody{"name": "alumni"}))
	staff := s.play(ada.does("adminSetGroup", jsonBody{"name": "staff", "add": []string{"bob"}}))
	say(ada, s.room, "look :blob: @design @alumni")
	return []story{
		{ada.does("adminSetEmoji", picture(s.t, 32, 32), "blob"), ada.does("adminRemoveEmoji", nil, "blob")},
		{ada.does("adminSetLogo", picture(s.t, 200, 200)), ada.does("adminRemoveLogo", nil)},
		{ada.does("adminChangeCommunity", jsonBody{"name": "Northwind"})},
		{ // after the first round, in which bob creates a room
			1: ada.does("adminSetPermission", jsonBody{"permission": "create_rooms", "least_rank": "admin"}),
			2: ada.does("adminSetPermission", jsonBody{"permission": "create_rooms", "least_rank": "member"}),
		},
		{ada.does("adminSetRoomCategory", jsonBody{"category": "drinks"}, sorted), ada.does("adminSetCategories", categories("Beverages"))},
		{ada.does("adminSetGroup", jsonBody{"name": "design", "add": []string{"bob"}}), ada.does("adminDeleteGroup", nil, former)},
		{ada.does("adminAttachGroup", nil, staff, granted), ada.does("adminDetachGroup", nil, staff, granted)},
		{ada.does("adminKeepMember", nil, sorted, "bob")},
	}
}

// ownStories has what bob does on another device.
func (s *scene) ownStories() []story {
	ada, bob, room, bore, forgiven := s.ada, s.bob, s.room, s.newActor(), s.newActor()
	s.play(bore.does("addReaction", nil, room, say(ada, room, "tea"), "👍"))
	s.play(bob.does("block", nil, forgiven.id))
	busy, quiet := s.newRoom(bob), s.newRoom(bob)
	first, second, third := say(ada, busy, "one @bob"), say(ada, busy, "two @bob"), say(ada, busy, "three @bob")
	reply := s.play(ada.does("postMessage", jsonBody{"body": "yes", "reply_to": say(bob, quiet, "tea?"), "thread_only": true}, quiet))
	later := jsonBody{"kind": "message", "room": room, "body": "tomorrow", "in_s": 86400}
	scheduled := s.play(bob.does("addLater", later))
	return []story{
		{bob.does("markRead", jsonBody{"id": first}, busy), bob.does("readConversations", jsonBody{"items": []jsonBody{{"room": busy, "id": third}}})},
		{bob.does("markSeen", jsonBody{"ranges": []jsonBody{{"after": second, "through": third, "count": 1}}}, busy)},
		{bob.does("readThread", nil, quiet, reply)},
		{bob.does("unfollowThread", nil, room, s.root), bob.does("followThread", nil, room, s.root)},
		{bob.does("changeRoomPreferences", jsonBody{"favorite": true}, quiet), bob.does("changeRoomPreferences", jsonBody{"muted": true}, quiet)},
		{bob.does("saveMessage", nil, room, s.root), bob.does("unsaveMessage", nil, room, s.root)},
		{bob.does("setPause", jsonBody{"duration_s": 3600}), bob.does("setNotificationSettings", jsonBody{"level": "all"})},
		{bob.does("changeProfile", jsonBody{"status": "reading"}), bob.does("updateMe", jsonBody{"display_name": "Robert"})},
		{bob.does("addLater", later)},
		{bob.does("changeLater", jsonBody{"body": "soon"}, scheduled), bob.does("cancelLater", nil, scheduled)},
		{2: bob.does("block", nil, bore.id)},
		{2: bob.does("unblock", nil, forgiven.id)},
	}
}
