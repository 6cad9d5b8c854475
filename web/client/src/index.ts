// The entry point for apps. README.md is its reference.

export type { ActivitySnapshot, ActivityStore } from "./activity-store.ts";
export type { ClientOptions } from "./client-core.ts";
export { createClient, type Client } from "./client.ts";
export type { ClientEvents, ServerEvents } from "./events.ts";
export type { Conversation, InboxSnapshot, InboxStore } from "./inbox-store.ts";
export { bindMedia, type MediaElement } from "./media.ts";
export type { PreferencesSnapshot, PreferencesStore } from "./preferences-store.ts";
export { FileTooLargeError, hasCode, OfflineError, ServerError } from "./protocol/errors.ts";
export type * from "./protocol/types.ts";
export { activityKey } from "./state/activity.ts";
export { isAside } from "./state/aside.ts";
export type { SendStatus } from "./state/entry.ts";
export { ownCounts } from "./state/rooms.ts";
export type { Typists } from "./state/typing.ts";
export { unreadLimit } from "./state/unread.ts";
export type { Store } from "./store.ts";
export type { StreamResult, StreamWriter } from "./stream-writer.ts";
export type { OutboxStorage, StoredPost } from "./sync/outbox.ts";
export type { Level, RoomPreference, SettingsChange } from "./sync/preferences.ts";
export type { Draft } from "./sync/send-queue.ts";
export type { TimelineMessage, TimelineSnapshot, TimelineStore } from "./timeline-store.ts";
export { createApi, type Api, type ApiOptions } from "./transport/api.ts";
export type { ConnectionStatus } from "./transport/connection.ts";
export type { ListQuery, PageQuery } from "./transport/core-api.ts";
export type { RequestOptions } from "./transport/http.ts";
export type { Token } from "./transport/token.ts";
export type { UploadedAttachment, UploadOptions } from "./transport/upload.ts";
