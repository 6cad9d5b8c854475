// What is wrong with the nodes now, and what to do about it.

import type { NodeProblem, NodeProblems } from "@klatch/client";
import { useSignal } from "@preact/signals";
import { useEffect } from "preact/hooks";
import { words } from "../../i18n/admin/words.ts";
import type { ProblemWords } from "../../i18n/problems/catalogue.ts";
import { loadProblemWords } from "../../i18n/problems/words.ts";
import { pastTime } from "../../text/brief-time.ts";
import { attempt, change, get } from "./actions.tsx";
import { Glyph } from "./glyph.tsx";
import { poll } from "./poll.ts";

const interval = 5000;

/** With `full` it also says that all is well, and offers direct messages. */
export function Problems({ full = false }: { full?: boolean }) {
  const list = useSignal<NodeProblems | null>(null);
  const texts = useSignal<ProblemWords>({});
  const failed = useSignal(false);
  useEffect(() => {
    const load = async (): Promise<void> => {
      const next = await get<NodeProblems>("/admin/problems");
      if (next.problems.length > 0) texts.value = await loadProblemWords();
      list.value = next;
      failed.value = false;
    };
    return poll(interval, () => load().catch(() => void (failed.value = true)));
  }, []);
  if (!list.value || (!full && list.value.problems.length === 0)) return null;
  const { problems, unchecked, subscribed } = list.value;
  return (
    <section class="admin-list problems" aria-label={words.problems.title} data-testid="problems">
      {problems.map((p) => <Problem key={p.shared ? p.name : p.name + p.node} problem={p} texts={texts.value} />)}
      {problems.length === 0 && !failed.value && (
        <div class="admin-row">
          <span class="tile finding-ok"><Glyph name="passed" /></span>
          <strong>{words.problems.none}</strong>
        </div>
      )}
      {unchecked.length > 0 && <div class="admin-row"><p class="soft">{words.problems.unchecked} <bdi>{unchecked.join(", ")}</bdi></p></div>}
      {full && <Subscription stored={subscribed} />}
    </section>
  );
}

function Problem({ problem: p, texts }: { problem: NodeProblem; texts: ProblemWords }) {
  const [title, consequence, remedy] = texts[p.name] ?? [p.title, p.consequence, p.remedy];
  const critical = p.severity === "critical";
  return (
    <div class="admin-row node-problem" data-problem={p.name}>
      <span class={critical ? "tile finding-failed" : "tile"}><Glyph name="problem" /></span>
      <div class="about">
        <p>
          <strong><bdi>{title}</bdi></strong>
          <span class={critical ? "tag bad" : "tag"}>{critical ? words.problems.critical : words.calls.statuses.warning}</span>
        </p>
        <p class="details">
          {[p.shared ? words.problems.seenFrom(p.host) : p.host, `${words.node} ${p.node}`, pastTime(p.since)].map((d) => <span key={d}><bdi>{d}</bdi></span>)}
        </p>
        <p dir="auto"><WithCode text={consequence} /></p>
        <samp dir="ltr" lang="en">{p.detail}</samp>
        <p dir="auto"><b>{words.problems.remedy}</b> <WithCode text={remedy} /></p>
      </div>
    </div>
  );
}

function WithCode({ text }: { text: string }) {
  return <>{text.split("`").map((part, i) => (i % 2 ? <code key={i} dir="ltr">{part}</code> : part))}</>;
}

function Subscription({ stored }: { stored: boolean }) {
  const chosen = useSignal<boolean | null>(null); // a poll that was under way must not undo it
  const choose = async (subscribed: boolean): Promise<void> => {
    chosen.value = subscribed;
    try {
      await change("PUT", "/admin/problems/subscription", { subscribed });
    } catch (e) {
      chosen.value = null;
      throw e;
    }
  };
  return (
    <div class="admin-row">
      <div class="field check">
        <input id="problem-messages" type="checkbox" checked={chosen.value ?? stored} onChange={(e) => attempt(() => choose(e.currentTarget.checked))} />
        <label for="problem-messages">{words.problems.subscribe}</label>
      </div>
    </div>
  );
}
