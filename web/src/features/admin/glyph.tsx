// The icons of the administration area. They are not in ui/icon.tsx, which is part of the first script.

const ring = "M12 3.5a8.5 8.5 0 1 1 0 17 8.5 8.5 0 0 1 0-17z";

const paths = {
  overview: "M4 4h7v9H4zM14 4h6v5h-6zM4 16h7v4H4zM14 12h6v8h-6z",
  server: "M3 13h4l3-8 4 14 3-6h4",
  reports: "M6 21V4M6 5h12l-3 4.5 3 4.5H6",
  people: "M12 4a4 4 0 1 1 0 8 4 4 0 0 1 0-8zM5 20c0-3.2 3-5 7-5s7 1.8 7 5",
  newcomers: "M10 4a4 4 0 1 1 0 8 4 4 0 0 1 0-8zM3 20c0-3.2 3-5 7-5s7 1.8 7 5M19 7v6M16 10h6",
  groups: "M9 5a3.5 3.5 0 1 1 0 7 3.5 3.5 0 0 1 0-7zM3 19.5c0-3 2.7-5 6-5s6 2 6 5M16 5.5a3.5 3.5 0 0 1 0 6.5M17.5 14.8c2.1.6 3.5 2.3 3.5 4.7",
  rooms: "M5 9h14M5 15h14M10 4 8 20M16 4l-2 16",
  private: "M6 11h12v9H6zM9 11V8a3 3 0 0 1 6 0v3",
  invitations: "M4 6h16v12H4zM4 7l8 6 8-6",
  bans: `${ring}M6 6l12 12`,
  bots: "M5 9h14v10H5zM12 9V5M9.5 13v1.5M14.5 13v1.5M2.5 13v2M21.5 13v2",
  webhooks: "M13 3 5 13.5h6L10 21l9-11h-6z",
  calls: "M4 5l4-1 2 5-2 1.5a12 12 0 0 0 5.5 5.5l1.5-2 5 2-1 4A15 15 0 0 1 4 5z",
  passed: "M5 12.5l4.5 4.5L19 7.5",
  problem: `${ring}M12 7.5V13M12 16v.5`,
  emoji: `${ring}M8.5 14.5c1.8 2.3 5.2 2.3 7 0M9 9.5v.5M15 9.5v.5`,
  retention: `${ring}M12 7.5V12l3 2`,
  audit: "M6 3.5h12v17H6zM9 8h6M9 12h6M9 16h3",
  permissions: "M3.5 7l2 2L9 5.5M13 7.5h7.5M4 14.5l4.5 4.5M8.5 14.5 4 19M13 17h7.5",
  settings: "M4 7h9M19 7h1M4 17h2M12 17h8M16 4.5a2.5 2.5 0 1 1 0 5 2.5 2.5 0 0 1 0-5zM9 14.5a2.5 2.5 0 1 1 0 5 2.5 2.5 0 0 1 0-5z",
  node: "M4 5h16v6H4zM4 13h16v6H4zM7.5 8h.5M7.5 16h.5",
  key: "M8 11a4 4 0 1 1 0 8 4 4 0 0 1 0-8zM11 12l8-8M16 7l3 3",
  device: "M5 6h14v10H5zM3 19h18",
  shield: "M12 3.5 5 6v6c0 4 3 7 7 8.5 4-1.5 7-4.5 7-8.5V6z",
  more: "M5 11a1 1 0 1 1 0 2 1 1 0 0 1 0-2zM12 11a1 1 0 1 1 0 2 1 1 0 0 1 0-2zM19 11a1 1 0 1 1 0 2 1 1 0 0 1 0-2z",
} as const;

export type GlyphName = keyof typeof paths;

export function Glyph({ name }: { name: GlyphName }) {
  return (
    <svg viewBox="0 0 24 24" class="icon" aria-hidden="true">
      <path d={paths[name]} />
    </svg>
  );
}

/** An icon in the place of a row's avatar. */
export function Tile({ name }: { name: GlyphName }) {
  return (
    <span class="tile">
      <Glyph name={name} />
    </span>
  );
}
