// All icons, for the parts that load on demand.

import type { FunctionComponent } from "preact";
import { Icon as FirstIcon, IconButton as FirstIconButton, paths, type IconButtonProps } from "./icon.tsx";

const more = {
  copy: "M9 9h11v11H9zM15 9V4H4v11h5",
  megaphone: "M4 10v4h4l10 5V5L8 10zM8 14l1.5 6M21 10.5v3",
  phone: "M5 4h3.5L10 8.5 8 10a11 11 0 0 0 6 6l1.5-2 4.5 1.5V19a1.5 1.5 0 0 1-1.5 1.5 15.5 15.5 0 0 1-15-15A1.5 1.5 0 0 1 5 4z",
  meeting: "M3 7h12v10H3zM15 11l6-3.5v9L15 13",
  bookmark: "M7 4h10v16l-5-4-5 4z",
  forward: "M9 5l7 7-7 7",
  more: "M5 11a1 1 0 1 1 0 2 1 1 0 0 1 0-2zM12 11a1 1 0 1 1 0 2 1 1 0 0 1 0-2zM19 11a1 1 0 1 1 0 2 1 1 0 0 1 0-2z",
  share: "M14 6l6 6-6 6M20 12h-9c-4 0-6.5 2-7 6",
  microphone: "M9 6a3 3 0 0 1 6 0v5a3 3 0 0 1-6 0zM5.5 11a6.5 6.5 0 0 0 13 0M12 17.5V21",
  poll: "M6 20v-8M12 20V4M18 20V9",
  format: "M2.5 18l5-12 5 12M4.2 14h6.6M21 12v6M18 12a3 3 0 1 1 0 6 3 3 0 0 1 0-6z",
  bold: "M7 12h7a3.5 3.5 0 0 1 0 7H7V5h6a3.5 3.5 0 0 1 0 7",
  italic: "M10 5h8M6 19h8M14 5l-4 14",
  spoiler: "M3 10c4 6 14 6 18 0M12 14.5V18M6.5 13.2l-2 3M17.5 13.2l2 3",
  eye: "M2.5 12c4-8 15-8 19 0-4 8-15 8-19 0zM12 9.5a2.5 2.5 0 1 1 0 5 2.5 2.5 0 0 1 0-5z",
  play: "M9 6l9.5 6L9 18z",
  pause: "M7.5 6h2v12h-2zM14.5 6h2v12h-2z",
  strike: "M4 12h16M16.5 7C15 4 7.5 4 7.5 8.5M7.5 17c1.5 3 9 3 9-1.5",
  code: "M8 7l-5 5 5 5M16 7l5 5-5 5",
  quote: "M5 5v14M10 7h10M10 12h10M10 17h6",
  bullets: "M4 6h1M4 12h1M4 18h1M9 6h11M9 12h11M9 18h11",
  numbers: "M4 5l1.5-1v6M3.5 15c1-2 4-1 3 1l-3 4H7M11 6h9M11 12h9M11 18h9",
  minus: "M5 12h14",
  ban: "M12 4a8 8 0 1 1 0 16 8 8 0 0 1 0-16zM6.5 6.5l11 11",
  thread: "M4 5h16v11H10l-4 4v-4H4zM8 9h8M8 12h5",
  trash: "M5 7h14M10 7V4.5h4V7M7 7l1 13h8l1-13M10.5 11v5.5M13.5 11v5.5",
  unread: "M4 7h9M4 7v11h16v-7M4 8l8 6 3-2M18.5 4a2.5 2.5 0 1 1 0 5 2.5 2.5 0 0 1 0-5z",
  read: "M3 13l4 4 9-10M12 16l1 1 9-10",
  check: "M5 13l4.5 4.5L19 7",
  star: "M12 4l2.5 5.2 5.5.8-4 4 1 5.7-5-2.7-5 2.7 1-5.7-4-4 5.5-.8z",
  folder: "M4 6h6l2 2.5h8V19H4z",
  shield: "M12 3.5 5 6v6c0 4 3 7 7 8.5 4-1.5 7-4.5 7-8.5V6z",
  globe: "M12 4a8 8 0 1 1 0 16 8 8 0 0 1 0-16zM4 12h16M12 4c-4.5 4-4.5 12 0 16 4.5-4 4.5-12 0-16",
  unpin: "M8.5 4h7M14 4v6l3.5 4.5M10 10l-3.5 4.5h8M12 14.5V20M4 4l16 16",
} as const;

Object.assign(paths, more);

export type IconName = keyof typeof paths | keyof typeof more;

export const Icon = FirstIcon as FunctionComponent<{ name: IconName; label?: string }>;
export const IconButton = FirstIconButton as FunctionComponent<IconButtonProps<IconName>>;
