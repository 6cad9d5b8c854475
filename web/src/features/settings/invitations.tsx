// The invitations of a person whom the server's permissions let invite. Administrators have their own area.

import type { OwnInvitation, OwnInvitationList } from "@klatch/client";
import { useSignal } from "@preact/signals";
import { useEffect, useRef } from "preact/hooks";
import { words } from "../../i18n/dialog-words.ts";
import { api } from "../../state/api.ts";
import { errorText, sentence } from "../../state/error-text.ts";
import { inviteLink } from "../../state/links.ts";
import { briefTime } from "../../text/brief-time.ts";
import { Form, type Values } from "../../ui/form.tsx";
import { LinkField } from "../../ui/link-field.tsx";
import { Section } from "../../ui/section.tsx";

const path = "/me/invitations";

export function OwnInvitations() {
  const text = words.ownInvitations;
  const list = useSignal<readonly OwnInvitation[]>([]);
  const made = useSignal<OwnInvitation | null>(null);
  const error = useSignal("");
  const box = useRef<HTMLDivElement>(null);
  const report = (e: unknown): void => void (error.value = sentence(errorText(e)));
  const load = (): Promise<void> => api.request<OwnInvitationList>("GET", path).then(({ items }) => void (list.value = items), report);
  const create = async (v: Values): Promise<void> => {
    error.value = "";
    made.value = await api.request<OwnInvitation>("POST", path, { note: v["note"]!.trim() });
    await load();
  };
  const revoke = async (id: string): Promise<void> => {
    error.value = "";
    await api.request("DELETE", `${path}/${id}`).then(() => made.peek()?.id === id && (made.value = null), report);
    await load();
    box.current?.focus(); // the button that was pressed has gone
  };
  useEffect(() => void load(), []);
  useEffect(() => box.current?.querySelector<HTMLInputElement>("input[readonly]")?.focus(), [made.value]);
  const link = made.value;
  return (
    <Section title={text.title}>
      <div class="own-invitations" ref={box} tabIndex={-1}>
        <p class="soft">{text.intro}</p>
        {link ? (
          <>
            <LinkField key={link.id} label={text.link} link={inviteLink(link.code!)} until={link.newcomer ? `${text.shownOnce} ${text.newcomer}` : text.shownOnce} />
            <button type="button" onClick={() => (made.value = null)}>{text.another}</button>
          </>
        ) : (
          <Form fields={[{ name: "note", label: text.note, maxLength: 200 }]} submit={text.create} then={create} focus={false} />
        )}
        <ul class="browse" data-testid="own-invitations">
          {list.value.map((i) => (
            <Row key={i.id} invitation={i} revoke={() => void revoke(i.id)} />
          ))}
        </ul>
        <p class="form-error" role="alert">{error.value}</p>
      </div>
    </Section>
  );
}

function Row({ invitation: i, revoke }: { invitation: OwnInvitation; revoke: () => void }) {
  const text = words.ownInvitations;
  const name = i.note || text.unnamed;
  const ended = i.used ? text.used : i.revoked && text.revoked;
  return (
    <li>
      <div class="about">
        <strong><bdi>{name}</bdi></strong>
        <span>{ended || text.expires(briefTime(i.expires_at))}</span>
      </div>
      {!ended && <button type="button" aria-label={`${text.revoke}: ${name}`} onClick={revoke}>{text.revoke}</button>}
    </li>
  );
}
