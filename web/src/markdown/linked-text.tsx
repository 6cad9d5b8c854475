import type { ComponentChildren } from "preact";
import { bareLink } from "./link.ts";
import { linkedMessage } from "./message-link.ts";
import { withAllEmoji } from "./shortcodes.tsx";

/** A link to a message opens in place, as do a call and a path on the widget's host, and any other in a new tab. */
export const linkAttributes = (href: string) => (linkedMessage(href) ? { href: href.slice(href.indexOf("#")) } : /^tel/i.test(href) || (import.meta.env.WIDGET && href.startsWith("/")) ? { href } : { href, target: "_blank", rel: "noopener noreferrer nofollow" });

/** Returns a plain text, such as a topic, with its web addresses as links, and its emoji. */
export function linkedText(text: string): ComponentChildren {
  return text.split(/\b((?:https?:\/\/|www\.)\S+)/).map((part) => {
    const link = bareLink(part, 0);
    return link?.href ? [<a {...linkAttributes(link.href)}>{link.text}</a>, part.slice(link.text.length)] : withAllEmoji(part);
  });
}
