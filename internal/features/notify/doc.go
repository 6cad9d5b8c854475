// Package notify decides who is notified of a message, and keeps the preferences for that. Web Push
// (package push) and the webhook event notification.due both ask it.
//
// # The rule
//
// A message notifies a member of its room if it mentions them, if it is a reply in a thread that they
// follow, or if their level for the room is "all" and the room's timeline shows it. It does not if
//
//   - it is their own, or they block its author;
//   - the room is muted, unless they follow the message's thread;
//   - the room's level is "nothing", or it is their quiet hours;
//   - they have paused notifications, have read it, or have been active since it was posted.
//
// Senders wait a few seconds before they ask, so that a person at a screen has time for the last of
// these. An open connection counts for nothing: a forgotten tab has one too. A streamed message
// notifies when it ends, also those who have read its start. Other edits do not notify.
//
// # Cost
//
// Rule.Candidates reads the members only for @room and in direct rooms. Otherwise it costs as much as
// the message has mentions, its thread has people, and the room has users with the level "all".
//
// # Rejected alternatives
//
// A heartbeat for activity: each user at a screen would add events to the log for ever. Clients report
// activity only when a message arrives that would notify. Counting recent activity before the post:
// whoever has just locked their screen would miss the message. One record for all of a user's
// preferences: two devices would overwrite each other's changes.
package notify
