package notify

import (
	"github.com/klatch-chat/klatch/engine"
	"github.com/klatch-chat/klatch/internal/feature"
	"github.com/klatch-chat/klatch/internal/lifecycle"
)

const roomNoticeSummary = "The user has changed a preference for a room, on any device"

// Feature is the feature.
var Feature = feature.Feature{
	Name: "notify", Summary: "preferences for notifications", PersonalData: personalData, Start: feature.With(startService),
	Records: lifecycle.List(activeAt, postponedAt, levels, mutes, favorites, urgents, settings, listeners, pauses),
	Operations: []feature.Operation{{
		ID: "getPreferences", Access: feature.Account, Summary: "Get your notification settings, and your preferences for each room",
		Method: "GET", Path: "/me/preferences", Frame: "preferences",
		Handler: feature.Handle(preferences),
	}, {
		ID: "setNotificationSettings", Access: feature.Account, Pace: engine.PacePrivate, Summary: "Replace your notification settings",
		Method: "PUT", Path: "/me/preferences/notifications", Frame: "set_notification_settings",
		Example: `{"level":"mentions","quiet_hours":{"from":"22:00","to":"07:00","time_zone":"Europe/Berlin"}}`,
		Handler: feature.Handle(setSettings),
	}, {
		ID: "getPause", Access: feature.Account, Summary: "Get the end of your pause of notifications",
		Method: "GET", Path: "/me/pause", Handler: feature.Handle(getPause),
	}, {
		ID: "setPause", Access: feature.Account, Pace: engine.PacePrivate, Summary: "Pause your notifications on all devices, or resume them",
		Method: "PUT", Path: "/me/pause", Example: `{"duration_s":3600}`, Handler: feature.Handle(setPause),
	}, {
		ID: "changeRoomPreferences", Access: feature.Account, Pace: engine.PacePrivate, Summary: "Mute a room, set its level, allow urgent messages, or mark it as unread or as a favorite",
		Method: "PATCH", Path: "/rooms/{room}/preferences", Frame: "set_room_preferences",
		Example: `{"level":"all"}`, Handler: feature.Handle(changeRoom),
	}, {
		ID: "getMessageNotification", Access: feature.Account, Summary: "Ask whether a message notifies you now, and why",
		Method: "GET", Path: "/rooms/{room}/messages/{id}/notification", Handler: feature.Handle(notificationOf),
	}, {
		ID: "previewAsk", Access: feature.RoomWrite, Summary: "Count the people whom an ask would name, and list those whom quiet hours keep it from",
		Method: "GET", Path: "/rooms/{room}/ask-preview", Params: previewParams, Costly: true, Handler: feature.Handle(previewAsk),
	}, {
		ID: "postponeNotifications", Access: feature.Account, Pace: engine.PacePrivate, Summary: "Say that a screen shows you the messages so far. Those that you do not read notify up to 150 seconds after they were posted",
		Method: "POST", Path: "/me/postpone", Frame: "postpone",
		Handler: feature.Handle(postpone),
	}, {
		ID: "reportActive", Access: feature.Account, Pace: engine.PacePrivate, Summary: "Say that you are at a screen now. It does the same as postponeNotifications",
		Method: "POST", Path: "/me/active", Frame: "active",
		Handler: feature.Handle(postpone),
	}},
	Notices: []feature.Notice{
		feature.Notify(engine.Prompt, pauseNoticeType, "The user has paused or resumed their notifications, on any device", pauses, pauseNotice),
		feature.Notify(engine.Prompt, settingsNoticeType, "The user has changed their notification settings, on any device", settings, settingsNotice),
		feature.Notify(engine.Prompt, roomNoticeType, roomNoticeSummary, levels, levelField.notice),
		feature.Notify(engine.Prompt, roomNoticeType, roomNoticeSummary, mutes, mutedField.notice),
		feature.Notify(engine.Prompt, roomNoticeType, roomNoticeSummary, unreads, unreadField.notice),
		feature.Notify(engine.Prompt, roomNoticeType, roomNoticeSummary, favorites, favoriteField.notice),
		feature.Notify(engine.Prompt, roomNoticeType, roomNoticeSummary, urgents, urgentField.notice),
	},
}
