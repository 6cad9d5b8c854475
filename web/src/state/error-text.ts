import { OfflineError, ServerError } from "@klatch/client";
import type { Words } from "../i18n/catalogue.ts";
import { locale, words } from "../i18n/words.ts";

/** What an error says to people. */
export function errorText(e: unknown): string {
  if (e instanceof OfflineError || /^TypeError.* module/.test(String(e))) return words.unreachable; // or a chunk did not load
  if (e instanceof ServerError) {
    const known: Readonly<Record<string, string>> = { ...words.refused, ...words.errors, ...(words as Partial<Words>).uploadErrors }; // those load with whatever uploads
    if (e.fields[0]?.code === "factor_missing") return (words as Partial<Words>).factors?.missing ?? e.message;
    return known[e.code] ?? translated(e.message) ?? known[e.fields[0]?.code ?? ""] ?? reasonText(e.message);
  }
  return e instanceof Error ? e.message : String(e);
}

const amount = /\d[\d.hms]*(?: [KMGT]iB)?/g; // a number, a duration or a size
const amountOrWait = new RegExp(`(?:\\d+|\\ba) (?:second|minute|hour)s?|${amount.source}`, "g");

/** Looks up a sentence of the server, or else both of its clauses: see i18n/reasons.ts and clauses.ts. */
function translated(reason: string): string | undefined {
  const clauses = reason.split(": ").map((clause) => lookUp(clause, amountOrWait));
  return lookUp(reason, amount) ?? (clauses.every(Boolean) ? clauses.join(" ") : undefined);
}

function lookUp(text: string, variable: RegExp): string | undefined {
  const [key, amounts] = [text.replace(variable, "#"), text.match(variable)];
  return Object.hasOwn(words.reasons, key) ? words.reasons[key]!.replace(/#/g, () => localAmount(amounts?.shift() ?? "")) : undefined;
}

/** Translates a wait such as "a second" or "24 hours". */
function localAmount(text: string): string {
  const unit = /second|minute|hour/.exec(text)?.[0];
  return unit ? (parseInt(text) || 1).toLocaleString(locale, { style: "unit", unit, unitDisplay: "long" }) : text;
}

/** Returns the server's reason for a failure in the user's language. An unknown one, as from a moderation hook, keeps its own. */
export const reasonText = (reason: string): string => translated(reason) ?? (import.meta.env.WIDGET ? inAppTerms(reason) : reason);

/** Rewords an error of the server for the widget, whose users know no rooms. */
const inAppTerms = (text: string): string => text.replace(/\broom(?=s?\b)/g, "conversation");

/** The server's words for people start small and end without a stop. */
export function sentence(s: string): string {
  const t = s.charAt(0).toUpperCase() + s.slice(1);
  return /[.!?…]$/.test(t) ? t : `${t}.`;
}
