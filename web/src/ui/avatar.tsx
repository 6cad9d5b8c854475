import type { Status } from "@klatch/client";
import { base } from "../offline/base-path.ts";
import { hueOf, initials } from "../text/initials.ts";
import { FileImage } from "./file-elements.ts";

export interface AvatarProps {
  id: string;
  name: string;
  picture?: string | undefined; // its address, below the server's
}

/** Keeps the sign of a broken image off the initials: a guest gets no images of former members. */
const showIfLoaded = (e: Event): void => void ((e.currentTarget as HTMLElement).style.opacity = e.type === "load" ? "" : "0");

/** The initials of a name on a colour of the id's own, or a picture over them. */
export function Avatar({ id, name, picture }: AvatarProps) {
  return (
    <span class={`avatar hue-${hueOf(id)}`} aria-hidden="true" data-user={id}>
      {initials(name)}
      {picture && <FileImage src={base + picture} alt="" loading="lazy" onLoad={showIfLoaded} onError={showIfLoaded} />}
    </span>
  );
}

export function Dot({ status, label }: { status: Status | undefined; label?: string | undefined }) {
  return <span class={`dot ${status ?? ""}`} data-status={status} role={label ? "img" : undefined} aria-label={label} />;
}
