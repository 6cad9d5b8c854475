// Shows what the node and this browser find wrong with calls, or how to turn them on.

import type { CallCheck } from "@klatch/client";
import { useSignal } from "@preact/signals";
import { useLayoutEffect, useRef } from "preact/hooks";
import { words } from "../../i18n/admin/words.ts";
import { errorText, sentence } from "../../state/error-text.ts";
import { change } from "./actions.tsx";
import type { Finding } from "./call-test.ts";
import { Glyph } from "./glyph.tsx";
import { Heading, RowView, type Row } from "./list.tsx";

const manual = "https://github.com/klatch-chat/klatch/blob/main/docs/run/calls.md";
const configCommand = "sudo klatch admin calls config --address IP --write /etc/klatch";
const meetingFlag = "--meeting-url 'https://meet.example.org/{id}'";

interface Run {
  busy?: boolean;
  findings?: Finding[];
  error?: string;
}

/** Returns the latest run, and a function that starts another. Leaving the section cancels it. */
function useRun(find: (cancelled: AbortSignal) => Promise<Finding[]>): [Run, () => void] {
  const run = useSignal<Run>({});
  const latest = useRef<AbortController>(undefined);
  useLayoutEffect(() => () => latest.current?.abort(), []);
  const start = (): void => {
    if (run.peek().busy) return;
    run.value = { busy: true };
    latest.current = new AbortController();
    find(latest.current.signal).then(
      (findings) => (run.value = { findings }),
      (e: unknown) => (run.value = { error: sentence(errorText(e)) }),
    );
  };
  return [run.value, start];
}

export function Calls() {
  const [node, check] = useRun(async () => (await change<CallCheck>("POST", "/admin/calls/check")).findings);
  const [browser, test] = useRun(async (cancelled) => (await import("./call-test.ts")).testCall(cancelled));
  const on = useRef(false); // stays while the check repeats
  useLayoutEffect(check, []);
  if (node.findings) on.current = node.findings[0]?.problem !== "off";
  return (
    <>
      <Heading title={words.sections.calls} text={words.calls.text} add={{ label: words.calls.checkAgain, run: check }} />
      {node.findings && !on.current ? <HowToEnable /> : <Findings id="calls-check" {...node} />}
      {on.current && <Heading level="h2" title={words.calls.test} text={words.calls.testText} add={{ label: words.calls.startTest, run: test }} />}
      {on.current && <Findings id="calls-test" reveal {...browser} />}
    </>
  );
}

function HowToEnable() {
  return (
    <section class="panel calls-off" data-testid="calls-off">
      <h2>{words.calls.off}</h2>
      <p>{words.calls.install}</p>
      <code dir="ltr"><WithFlags text={configCommand} /></code>
      <p>
        <WithFlags text={words.calls.restart} /> <a href={manual} target="_blank" rel="noreferrer">{words.calls.manual}</a>
      </p>
      <p>{words.calls.meeting}</p>
      <code dir="ltr">{meetingFlag}</code>
    </section>
  );
}

/** With `reveal`, new findings scroll into view. */
function Findings({ id, reveal, busy, findings, error }: Run & { id: string; reveal?: boolean }) {
  const box = useRef<HTMLDivElement>(null);
  useLayoutEffect(() => {
    if (reveal && (busy || findings)) box.current?.scrollIntoView({ block: "nearest" });
  }, [busy, findings]);
  return (
    <div ref={box} class={busy || findings || error ? "admin-list" : ""} data-testid={id} aria-live="polite">
      {busy && <p class="admin-empty">{words.calls.checking}</p>}
      {error && <p class="admin-empty form-error">{error}</p>}
      {findings && <ul>{findings.map((f) => <RowView {...row(f)} key={f.check} />)}</ul>}
    </div>
  );
}

/** A newer node may report checks and problems that this page has no words for. */
function row({ check, status, value, problem, remedy = "" }: Finding): Row {
  const { checks, problems }: Record<"checks" | "problems", Record<string, string>> = words.calls;
  const text = words.calls.statuses[status];
  return {
    key: check,
    sign: <span class={`tile finding-${status}`}><Glyph name={status === "ok" ? "passed" : "problem"} /></span>,
    title: checks[check] ?? check,
    tags: [status === "warning" ? [text] : [text, status === "ok" ? "good" : "bad"]],
    details: [value],
    body: problem && <p data-problem={problem}><WithFlags text={problems[problem] ?? remedy} /></p>,
  };
}

/** Keeps each flag with its dashes, at the end of a line and in right-to-left text. */
function WithFlags({ text }: { text: string }) {
  return <>{text.split(/(--[a-z-]+(?: off)?)/).map((part, i) => (i % 2 ? <code key={i} class="flag" dir="ltr">{part}</code> : part))}</>;
}
