// The users that are known. Display names are anybody's to choose, so it is counted how many people seem to have one.

import { Keyed } from "../store/keyed.ts";
import { giveHue } from "../text/initials.ts";
import { contained, isolated } from "../text/isolate.ts";
import { outline } from "../text/lookalike.ts";
import type { User } from "../wire/types.ts";

export class Users extends Keyed<User> {
  private readonly namesakes = new Keyed<number>(); // by the outline of their name

  override set(id: string, user: User): void {
    giveHue(id);
    const had = this.peek(id);
    if (!had || shownName(had) !== shownName(user)) {
      this.count(had, -1);
      this.count(user, 1);
    }
    super.set(id, user);
  }

  override delete(id: string): void {
    this.count(this.peek(id), -1);
    super.delete(id);
  }

  private count(user: User | undefined, by: number): void {
    if (!user) return;
    const key = outline(shownName(user));
    this.namesakes.set(key, (this.namesakes.peek(key) ?? 0) + by);
  }

  nameOf(id: string): string {
    const user = this.get(id);
    return user ? shownName(user) : "…";
  }

  /** What tells somebody from others whose names look like theirs; "" where there are none. */
  handleOf(id: string): string {
    const user = this.get(id);
    return user && this.namesakes.get(outline(shownName(user)))! > 1 ? `@${user.username}` : "";
  }

  /** The name of somebody, with what tells them from others where that is needed. */
  titleOf(id: string): string {
    const handle = this.handleOf(id);
    return handle ? `${isolated(this.nameOf(id))} ${handle}` : this.nameOf(id);
  }
}

/** What somebody is called. */
export function shownName(user: Pick<User, "display_name" | "username">): string {
  return contained(user.display_name) || user.username;
}
