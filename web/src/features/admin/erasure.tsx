// Orders an erasure, and shows how far each node is with it.

import type { Erasure as Status, ErasureNode } from "@klatch/client";
import { useSignal } from "@preact/signals";
import { useEffect } from "preact/hooks";
import { words } from "../../i18n/admin/words.ts";
import { errorText, sentence } from "../../state/error-text.ts";
import { isolated } from "../../text/isolate.ts";
import { pastTime } from "../../text/brief-time.ts";
import { change, confirmed, get, revision } from "./actions.tsx";
import { Tile } from "./glyph.tsx";
import { Heading, RowView, type Row } from "./list.tsx";
import { poll } from "./poll.ts";

const interval = 2000;

export function Erasure() {
  const status = useSignal<Status | null>(null);
  const error = useSignal("");
  useEffect(() => {
    let current = true; // a response from before an order must not say that it is done
    const load = (): Promise<void> =>
      get<Status>("/admin/erasure").then(
        (s) => void (current && ([status.value, error.value] = [s, ""])),
        (e: unknown) => void (current && (error.value = sentence(errorText(e)))),
      );
    const stop = poll(interval, load);
    return () => {
      current = false;
      stop();
    };
  }, [revision.value]);
  const s = status.value;
  const times = [s?.ordered_at && words.lastErasure(pastTime(s.ordered_at)), s?.next_at && words.nextErasure(pastTime(s.next_at))];
  const order = async (): Promise<Status> => (status.value = await change<Status>("POST", "/admin/erasure"));
  return (
    <>
      <Heading level="h2" title={words.erasure} text={words.erasureText} add={confirmed(words.eraseNow, words.eraseAsk, words.eraseText, order)} />
      <p class="form-error" role="alert">{error.value}</p>
      {s && (
        <div class="admin-list" data-testid="erasure">
          <ul aria-live="polite">{s.nodes.map((n) => <RowView {...row(n, s.ordered_at !== undefined)} key={n.id} />)}</ul>
          {times.some(Boolean) && <p class="admin-more soft">{times.filter(Boolean).join(" · ")}</p>}
        </div>
      )}
    </>
  );
}

function row(n: ErasureNode, ordered: boolean): Row {
  const phases: Readonly<Record<string, string>> = words.erasurePhases;
  const phase = n.phase && (phases[n.phase] ?? n.phase);
  const hints: Partial<Record<ErasureNode["state"], string>> = words.erasureHints;
  const state = words.erasureStates[n.state];
  return {
    key: n.id,
    sign: <Tile name="node" />,
    title: n.id,
    tags: [n.state === "done" ? [state, "good"] : n.state === "erasing" ? [state] : n.state === "waiting" ? ordered && [state] : [state, "bad"]],
    details: [n.name.includes(":") && n.name, phase, hints[n.state], n.error && isolated(sentence(n.error)), n.finished_at ? words.erasedAt(pastTime(n.finished_at)) : words.notErasedYet],
    body: n.state === "erasing" && <progress aria-label={phase || state} {...(n.total && { value: n.done ?? 0, max: n.total })} />,
  };
}
