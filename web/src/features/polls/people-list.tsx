// A list of people that the server returns in pages.

import type { User } from "@klatch/client";
import { useSignal } from "@preact/signals";
import type { ComponentChildren } from "preact";
import { useEffect, useRef } from "preact/hooks";
import { words } from "../../i18n/dialog-words.ts";
import { api } from "../../state/api.ts";
import { errorText, sentence } from "../../state/error-text.ts";
import { shownName } from "../../state/user-names.ts";
import { Avatar } from "../../ui/avatar.tsx";
import { addStyles } from "../../ui/styles.ts";
import { UserTag } from "../../ui/user-tag.tsx";
import css from "./people-list.css?inline";

addStyles(css);

interface Page<T> {
  items: T[];
  next: string | null;
}

const shownAtOnce = 50;
const largestPage = 200;

const pageOf = <T,>(path: string, after: string | null, limit: number): Promise<Page<T>> =>
  api.request("GET", `${path}?limit=${limit}${after ? `&after=${encodeURIComponent(after)}` : ""}`);

export async function allPages<T>(path: string): Promise<T[]> {
  let page = await pageOf<T>(path, null, largestPage);
  const all = page.items;
  while (page.next) {
    page = await pageOf<T>(path, page.next, largestPage);
    all.push(...page.items);
  }
  return all;
}

interface PeopleListProps<T> {
  title: ComponentChildren;
  path: string;
  userOf: (item: T) => User;
  noteOf?: (item: T) => string;
  testid?: string;
}

export function PeopleList<T>({ title, path, userOf, noteOf, testid }: PeopleListProps<T>) {
  const list = useSignal<Page<T> | undefined>(undefined);
  const status = useSignal("");
  const view = useRef<HTMLUListElement>(null);
  const loading = useRef(false);
  const load = async (): Promise<void> => {
    if (loading.current) return;
    loading.current = true;
    status.value = words.loading;
    try {
      const before = list.peek();
      const page = await pageOf<T>(path, before?.next ?? null, shownAtOnce);
      if (before && !page.next) view.current?.focus(); // the button disappears
      list.value = { items: [...(before?.items ?? []), ...page.items], next: page.next };
      status.value = "";
    } catch (e) {
      status.value = sentence(errorText(e));
    }
    loading.current = false;
  };
  useEffect(() => void load(), []);
  return (
    <section class="people-list" data-testid={testid}>
      <h3>{title}</h3>
      <ul ref={view} class="browse" tabIndex={0}>
        {list.value?.items.map((item) => (
          <Person key={userOf(item).id} user={userOf(item)} note={noteOf?.(item)} />
        ))}
      </ul>
      <p role="status">{status.value}</p>
      {list.value?.next && (
        <button type="button" onClick={() => void load()}>
          {words.morePeople}
        </button>
      )}
    </section>
  );
}

function Person({ user, note }: { user: User; note: string | undefined }) {
  return (
    <li>
      <Avatar id={user.id} name={shownName(user)} picture={user.avatar} />
      <div class="about">
        <strong>
          <bdi>{shownName(user)}</bdi> <UserTag user={user} />
        </strong>
        <span>
          <bdi>@{user.username}</bdi>
          {note && " · "}
          <bdi>{note}</bdi>
        </span>
      </div>
    </li>
  );
}
