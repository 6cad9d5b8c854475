import type { Status } from "@klatch/client";
import { base } from "../offline/base-path.ts";
import { hueOf, initials } from "../text/initials.ts";
import { FileImage } from "./file-elements.ts";

export interface AvatarProps {
  id: string;
  name: string;
  picture?: string | undefined; // its address, below the server's
}

/** The initials of a name on a colour of the id's own, or a picture over them. */
export function Avatar({ id, name, picture }: AvatarProps) {
  return (
    <span class={`avatar hue-${hueOf(id)}`} aria-hidden="true" data-user={id}>
      {initials(name)}
      {picture && <FileImage src={base + picture} alt="" loading="lazy" />}
    </span>
  );
}

export function Dot({ status, label }: { status: Status | undefined; label?: string | undefined }) {
  return <span class={`dot ${status ?? ""}`} data-status={status} role={label ? "img" : undefined} aria-label={label} />;
}
