// The words of the first frame, in English. en-lazy.ts and en-dialogs.ts have those of the parts that load later.

import { pluralIn } from "./plural.ts";

const plural = pluralIn("en");

export const en = {
  name: "klatch",
  lang: "en",
  dir: "ltr" as "ltr" | "rtl",

  starting: "Loading…",
  unreachable: "Can’t reach the server. Check your connection and try again.",
  tryAgain: "Try again",
  close: "Close",
  cancel: "Cancel",
  skip: "Skip to messages",

  signOut: "Sign out",
  signOutAsk: "Sign out?",
  signOutText: "You can sign in again at any time.",
  signOutDrafts: "Your unsent messages and drafts in this browser will be deleted.",
  signedOutHere: "You’re signed out in this browser. Your session will end once the server is reachable.",
  chat: "Chat",
  signInToChat: "Sign in to chat.",
  unavailableRoom: "This conversation isn’t available.",
  signedOut: "You have been signed out.",
  notUnderstood: (why: string) => `Something went wrong (${why}). Please reload the page.`,

  reconnecting: "Reconnecting…",
  lost: "Connection lost. Reconnecting…",
  tryNow: "Retry now",
  stopped: "Disconnected. Reload the page to continue.",

  newVersion: "A new version is available.",
  reload: "Reload",

  roomsLandmark: "Rooms",
  rooms: "Rooms",
  directs: "Direct messages",
  nothingUnread: "You’re all caught up.",
  unreadView: "Unread",
  activity: "Activity",
  noRooms: "No rooms yet.",
  noDirects: "No direct messages yet.",
  browseRooms: "Browse rooms",
  makeRoom: "Create a room",
  messageSomeone: "New message",
  findPlace: "Find a room or person",
  switchRoom: "Switch room",
  favorites: "Favorites",
  unreadOnly: "Show only unread rooms",
  allRooms: "Show all rooms",
  roomMenu: "Room options",
  searchMessages: "Search messages",
  draft: "draft",
  showArchived: "Show archived rooms",
  hideArchived: "Hide archived rooms",
  archived: import.meta.env.WIDGET ? "This conversation is closed." : "This room is archived and read-only.",
  messageStaff: "Message a moderator",
  announcementOnly: import.meta.env.WIDGET ? "Only moderators can post here." : "Only moderators can post in this room.",
  mayReply: "You can reply in threads.",
  noReader: "Nobody would read a reply.",
  cannotPost: "You can’t send messages here.",
  reminded: "Your reminder is due.",
  reminderGone: "Your reminder is due, but its message is no longer available.",
  notReminded: "A reminder could not be delivered. Find it under Later.",
  scheduledNotSent: "A scheduled message was not sent. Find it under Later.",
  alone: { notes: "Notes to self", alerts: "Alerts", banned: "Banned account", disabled: "Disabled account", deleted: "Deleted account" },
  hasLeft: (name: string) => `${name} (left)`,
  linkedMessage: "Linked message",
  showSpoiler: "Show spoiler",
  noSuchRoom: "This room is private or doesn’t exist. Ask a member to add you.",
  direct: "Direct message",
  unread: (n: string, named: boolean) => (named ? `${n} unread, mentions you` : `${n} unread`),
  back: import.meta.env.WIDGET ? "Back to all conversations" : "Back to all rooms",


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
  rootExpired: "The first message of this thread has expired.",
  deleted: "This message was deleted.",
  edited: "edited",
  seen: "Seen",
  systemMessage: "System message",
  streaming: "Still writing",
  interrupted: "interrupted",
  interruptedText: "This message is incomplete.",
  bot: "Bot",
  guest: "Guest",
  notSent: (why: string) => `Not sent: ${why.replace(/\.$/, "")}.`,
  waiting: "Waiting to send",
  unsent: "Not sent",
  someError: "something went wrong",
  discard: "Discard",
  said: (who: string, text: string) => `${who}: ${text}`,
  inReplyTo: "In reply to",
  earlierMessage: "an earlier message",
  deletedMessage: "a deleted message",
  goneMessage: "This message was deleted, or you don’t have access to it.",
  reaction: (emoji: string, n: number, own: boolean) => `${emoji}, ${n}${own ? ", including you" : ""}`,
  addReaction: "Add a reaction",
  replies: (n: number) => plural(n, { one: "# reply", other: "# replies" }),
  delete: "Delete",
  deleteAsk: "Delete this message?",
  deleteText: "It will be deleted for everyone. This can’t be undone.",

  messageTo: (room: string) => `Message ${room}`,
  send: "Send",
  replyingTo: (who: string) => `Replying to ${who}`,
  discardEditAsk: "Discard changes?",
  discardEditText: "Your changes haven’t been saved.",
  tooLong: "This message is too long. Shorten it or split it up.",
  lengthOf: (letters: number, most: number) => `${letters.toLocaleString()} / ${most.toLocaleString()}`,
  typing: (names: string[], count: number) => {
    if (names.length === 1 || count === 1) return `${names[0] ?? "Someone"} is typing…`;
    if (names.length === 2) return `${names[0]} and ${names[1]} are typing…`;
    return count > 0 ? `${count} people are typing…` : "";
  },
  attach: "Attach files",
  takePicture: "Take a photo",
  noPicture: (name: string) => `Couldn’t load ${name}.`,
  cannotPlay: "This browser can’t play the file.",
  chooseEmoji: "Choose an emoji",

  pins: "Pinned messages",
  pinned: "Pinned",
  pinnedBy: (name: string) => `Pinned by ${name}`,
  jumpToDate: "Jump to date",
  showAll: "Show more",
  showLess: "Show less",

  settings: "Settings",
  muted: "muted",

  roomSettings: "Room settings",


  blockedMessage: "Message from someone you blocked.",

  /** What the server refuses, by its codes for it. Its own sentences are in English, and say more. */
  refused: {} as Readonly<Record<string, string>>,
  /** The same for whole sentences of the server: see reasons.ts. */
  reasons: {} as Readonly<Record<string, string>>,

  /** What to do about a failure, where the server's own words do not say it. */
  errors: {
    not_found: import.meta.env.WIDGET ? "This was deleted, or you don’t have access." : "This was deleted, or you don’t have access. Ask a room owner to add you.",
    not_caught_up: "The server is still syncing. Try again in a moment.",
    unavailable: "The server can’t save this right now. Try again in a moment.",
    rate_limited: "You’re doing that too fast. Try again in a moment.",
    internal: "Something went wrong on the server. Try again, or contact an administrator.",
  },
};
