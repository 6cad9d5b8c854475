// Where the user is signed in, and the MCP clients that they have connected.

import type { OAuthGrant, OAuthGrantList, Session } from "@klatch/client";
import { useSignal } from "@preact/signals";
import { useEffect, useRef } from "preact/hooks";
import { words } from "../../i18n/dialog-words.ts";
import { api } from "../../state/api.ts";
import { errorText, sentence } from "../../state/error-text.ts";
import { briefTime } from "../../text/brief-time.ts";
import { GrantRow } from "../oauth/grant-row.tsx";
import { agentOf } from "./user-agent.ts";

export function Sessions() {
  const list = useSignal<readonly Session[] | null>(null);
  const grants = useSignal<readonly OAuthGrant[]>([]);
  const said = useSignal("");
  const error = useSignal("");
  const focus = useRef<HTMLUListElement>(null);
  const attempt = async (what: () => Promise<void>): Promise<void> => {
    error.value = said.value = "";
    try {
      await what();
    } catch (e) {
      error.value = sentence(errorText(e));
    }
  };
  const load = async (): Promise<void> => {
    const [sessions, granted] = await Promise.all([api.sessions(), api.request<OAuthGrantList>("GET", "/me/grants")]);
    grants.value = granted.items;
    list.value = sessions.items;
  };
  const end = (revoke: () => Promise<void>, done = words.sessionsEnded): Promise<void> =>
    attempt(async () => {
      await revoke().finally(load);
      said.value = done;
      focus.current?.focus(); // the button that was pressed has gone
    });
  useEffect(() => void attempt(load), []);
  const others = list.value?.some((s) => !s.current);
  return (
    <>
      <p class="soft">{words.signedInText}</p>
      <ul class="browse" data-testid="sessions" tabIndex={-1} ref={focus}>
        {grants.value.map((g) => (
          <GrantRow key={g.id} grant={g} end={() => void end(() => api.request("DELETE", `/me/grants/${g.id}`), words.grants.accessRevoked)} />
        ))}
        {list.value?.filter((s) => !grants.value.some((g) => g.id === s.id)).map((s) => (
          <Row key={s.id} session={s} end={() => void end(() => api.endSession(s.id))} />
        ))}
      </ul>
      <p class="form-error" role="alert">
        {error.value}
      </p>
      {others && (
        <button type="button" onClick={() => void end(api.endOtherSessions)}>
          {words.endOthers}
        </button>
      )}
      <p class="saved" role="status">
        {said.value}
      </p>
    </>
  );
}

function Row({ session: s, end }: { session: Session; end: () => void }) {
  const name = words.agent(agentOf(s.agent));
  const when = briefTime(s.at);
  return (
    <li>
      <div class="about" title={s.agent}>
        <strong>
          <bdi>{name}</bdi>
        </strong>
        <span>{words.since(when)}</span>
      </div>
      {s.current ? (
        <span>{words.thisOne}</span>
      ) : (
        <button type="button" aria-label={words.endSession(name, when)} onClick={end}>
          {words.signOut}
        </button>
      )}
    </li>
  );
}
