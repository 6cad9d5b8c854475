import { words } from "../../i18n/admin/words.ts";
import { duration } from "./format.ts";

const width = 300;
const height = 80;

export type Point = readonly [at: number, value: number];

interface PlotProps {
  title: string;
  /** Oldest first. */
  points: readonly Point[];
  now: number;
  /** How much of the past the plot shows, in milliseconds. */
  span: number;
  format: (value: number) => string;
}

/** A line chart from zero to the peak. Its figures are text, so screen readers skip only the drawing. */
export function Plot({ title, points, now, span, format }: PlotProps) {
  const peak = Math.max(0, ...points.map(([, value]) => value));
  const x = (at: number): string => (width - ((now - at) / span) * width).toFixed(1);
  const line = points.map(([at, value]) => `${x(at)},${(height - 2 - (value / (peak || 1)) * (height - 10)).toFixed(1)}`).join(" ");
  const last = points.at(-1);
  return (
    <section class="panel plot" data-testid="plot">
      <h2>{title}</h2>
      <p class="figure">{last?.[0] === now ? format(last[1]) : "–"}</p>
      <svg viewBox={`0 0 ${width} ${height}`} preserveAspectRatio="none" aria-hidden="true">
        <path class="grid" d={`M0 8H${width}M0 43H${width}M0 78H${width}`} />
        {last && <polygon points={`${x(points[0]![0])},${height - 2} ${line} ${x(last[0])},${height - 2}`} />}
        <polyline points={line} />
      </svg>
      <p class="scale">
        <span>{duration(span / 1000)}</span>
        {last && <span>{words.peak(format(peak))}</span>}
      </p>
    </section>
  );
}
