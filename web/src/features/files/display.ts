// Decides how the page shows a file: by its type first, then by what the browser made of its content.

import type { Attachment } from "@klatch/client";
import { signal } from "@preact/signals";

export type Display = "image" | "video" | "audio" | "file";

/** The URLs whose content is not what their type promised. */
const corrections = signal<Readonly<Record<string, Display>>>({});

export const correct = (url: string, display: Display): void => void (corrections.value = { ...corrections.peek(), [url]: display });

/** The formats that all browsers decode. SVG is left out on purpose: it is a document, and only a download. */
export const isWebImage = (type: string): boolean => /^image\/(jpeg|a?png|gif|webp|avif|bmp|x-icon)$/.test(type);

/** The URLs of a file that an img element can show, the smallest first. */
export const imagesOf = (f: Attachment): string[] => [f.preview, isWebImage(f.type) && f.url].filter((url): url is string => !!url && !corrections.value[url]);

export function displayOf(f: Attachment): Display {
  // Earlier releases stored voice memos as video/mp4, video/webm or application/ogg.
  const kind = /^(video\/|application\/ogg)/.test(f.type) && /\.(m4a|mka|oga|ogg|opus|weba)$/i.test(f.name) && f.type !== "video/ogg" ? "audio" : f.type.split("/")[0];
  if (kind !== "video" && kind !== "audio") return imagesOf(f).length > 0 ? "image" : "file";
  // canPlayType denies some containers that browsers do play, such as QuickTime in Chromium.
  const plays = /mp4|m4|webm|ogg|quicktime|matroska|wav|flac/.test(f.type) || new Audio().canPlayType(f.type);
  return f.url && plays ? (corrections.value[f.url] ?? kind) : "file";
}

/** The size of an image in the timeline, in CSS pixels. A very long one is cropped, because all of it would be a thin strip. */
export function boxOf({ width = 400, height = 300 }: Attachment): { width: number; height: number; cropped: boolean } {
  const scale = Math.min(1, height > 3 * width ? 320 / width : width > 5 * height ? 160 / height : Math.min(400 / width, 320 / height));
  const [w, h] = [width * scale, height * scale];
  return { width: Math.min(w, 400), height: Math.min(h, 320), cropped: w > 401 || h > 321 };
}
