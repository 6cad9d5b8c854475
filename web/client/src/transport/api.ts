import type * as wire from "../protocol/types.ts";
import type { InboxFilter } from "../state/inbox-filter.ts";
import { bindCoreApi, escape, messagePath, query, roomPath, type ListQuery } from "./core-api.ts";
import { Http, type RequestOptions } from "./http.ts";
import { TokenCache, type Token } from "./token.ts";

export interface ApiOptions {
  /** The server's address, with its path if it has one: "https://example.org/chat". */
  url: string;
  /**
   * A bearer token, or a function that returns one. The function is called again shortly before a JWT expires, and
   * whenever the server refuses the token. Without a token, the browser's session cookie is used, which works only
   * on the server's own origin.
   */
  token?: Token | undefined;
}

/** Returns the REST calls alone, without a connection or any state: for backends and scripts. */
export const createApi = ({ url, token }: ApiOptions): Api => bindApi(new Http(url, token === undefined ? undefined : new TokenCache(token)));

/**
 * Typed REST calls. A room is an id, a name or "key:KEY"; a user is an id, a username or "sub:SUB".
 * Each rejects with a ServerError or an OfflineError.
 */
export type Api = ReturnType<typeof bindApi>;

export function bindApi(http: Http) {
  const core = bindCoreApi(http);
  const { request } = core;
  const get = <T>(path: string, parameters: object = {}): Promise<T> => request("GET", path + query(parameters));
  return {
    ...core,

    updateMe: (change: wire.ProfileChange) => request<wire.Me>("PATCH", "/me", change),
    /** null removes the avatar. */
    setAvatar: (image: Blob | null) => request<wire.User>(image ? "PUT" : "DELETE", "/me/avatar", image ?? undefined),
    sessions: () => get<wire.SessionList>("/me/sessions"),
    endSession: (id: string) => request<void>("DELETE", `/me/sessions/${escape(id)}`),
    endOtherSessions: () => request<void>("DELETE", "/me/sessions"),
    /** Returns the `applicationServerKey` for Web Push. */
    pushKey: () => request<wire.PushKey>("POST", "/push/key"),
    /** Rejects with `conflict` if the server does not have the subscription's key. */
    subscribePush: (subscription: wire.PushSubscription) => request<void>("PUT", "/me/push", subscription),
    unsubscribePush: (endpoint: string) => request<void>("POST", "/me/push/remove", { endpoint }),

    /** Finds users by the prefixes of their names, among the members of a room if one is given. */
    searchUsers: (search: string, limit?: number, room?: string) => get<wire.UserList>(`/users?search=${escape(search)}${query({ limit, member_of: room }).replace("?", "&")}`),

    /** The user's rooms, latest activity first. `Client.inbox` keeps them current. */
    inbox: ({ data, rooms, ...page }: ListQuery & InboxFilter & { rooms?: string[] | undefined } = {}) => get<wire.Inbox>("/inbox", { ...page, data: JSON.stringify(data), rooms: rooms?.join() }),
    publicRooms: (page?: ListQuery) => get<wire.RoomList>("/rooms", { filter: "public", ...page }),
    createRoom: (room: wire.NewRoom) => request<wire.Room>("POST", "/rooms", room),
    updateRoom: (room: string, change: wire.RoomChange) => request<wire.Room>("PATCH", roomPath(room), change),
    /** null removes the avatar. */
    setRoomAvatar: (room: string, image: Blob | null) => request<wire.Room>(image ? "PUT" : "DELETE", `${roomPath(room)}/avatar`, image ?? undefined),
    deleteRoom: (room: string) => request<void>("DELETE", roomPath(room)),
    /** Returns the direct room with these users, and creates it if necessary. */
    directRoom: (users: string[]) => request<wire.Room>("POST", "/rooms/direct", { users }),
    leave: (room: string) => request<void>("POST", `${roomPath(room)}/leave`),
    /** Adds a member, or changes their role. */
    setMember: (room: string, user: string, role: wire.RoleInRoom = "member") => request<void>("PUT", `${roomPath(room)}/members/${escape(user)}`, { role }),
    removeMember: (room: string, user: string) => request<void>("DELETE", `${roomPath(room)}/members/${escape(user)}`),

    /** Finds messages, newest first. Dates in the query are in the local time zone. A `language`, such as "de", adds its word forms to the English ones. */
    search: (q: string, page?: ListQuery & { language?: string }, options?: RequestOptions) => {
      const zone = { time_zone: new Intl.DateTimeFormat().resolvedOptions().timeZone, utc_offset: -new Date().getTimezoneOffset() }; // the offset counts if the server lacks the zone
      return request<wire.SearchPage>("GET", `/search${query({ q, ...zone, ...page })}`, undefined, options);
    },
    /** The state of a poll or an ask. Set `confirmed` before you act on an approval: the node then has the answers of a cluster's majority. */
    poll: (room: string, id: string, confirmed?: boolean) => get<wire.Poll>(`${messagePath(room, id)}/poll`, { confirmed }),
    /** Votes, or answers an ask: option 0 acknowledges or approves, and 1 declines. */
    vote: (room: string, id: string, vote: wire.PollVote) => request<void>("PUT", `${messagePath(room, id)}/poll/vote`, vote),
    voters: (room: string, id: string, page?: ListQuery) => get<wire.VoterList>(`${messagePath(room, id)}/poll/voters`, page),
    /** Who has not answered an ask. Only the asker and moderators may see that. */
    missing: (room: string, id: string, page?: ListQuery) => get<wire.MissingList>(`${messagePath(room, id)}/poll/missing`, page),
    remind: (room: string, id: string) => request<void>("POST", `${messagePath(room, id)}/poll/remind`),
    /** Posts once, without the retries of `Client.send`. */
    post: (room: string, message: wire.NewMessage) => request<wire.Message>("POST", `${roomPath(room)}/messages`, message),
    /** Replaces the slash commands of a bot. */
    setCommands: (commands: wire.BotCommand[]) => request<void>("PUT", "/me/commands", { commands }),
    /** The slash commands of a room's bots, for `Client.runCommand`. */
    commands: (room: string) => get<wire.RoomCommandList>(`${roomPath(room)}/commands`),
    /** Posts a system message, without being a member. Only administrators may. */
    postSystem: (room: string, message: wire.SystemMessage) => request<wire.Message>("POST", `/admin${roomPath(room)}/messages`, message),
    /** Stores the result of a stream. `Client.stream` does this for you. */
    finishStream: (room: string, id: string, end: wire.StreamEnd) => request<wire.Message>("POST", `${messagePath(room, id)}/finish`, end),
    reactions: (room: string, id: string) => get<wire.ReactionList>(`${messagePath(room, id)}/reactions`),
    pin: (room: string, id: string, pinned = true) => request<void>(pinned ? "PUT" : "DELETE", `${messagePath(room, id)}/pin`),
    /** Removes a finished upload that will not be posted, which frees its quota at once. */
    discardUpload: (id: string) => request<void>("DELETE", `/uploads/${escape(id)}`),
    /** Signs up to 200 URLs of files. `Client.fileUrl` does this for you. */
    signUrls: (urls: string[]) => request<wire.SignedURLs>("POST", "/signed-urls", { urls }),
  };
}
