/** The icons of the first script. lazy-icon.tsx adds the others. */
export const paths = {
  hash: "M5 9h14M5 15h14M10 4 8 20M16 4l-2 16",
  at: "M12 8.5a3.5 3.5 0 1 1 0 7 3.5 3.5 0 0 1 0-7zM15.5 8.5V13a2.5 2.5 0 0 0 5 0v-1a8.5 8.5 0 1 0-4 7.2",
  inbox: "M4 13l2-8h12l2 8v6H4zM4 13h5l1 2h4l1-2h5",
  lock: "M6 11h12v9H6zM9 11V8a3 3 0 0 1 6 0v3",
  plus: "M12 5v14M5 12h14",
  search: "M11 4a7 7 0 1 1 0 14 7 7 0 0 1 0-14zM16 16l4 4",
  filter: "M4 7h16M7 12h10M10 17h4",
  swap: "M4 8h15M15 4l4 4-4 4M20 16H5M9 12l-4 4 4 4",
  gear: "M12 9a3 3 0 1 1 0 6 3 3 0 0 1 0-6zM10 3h4l.5 2.7 1.7 1 2.6-1 2 3.6-2.1 1.7v2l2.1 1.7-2 3.6-2.6-1-1.7 1L14 21h-4l-.5-2.7-1.7-1-2.6 1-2-3.6L5.3 13v-2L3.2 9.3l2-3.6 2.6 1 1.7-1z",
  compass: "M12 3.5a8.5 8.5 0 1 1 0 17 8.5 8.5 0 0 1 0-17zM15.5 8.5l-2 5-5 2 2-5z",
  users: "M9 5a3.5 3.5 0 1 1 0 7 3.5 3.5 0 0 1 0-7zM3 19.5c0-3 2.7-5 6-5s6 2 6 5M16 5.5a3.5 3.5 0 0 1 0 6.5M17.5 14.8c2.1.6 3.5 2.3 3.5 4.7",
  back: "M15 5l-7 7 7 7",
  fold: "M6 9l6 6 6-6",
  dots: "M12 5v1M12 11.5v1M12 18v1",
  send: "M4 12 20 4l-4 16-4-7zM12 13l8-9",
  smile: "M12 3.5a8.5 8.5 0 1 1 0 17 8.5 8.5 0 0 1 0-17zM8.5 14.5c1.8 2.3 5.2 2.3 7 0M9 9.5v.5M15 9.5v.5",
  reply: "M10 6 4 12l6 6M4 12h9c4 0 6.5 2 7 6",
  pencil: "M4 20l1-4L16.5 4.5l3 3L8 19zM14 7l3 3",
  close: "M6 6l12 12M18 6 6 18",
  leave: "M14 4h5v16h-5M4 12h10M8 8l-4 4 4 4",
  down: "M12 5v14M6 13l6 6 6-6",
  clock: "M12 4a8 8 0 1 1 0 16 8 8 0 0 1 0-16zM12 8v4.5l3 2",
  up: "M12 19V5M6 11l6-6 6 6",
  link: "M10 14a4 4 0 0 0 5.7 0l3-3a4 4 0 0 0-5.7-5.7l-1 1M14 10a4 4 0 0 0-5.7 0l-3 3a4 4 0 0 0 5.7 5.7l1-1",
  calendar: "M5 6h14v13H5zM5 10h14M9 4v4M15 4v4",
  sliders: "M4 7h9M19 7h1M4 17h2M12 17h8M16 4.5a2.5 2.5 0 1 1 0 5 2.5 2.5 0 0 1 0-5zM9 14.5a2.5 2.5 0 1 1 0 5 2.5 2.5 0 0 1 0-5z",
  file: "M7 3.5h7l4 4v13H7zM14 3.5v4h4",
  download: "M12 4v11M7 10l5 5 5-5M5 20h14",
  clip: "M8 12.5 14 6.5a2.8 2.8 0 0 1 4 4L10.5 18a4.5 4.5 0 0 1-6.4-6.4L11 5",
  camera: "M4 8h4l1.5-2.5h5L16 8h4v11H4zM12 10a3.3 3.3 0 1 1 0 6.6 3.3 3.3 0 0 1 0-6.6z",
  pin: "M8.5 4h7M10 4v6l-3.5 4.5h11L14 10V4M12 14.5V20",
  flag: "M6 21V4M6 5h12l-3 4 3 4H6",
  muted: "M7 17V11a5 5 0 0 1 8-4M17 12v5H6M10 20h4M4 4l16 16",
} as const;

export type IconName = keyof typeof paths;

/** A label is for icons that say something of their own. */
export function Icon({ name, label }: { name: IconName; label?: string }) {
  return (
    <svg viewBox="0 0 24 24" class={`icon icon-${name}`} role={label ? "img" : undefined} aria-label={label} aria-hidden={!label}>
      <path d={paths[name]} />
    </svg>
  );
}

export interface IconButtonProps<Name = IconName> {
  name: Name;
  label: string;
  onClick: (e: { currentTarget: Element }) => void;
  expanded?: boolean;
  pressed?: boolean;
  controls?: string;
  tabIndex?: number;
}

/** A button that shows an icon only, and says what it does. */
export function IconButton({ name, label, onClick, expanded, pressed, controls, tabIndex }: IconButtonProps) {
  return (
    <button type="button" class="icon-button" tabIndex={tabIndex} title={label} aria-label={label} aria-expanded={expanded} aria-pressed={pressed} aria-controls={controls} onClick={onClick}>
      <Icon name={name} />
    </button>
  );
}

/** A cup that is a speech bubble; the same as src/icon.svg. */
export function Logo() {
  return (
    <svg viewBox="0 0 32 32" class="logo" aria-hidden="true">
      <path class="cup" d="M5 9h18v2h2.5a4.5 4.5 0 0 1 0 9H22.2A7 7 0 0 1 16 24h-3l-5 4.5V23.4A7 7 0 0 1 5 17.5zM23 13.5v4h2.5a2 2 0 0 0 0-4z" />
      <path class="steam" d="M10 3.5v2.5M14 2.5v3.5M18 3.5v2.5" />
    </svg>
  );
}
