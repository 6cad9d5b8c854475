// The server's reasons for refusing what a member does, with # for each amount. Each language translates all of them.
//
// The key is the English sentence, as in gettext: many reasons share a code, and a failed scheduled message stores only
// its sentence. TestReasonsAreTheServers fails when the server rewords one.

export type Reason =
  | "the server could not send it within a day"
  | "your password changed, or you were signed out everywhere, after it was scheduled"
  | "its room or message was deleted, or you are no longer in that room"
  | "it is too late to change this: it is being sent"
  | "not found, or you may not see it"
  | "internal error; the log has the details"
  | "your role does not allow this"
  | "the room is archived"
  | "you are not a member of this room: join it first"
  | "you are banned from this room"
  | "this is an announcement room: only its moderators may post"
  | "this room is in slow mode: you can post again in #"
  | "this room is in slow mode: you can edit again in #"
  | "this user does not accept this from you"
  | "the account is deleted"
  | "nobody would read this message: the other accounts of this direct room are deleted"
  | "the room has no such message"
  | "a message may have at most # bytes"
  | "a message may mention at most # members; @room mentions all"
  | "a message may mention at most # groups"
  | "the message was rejected"
  | "the message could not be checked by moderation: try again later"
  | "the message has too many different reactions"
  | "you have # reactions to this message: remove one first"
  | "the limit of # is reached: remove one first"
  | "a room may have # pinned messages: unpin one first"
  | "the poll is closed"
  | "the poll has been edited: read it again"
  | "the user is banned from this room: lift the ban first"
  | "you are the last owner of this room: make another member an owner first"
  | "you have # open reports: wait until a moderator has looked at them"
  | "your storage quota is #, and your files use #: delete messages with files that you no longer need"
  | "the server's storage quota for files, #, is used up: delete messages with files, or ask an administrator to raise it";
