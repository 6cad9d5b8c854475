const microphone = "M9 6a3 3 0 0 1 6 0v5a3 3 0 0 1-6 0zM5.5 11a6.5 6.5 0 0 0 13 0M12 17.5V21";
const camera = "M5 6.5h8.5a2 2 0 0 1 2 2v7a2 2 0 0 1-2 2H5a2 2 0 0 1-2-2v-7a2 2 0 0 1 2-2zM15.5 10.5 21 7.5v9l-5.5-3";
const slash = "M3.5 3.5l17 17";

const paths = {
  microphone,
  microphoneOff: microphone + slash,
  camera,
  cameraOff: camera + slash,
  screen: "M3 5h18v12H3zM8 20.5h8M12 14V8.5M9.5 10.5 12 8l2.5 2.5",
  headphones: "M4 14v-2a8 8 0 0 1 16 0v2M4 14h3.5v6H6a2 2 0 0 1-2-2zM20 14h-3.5v6H18a2 2 0 0 0 2-2z",
  hangUp: "M2.5 12c5-5 14-5 19 0l-1.5 3.5-4-1.5v-2.3c-2.5-.9-5.5-.9-8 0V14l-4 1.5z",
  speaking: "M5 10v4M9.7 5v14M14.3 8v8M19 10.5v3",
  expand: "M14 4h6v6M20 4l-6 6M10 20H4v-6M4 20l6-6",
  collapse: "M20 10h-6V4M14 10l6-6M4 14h6v6M10 14l-6 6",
  fullscreen: "M4 9V4h5M15 4h5v5M20 15v5h-5M9 20H4v-5",
};

/** An icon that only calls use. */
export function CallIcon({ name, label }: { name: keyof typeof paths; label?: string }) {
  return (
    <svg viewBox="0 0 24 24" class="icon" role={label ? "img" : undefined} aria-label={label} aria-hidden={!label}>
      <path d={paths[name]} />
    </svg>
  );
}
