// The calls of REST that the page makes.

import { request } from "./rest.ts";
import type { Account, AccountChange, BlockList, List, MadeInvitation, Me, Member, Message, NewRoom, Page, PasswordLink, ProfileChange, Reactors, Registration, Room, RoomChange, RoomRole, SearchPage, Session, SignedIn, User } from "./types.ts";

/** Which page of a room's messages. */
export type Place = { kind: "newest" } | { kind: "before" | "after" | "around"; id: string };

export const pageSize = 50;

const seg = encodeURIComponent;
const roomPath = (room: string): string => `/rooms/${seg(room)}`;
const messagePath = (room: string, id: string): string => `${roomPath(room)}/messages/${seg(id)}`;

/** All of a list, up to so many pages. */
async function all<T>(path: string, pages: number): Promise<T[]> {
  const items: T[] = [];
  let cursor = "";
  for (let i = 0; i < pages; i++) {
    const page = await request<List<T>>("GET", path + cursor);
    items.push(...page.items);
    if (page.next === null) break;
    cursor = `&after=${seg(page.next)}`;
  }
  return items;
}

export const api = {
  register: (c: Registration) => request<SignedIn>("POST", "/register", c),
  login: (username: string, password: string) => request<SignedIn>("POST", "/login", { username, password }),
  logout: () => request<void>("POST", "/logout"),
  me: () => request<User>("GET", "/me"),
  changeMe: (c: ProfileChange) => request<Me>("PATCH", "/me", c),
  setPicture: (picture: Blob | null) => request<User>(picture ? "PUT" : "DELETE", "/me/avatar", picture ?? undefined),
  sessions: () => request<List<Session>>("GET", "/me/sessions"),
  endSession: (id: string) => request<void>("DELETE", `/me/sessions/${seg(id)}`),
  endOtherSessions: () => request<void>("DELETE", "/me/sessions"),
  invite: (admin: boolean, uses: number) => request<MadeInvitation>("POST", "/admin/invites", { admin, uses }),
  setPassword: (token: string, password: string) => request<SignedIn>("POST", "/password", { token, password }),
  accounts: (search: string) => request<List<Account>>("GET", `/admin/users?limit=50${search && `&search=${seg(search)}`}`),
  changeAccount: (id: string, c: AccountChange) => request<Account>("PATCH", `/admin/users/${seg(id)}`, c),
  passwordLink: (id: string) => request<PasswordLink>("POST", `/admin/users/${seg(id)}/password-link`),
  setDefaultRoom: (id: string, on: boolean) => request<Room>("PATCH", `/admin${roomPath(id)}`, { default: on }),
  blocks: () => request<BlockList>("GET", "/me/blocks"),
  block: (user: string, on: boolean) => request<void>(on ? "PUT" : "DELETE", `/me/blocks/${seg(user)}`),
  user: (id: string) => request<User>("GET", `/users/${seg(id)}`),

  /** People some words of whose names begin like those of a text. */
  findPeople: (text: string, most: number, room = "") =>
    request<List<User>>("GET", `/users?search=${seg(text)}&limit=${most}${room && `&member_of=${seg(room)}`}`),

  publicRooms: () => all<Room>("/rooms?filter=public&limit=200", 5),
  room: (id: string) => request<Room>("GET", roomPath(id)),
  createRoom: (r: NewRoom) => request<Room>("POST", "/rooms", r),
  changeRoom: (id: string, c: RoomChange) => request<Room>("PATCH", roomPath(id), c),
  setRoomPicture: (id: string, picture: Blob | null) => request<Room>(picture ? "PUT" : "DELETE", `${roomPath(id)}/avatar`, picture ?? undefined),
  deleteRoom: (id: string) => request<void>("DELETE", roomPath(id)),
  directRoom: (users: string[]) => request<Room>("POST", "/rooms/direct", { users }),
  join: (id: string) => request<Room>("POST", `${roomPath(id)}/join`),
  leave: (id: string) => request<void>("POST", `${roomPath(id)}/leave`),
  /** A page of members, those after an id; "" for the first. */
  members: (id: string, after: string) => request<List<Member>>("GET", `${roomPath(id)}/members?limit=200${after && `&after=${seg(after)}`}`),
  addMember: (room: string, user: string) => api.setRole(room, user, "member"),
  setRole: (room: string, user: string, role: RoomRole) => request<void>("PUT", `${roomPath(room)}/members/${seg(user)}`, { role }),
  removeMember: (room: string, user: string) => request<void>("DELETE", `${roomPath(room)}/members/${seg(user)}`),

  page: (room: string, place: Place, limit = pageSize) => {
    const where = place.kind === "newest" ? "" : `&${place.kind}=${seg(place.id)}`;
    return request<Page>("GET", `${roomPath(room)}/messages?limit=${limit}${where}`);
  },
  /** A page of the replies to a message, those after an ID. */
  replies: (room: string, id: string, after: string) => request<Page>("GET", `${messagePath(room, id)}/replies?limit=200&after=${seg(after)}`),
  /** A page of what a search finds, newest first. After is the next of the page before, "" for the first. */
  search: (text: string, after: string, most: number, signal: AbortSignal) => {
    const days = `utc_offset=${-new Date().getTimezoneOffset()}`;
    return request<SearchPage>("GET", `/search?limit=${most}&${days}&q=${seg(text)}${after && `&after=${seg(after)}`}`, undefined, { signal });
  },
  message: (room: string, id: string) => request<Message>("GET", messagePath(room, id)),
  markRead: (room: string, id: string) => request<void>("PUT", `${roomPath(room)}/read`, { id }, { keepalive: true }),
  edit: (room: string, id: string, body: string) => request<Message>("PATCH", messagePath(room, id), { body }),
  remove: (room: string, id: string) => request<void>("DELETE", messagePath(room, id)),
  reactors: (room: string, id: string) => request<List<Reactors>>("GET", `${messagePath(room, id)}/reactions`),
  react: (room: string, id: string, emoji: string, remove: boolean) =>
    request<void>(remove ? "DELETE" : "PUT", `${messagePath(room, id)}/reactions/${seg(emoji)}`),
};

export type Api = typeof api;
