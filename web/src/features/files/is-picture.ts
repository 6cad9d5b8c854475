import type { Attachment } from "@klatch/client";

/** The server has looked whether it is one, and gives its size if it could read it. */
export const isPicture = (f: Attachment): boolean => f.type.startsWith("image/") && f.url !== "";
