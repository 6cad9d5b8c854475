// Package notify decides who is notified of a message, and keeps the preferences for that. Web Push
// (package push), the webhook event notification.due and the digest all ask it.
//
// # The rule
//
// A message is owed to a member of its room if it mentions them, if it is a reply in a thread that they
// follow, or if their level for the room is "all" and the room's timeline shows it. It is not if
//
//   - it is their own, or they block its author;
//   - the room is muted, unless they follow the message's thread;
//   - the room's level is "nothing", it is their quiet hours, or they have paused notifications.
//
// In a direct room that is muted or has the level "mentions", they follow threads as in any other room.
//
// It is owed until they have seen it (package seen). Senders first wait a few seconds for that. A client
// that shows the message postpones it: senders then wait up to 150 seconds, and notify unless it has been
// seen. An open connection counts for nothing: a forgotten tab has one too. A streamed message notifies
// when it ends, also those who have read its start. Other edits do not notify.
//
// A reminder of an ask (package polls) is owed to those who have not answered, even if they have seen it. An
// urgent one has no delay, and passes quiet hours, a pause, a mute and the level of users who allow that in its room.
//
// # Cost
//
// Rule.Candidates reads the members only for @room and in direct rooms. Otherwise it costs as much as
// the message has mentions, its thread has people, and the room has users with the level "all".
//
// # Rejected alternatives
//
// A heartbeat for activity: each user at a screen would add events to the log permanently. Clients postpone
// only when a message arrives that would notify. Postponing for as long as a person is active: no client
// knows that they have noticed its alert, and nothing would bound the wait. Counting recent activity before
// the post: a user who has just locked their screen would wait for the message. One record for all of a
// user's preferences: two devices would overwrite each other's changes.
package notify
