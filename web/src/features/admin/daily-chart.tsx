// The overview's bar charts of the last 90 days.

import type { OverviewDay } from "@klatch/client";
import { useSignal } from "@preact/signals";
import { words } from "../../i18n/admin/words.ts";
import { briefTime } from "../../text/brief-time.ts";
import { format } from "../../text/time.ts";
import { day, duration, number } from "./format.ts";

const step = 4; // of which a bar takes 3
const height = 80;
const utcDate = format({ weekday: "short", day: "numeric", month: "short", timeZone: "UTC" });

/** Both charts show the figures of one chosen day, at first the last one. `at` is when they were counted. */
export function DailyCharts({ days, at }: { days: readonly OverviewDay[]; at: string }) {
  const chosen = useSignal(days.length - 1);
  const shared = { days, chosen: chosen.value, choose: (i: number) => (chosen.value = i) };
  return (
    <>
      <DailyChart {...shared} title={words.usage.posts} values={days.map((d) => d.posts)} />
      <DailyChart {...shared} title={words.usage.people} values={days.map((d) => d.people)} />
      <p class="soft daily-note">{words.usage.meaning} {words.usage.countedAt(briefTime(at))}</p>
    </>
  );
}

interface ChartProps {
  title: string;
  days: readonly OverviewDay[];
  values: readonly number[];
  chosen: number;
  choose: (index: number) => void;
}

/** A pointer chooses a day on the drawing. Keyboards and screen readers use an invisible slider that covers it. */
function DailyChart({ title, days, values, chosen, choose }: ChartProps) {
  const peak = Math.max(...values);
  const last = values.length - 1;
  const bar = (value: number, i: number): string => (value > 0 ? `M${i * step + 0.5} ${height}v-${Math.max(2, (value / peak) * (height - 4)).toFixed(1)}h3V${height}z` : "");
  const date = utcDate().format(new Date(days[chosen]!.date));
  const when = chosen === last ? words.usage.soFar(date) : date;
  const figure = number(values[chosen]!);
  const point = (e: PointerEvent): void => {
    const area = e.currentTarget as HTMLElement;
    const box = area.getBoundingClientRect();
    const distance = getComputedStyle(area).direction === "rtl" ? box.right - e.clientX : e.clientX - box.left;
    choose(Math.max(0, Math.min(last, Math.floor((distance / box.width) * values.length))));
  };
  return (
    <section class="panel wide plot daily" data-testid="daily">
      <h2>{title}</h2>
      <p class="chosen">
        <span class="figure">{figure}</span> <span class="soft">{when}</span>
      </p>
      <div class="bars" onPointerDown={point} onPointerMove={point} onPointerLeave={(e) => e.pointerType === "mouse" && choose(last)}>
        <svg viewBox={`0 0 ${values.length * step} ${height}`} preserveAspectRatio="none" aria-hidden="true">
          <rect x={chosen * step} width={step} height={height} />
          <path d={values.map(bar).join("")} />
        </svg>
        <input type="range" min={0} max={last} value={chosen} aria-label={title} aria-valuetext={`${when}: ${figure}`} onInput={(e) => choose(e.currentTarget.valueAsNumber)} />
      </div>
      <p class="scale">
        <span>{duration(values.length * day)}</span>
        <span>{words.peak(number(peak))}</span>
      </p>
    </section>
  );
}
