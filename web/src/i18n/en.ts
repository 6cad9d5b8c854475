// The words of the first view, in English. en-lazy.ts has those of the parts that load on demand.

import { pluralIn } from "./plural.ts";

const plural = pluralIn("en");

export const en = {
  name: "klatch",
  lang: "en",
  dir: "ltr" as "ltr" | "rtl",

  starting: "Opening…",
  unreachable: "The server cannot be reached. Check your connection and try again.",
  tryAgain: "Try again",
  close: "Close",
  cancel: "Cancel",
  skip: "Skip to the messages",

  signOut: "Sign out",
  signOutAsk: "Sign out?",
  signOutText: "You can sign in again at any time.",
  signedOutHere: "You are signed out in this browser. The server will be told when it can be reached.",
  sessionEnded: "your session has ended",
  signedOut: (reason: string) => (reason ? `You have been signed out: ${reason}.` : "You have been signed out."),
  notUnderstood: (why: string) => `The server did not understand this page (${why}). Reload it, please.`,

  reconnecting: "Reconnecting…",
  lost: "Connection lost. Reconnecting…",
  tryNow: "Try now",
  stopped: "Not connected. Reload the page to go on.",
  noWebSockets: "Something between you and the server does not pass WebSockets, so messages come a little later. Whoever runs the proxy can change that.",

  newVersion: "A new version is available.",
  reload: "Reload",

  roomsLandmark: "Rooms",
  rooms: "Rooms",
  directs: "Direct messages",
  activity: "Activity",
  noRooms: "No rooms yet.",
  noDirects: "No direct messages yet.",
  browseRooms: "Browse rooms",
  makeRoom: "Create a room",
  messageSomeone: "Message someone",
  findPlace: "Find a room or person",
  searchMessages: "Search messages",
  draft: "draft",
  archived: "This room is archived. You can read it, but not post.",
  noSuchRoom: "This room does not exist, or it is private. Ask one of its members to add you.",
  direct: "Direct message",
  unread: (n: string, named: boolean) => (named ? `${n} unread, you are mentioned` : `${n} unread`),
  back: "Back to all rooms",


  members: "Members",
  status: { online: "online", away: "away", busy: "busy", offline: "offline" },

  messagesIn: (room: string) => `Messages in ${room}`,
  loading: "Loading…",
  beginning: (room: string) => `This is the beginning of ${room}.`,
  beginningDirect: "This is the beginning of your conversation.",
  today: "Today",
  yesterday: "Yesterday",
  newLine: "New",
  toNewest: "Jump to latest",
  newMessages: (n: number) => (n > 99 ? "99+ new messages" : plural(n, { one: "# new message", other: "# new messages" })),
  deleted: "This message was deleted.",
  edited: "edited",
  seen: "Seen",
  systemMessage: "System message",
  streaming: "Still being written",
  interrupted: "interrupted",
  interruptedText: "This message was not finished.",
  bot: "Bot",
  notSent: (why: string) => `Not sent: ${why.replace(/\.$/, "")}.`,
  waiting: "Waiting to be sent",
  someError: "something went wrong",
  discard: "Discard",
  said: (who: string, text: string) => `${who}: ${text}`,
  inReplyTo: "In reply to",
  earlierMessage: "an earlier message",
  deletedMessage: "a deleted message",
  goneMessage: "This message no longer exists, or you do not have access to it.",
  reaction: (emoji: string, n: number, own: boolean) => `${emoji}, ${n}${own ? ", yours" : ""}`,
  replies: (n: number) => plural(n, { one: "# reply", other: "# replies" }),
  reply: "Reply",
  delete: "Delete",
  deleteAsk: "Delete this message?",
  deleteText: "It is deleted for everybody. This cannot be undone.",

  messageTo: (room: string) => `Message ${room}`,
  send: "Send",
  replyingTo: (who: string) => `Replying to ${who}`,
  editing: "Editing your message",
  discardEditAsk: "Discard your edit?",
  discardEditText: "Your changes to the message are not saved yet.",
  notChanged: (why: string) => `The message was not changed: ${why}`,
  tooLong: "This message is too long. Shorten it, or send it in parts.",
  lengthOf: (letters: number, most: number) => `${letters.toLocaleString()} / ${most.toLocaleString()}`,
  typing: (names: string[], count: number) => {
    if (names.length === 1) return `${names[0]} is typing…`;
    if (names.length === 2) return `${names[0]} and ${names[1]} are typing…`;
    return count > 0 ? `${count} people are typing…` : "";
  },
  attach: "Attach files",
  takePicture: "Take a picture",
  noPicture: (name: string) => `${name} cannot be shown now.`,
  chooseEmoji: "Choose an emoji",

  toFirstUnread: "Jump to first unread",
  pins: "Pinned messages",
  pinned: "Pinned",
  pinnedBy: (name: string) => `Pinned by ${name}`,
  jumpToDate: "Jump to a date",
  showAll: "Show all",
  showLess: "Show less",

  settings: "Settings",
  muted: "muted",

  roomSettings: "Room settings",
  roomDeleted: "Room deleted.",
  removed: (room: string) => `You were removed from ${room}.`,

  tooMany: "too many messages are waiting",
  waitedLong: "it has waited for a day, and may have been sent",

  blockedMessage: "A message of somebody you block.",

  /** What the server refuses, by its codes for it. Its own sentences are in English, and say more. */
  refused: {} as Readonly<Record<string, string>>,

  /** What to do about a failure, where the server's own words do not say it. */
  errors: {
    not_found: "It no longer exists, or you do not have access. Ask an owner of the room to add you.",
    not_caught_up: "The server is catching up. Try again in a moment.",
    unavailable: "The server cannot save this at the moment. Try again in a moment.",
    rate_limited: "That was too much at once. Wait a moment, then try again.",
    internal: "Something went wrong on the server. Try again; if it goes on, tell an administrator.",
  },
};
