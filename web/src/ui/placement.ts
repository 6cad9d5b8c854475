export type Box = Pick<DOMRect, "x" | "y" | "width" | "height">;
type Size = Pick<Box, "width" | "height">;

const gap = 4; // to the anchor
const margin = 8; // to the window's edge

/** Places a popover below its anchor, or above if it fits only there, and extends it towards the middle of the window. */
export function place(anchor: Box, own: Size, view: Size): { x: number; y: number } {
  const within = (at: number, free: number): number => Math.max(margin, Math.min(at, free - margin));
  const below = anchor.y + anchor.height + gap;
  const above = anchor.y - gap - own.height;
  return {
    x: within(anchor.x + anchor.width / 2 < view.width / 2 ? anchor.x : anchor.x + anchor.width - own.width, view.width - own.width),
    y: within(below + own.height + margin > view.height && above >= margin ? above : below, view.height - own.height),
  };
}
