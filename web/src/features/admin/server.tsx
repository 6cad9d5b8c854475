import type { NodeStats } from "@klatch/client";
import { signal, useSignal } from "@preact/signals";
import { useEffect } from "preact/hooks";
import { words } from "../../i18n/admin/words.ts";
import { words as common } from "../../i18n/lazy-words.ts";
import { errorText, sentence } from "../../state/error-text.ts";
import { fileSize } from "../../text/filesize.ts";
import { pastTime } from "../../text/brief-time.ts";
import { get } from "./actions.tsx";
import { ago, duration, milliseconds, number } from "./format.ts";
import { Heading } from "./list.tsx";
import { Plot, type Point } from "./plot.tsx";
import { poll } from "./poll.ts";
import { Problems } from "./problems.tsx";

const interval = 2000;
const longestSpan = 120_000;

type Sample = NodeStats & { at: number };

/** The recent responses, of all nodes: behind a load balancer each may come from another. */
const samples = signal<readonly Sample[]>([]);

export function Server() {
  const error = useSignal("");
  const chosen = useSignal("");
  useEffect(() => {
    const sample = async (): Promise<void> => {
      const s = { ...(await get<NodeStats>("/admin/stats")), at: Date.now() };
      samples.value = [...samples.peek().filter(({ at }) => s.at - at <= longestSpan), s];
      error.value = "";
    };
    return poll(interval, () => sample().catch((e: unknown) => void (error.value = sentence(errorText(e)))));
  }, []);
  const nodes = [...new Set(samples.value.map((s) => s.node))].sort();
  const node = nodes.includes(chosen.value) ? chosen.value : nodes[0];
  const series = samples.value.filter((s) => s.node === node);
  return (
    <>
      <Heading title={words.sections.server} />
      <p class="form-error" role="alert">{error.value}</p>
      <Problems full />
      {nodes.length > 1 && (
        <div class="admin-tools">
          <select aria-label={words.node} value={node} onChange={(e) => (chosen.value = e.currentTarget.value)}>
            {nodes.map((n) => <option key={n}>{n}</option>)}
          </select>
        </div>
      )}
      {series.length > 0 ? <Panels series={series} /> : !error.value && <p class="soft">{common.loading}</p>}
    </>
  );
}

/** Returns a total's increase per second. A restart resets the totals, and leaves no point. */
function rates(series: readonly Sample[], total: "posts_total" | "deliveries_total"): Point[] {
  return series.flatMap((s, i) => {
    const before = series[i - 1];
    return before && s.at > before.at && s[total] >= before[total] ? [[s.at, ((s[total] - before[total]) * 1000) / (s.at - before.at)] as const] : [];
  });
}

function latencies(series: readonly Sample[], of: "recent_commit_seconds" | "recent_delivery_seconds"): Point[] {
  return series.flatMap((s) => (s[of] ? [[s.at, s[of].p99 * 1000] as const] : []));
}

function Panels({ series }: { series: readonly Sample[] }) {
  const s = series.at(-1)!;
  const { disk_bytes: used, free_bytes: free, refusing } = s.store;
  // The time axis grows in steps, so that the first samples do not crowd at its end.
  const time = { now: s.at, span: [10_000, 30_000, 60_000].find((span) => s.at - series[0]!.at <= span) ?? longestSpan };
  return (
    <div class="panels">
      <Plot title={words.connections} {...time} format={number} points={series.map((s) => [s.at, s.connections])} />
      <Plot title={words.postRate} {...time} format={number} points={rates(series, "posts_total")} />
      <Plot title={words.deliveryRate} {...time} format={number} points={rates(series, "deliveries_total")} />
      <Plot title={words.commitLatency} {...time} format={milliseconds} points={latencies(series, "recent_commit_seconds")} />
      <Plot title={words.deliveryLatency} {...time} format={milliseconds} points={latencies(series, "recent_delivery_seconds")} />
      <section class="panel">
        <h2>{words.disk}</h2>
        <p class="figure">{fileSize(used)}</p>
        {free > 0 && <progress aria-label={words.disk} value={used} max={used + free} />}
        {free > 0 && <p class="soft">{words.free(fileSize(free))}</p>}
        {refusing && <p class="form-error">{words.refusing}</p>}
      </section>
      <section class="panel wide">
        <h2>{words.lastBackup}</h2>
        {s.backup ? <ContinuousBackup {...s.backup} /> : <LastBackup last={s.last_backup} />}
      </section>
      <section class="panel wide">
        <h2>{words.nodes}</h2>
        <ul class="nodes">
          <Node name={s.node} up details={`${s.version} · ${words.uptime(duration(s.uptime_s))}`} />
          {s.cluster.map((p) => <Node key={p.node} name={p.node} up={p.state === "alive"} details={p.behind > 0 ? words.behind(number(p.behind)) : ""} />)}
        </ul>
      </section>
    </div>
  );
}

function LastBackup({ last }: { last: NodeStats["last_backup"] }) {
  return (
    <>
      <p class="figure">{last ? pastTime(last.at) : words.never}</p>
      <p class="soft">{last ? `${words.node}: ${last.node}` : words.noBackup}</p>
    </>
  );
}

function ContinuousBackup({ current, verified, problem, missing_files: unreadable = 0, pending_files: pending = 0 }: NonNullable<NodeStats["backup"]>) {
  const missing = unreadable + pending;
  return (
    <>
      {current && <p class="figure">{ago(current)}</p>}
      <p class="soft">{current && verified ? words.backupVerified(ago(verified)) : words.backupPending}</p>
      {problem && <p class="form-error">{words.backupFailing} <bdi>{problem}</bdi></p>}
      {!!missing && <p class={unreadable ? "form-error" : "soft"}>{words.backupLacks(number(missing))}</p>}
    </>
  );
}

function Node({ name, up, details }: { name: string; up: boolean; details: string }) {
  return (
    <li>
      <strong><bdi>{name}</bdi></strong>
      <span class={up ? "tag good" : "tag bad"}>{up ? words.up : words.down}</span>
      <p class="soft">{details}</p>
    </li>
  );
}
