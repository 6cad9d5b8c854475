// Anybody can choose any display name, so the page counts how many users have one that looks the same.

import type { User } from "@klatch/client";
import { SignalMap } from "@klatch/client/core";
import { words } from "../i18n/words.ts";
import { everyoneNames } from "../text/everyone.ts";
import { contained, isolated } from "../text/isolate.ts";
import { outline } from "../text/lookalike.ts";

export class UserNames {
  private readonly namesakes = new SignalMap<number>(); // by the outline of their name, and by @ and that of their username

  constructor(private readonly users: SignalMap<User>) {
    users.watch((now, before) => {
      if (now && before && shownName(now) === shownName(before) && now.username === before.username) return;
      this.count(before, -1);
      this.count(now, 1);
    });
  }

  private count(user: User | undefined, by: number): void {
    if (!user) return;
    for (const key of [outline(shownName(user)), `@${outline(user.username)}`]) this.namesakes.set(key, (this.namesakes.peek(key) ?? 0) + by);
  }

  nameOf(id: string): string {
    const user = this.users.get(id);
    return user ? shownName(user) : "…";
  }

  /** Returns "@username" if another user's name looks the same, and else "". */
  handleOf(id: string): string {
    const user = this.users.get(id);
    return user && !isDeleted(user) && this.namesakes.get(outline(shownName(user)))! > 1 ? `@${user.username}` : "";
  }

  /** Returns what a mention shows: the display name, unless that could pass for another user or for the whole room. */
  mentionOf(user: User): string {
    const name = shownName(user);
    const look = outline(name);
    const usernames = (this.namesakes.get(`@${look}`) ?? 0) - Number(look === outline(user.username));
    const doubtful = usernames > 0 || this.handleOf(user.id) || /[@＠﹫]/.test(name) || everyoneNames.some((n) => n !== user.username && outline(n) === look);
    return `@${doubtful ? user.username : name}`;
  }

  /** Returns the name, with the handle if that is needed. */
  titleOf(id: string): string {
    const handle = this.handleOf(id);
    return handle ? `${isolated(this.nameOf(id))} ${handle}` : this.nameOf(id);
  }
}

export function shownName(user: Pick<User, "display_name" | "username">): string {
  return contained(user.display_name) || (isDeleted(user) ? words.alone.deleted : user.username);
}

/** The server renames a deleted account after its id. */
export const isDeleted = ({ id, username }: { id?: string; username: string }): boolean => username === `deleted-${id?.toLowerCase()}`;
