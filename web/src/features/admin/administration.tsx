// The accounts of the server, for administrators: a chunk of its own.

import type { Account, AccountChange, AccountList, PasswordLink, ServerRole } from "@klatch/client";
import { useSignal, type Signal } from "@preact/signals";
import { useEffect, useRef } from "preact/hooks";
import { words } from "../../i18n/lazy-words.ts";
import { api } from "../../state/api.ts";
import type { Chat } from "../../state/chat.ts";
import { errorText, sentence } from "../../state/error-text.ts";
import { passwordLink } from "../../state/route.ts";
import { fullTime } from "../../text/time.ts";
import { Avatar } from "../../ui/avatar.tsx";
import { Dialog } from "../../ui/dialog.tsx";
import { LinkField } from "../../ui/link-field.tsx";

const pause = 150; // ms without a key, before the server is asked

export function Administration({ chat }: { chat: Chat }) {
  const accounts = useSignal<readonly Account[] | null>(null);
  const error = useSignal("");
  const turn = useRef(0);
  const find = useRef<HTMLInputElement>(null);
  const look = async (text: string): Promise<void> => {
    const now = ++turn.current;
    if (text) await new Promise((done) => setTimeout(done, pause));
    if (now !== turn.current) return;
    try {
      const { items } = await api.request<AccountList>("GET", `/admin/users?limit=50${text && `&search=${encodeURIComponent(text)}`}`);
      if (now === turn.current) accounts.value = items;
    } catch (e) {
      error.value = sentence(errorText(e));
    }
  };
  useEffect(() => {
    find.current?.focus();
    void look("");
  }, []);
  const changed = (a: Account): void => void (accounts.value = accounts.peek()!.map((b) => (b.id === a.id ? a : b)));
  return (
    <Dialog title={words.accounts}>
      <input ref={find} type="search" class="find" aria-label={words.findPerson} placeholder={words.findPerson} onInput={(e) => void look(e.currentTarget.value.trim())} />
      {accounts.value?.length === 0 && <p class="none">{words.noSuchPerson}</p>}
      <ul class="accounts" data-testid="accounts">
        {accounts.value?.map((a) => <AccountRow key={a.id} account={a} me={chat.store.myId} changed={changed} error={error} />)}
      </ul>
      <p class="form-error" role="alert">
        {error.value}
      </p>
    </Dialog>
  );
}

interface AccountRowProps {
  account: Account;
  me: string;
  changed: (a: Account) => void;
  error: Signal<string>;
}

function AccountRow({ account: a, me, changed, error }: AccountRowProps) {
  const link = useSignal<{ link: string; until: string } | null>(null);
  const name = a.display_name || a.username;
  const tried = async (what: () => Promise<void>): Promise<void> => {
    error.value = "";
    await what().catch((e: unknown) => (error.value = sentence(errorText(e))));
  };
  const change = (c: AccountChange): void => void tried(async () => changed(await api.request<Account>("PATCH", `/admin/users/${a.id}`, c)));
  const makeLink = async (): Promise<void> => {
    const { token, expires_at } = await api.request<PasswordLink>("POST", `/admin/users/${a.id}/password-link`);
    link.value = { link: passwordLink(token), until: words.holdsUntil(fullTime(expires_at)) };
  };
  return (
    <li data-testid="account">
      <Avatar id={a.id} name={name} picture={a.avatar} />
      <div class="about">
        <strong>
          <bdi>{name}</bdi>
        </strong>
        <span>
          <bdi>@{a.username}</bdi>
          {a.bot && ` · ${words.bot}`}
          {a.disabled && ` · ${words.disabled}`}
        </span>
      </div>
      {a.id !== me && (
        <div class="choices">
          <select aria-label={words.roleOf(name)} value={a.role} onChange={(e) => change({ role: e.currentTarget.value as ServerRole })}>
            <option value="user">{words.serverRoles.user}</option>
            <option value="admin">{words.serverRoles.admin}</option>
          </select>
          {!a.bot && !a.disabled && (
            <button type="button" onClick={() => void tried(makeLink)}>
              {words.passwordLink}
            </button>
          )}
          <button type="button" class={a.disabled ? "" : "danger"} onClick={() => change({ disabled: !a.disabled })}>
            {a.disabled ? words.enable : words.disable}
          </button>
        </div>
      )}
      {link.value && <LinkField label={words.passwordLinkFor(name)} {...link.value} />}
    </li>
  );
}
