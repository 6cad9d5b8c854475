// A poll is a message with a question and a list. internal/features/polls/ballot.go reads it alike.

import type { Message } from "@klatch/client";

export const maxOptions = 10;

export interface Ballot {
  question: string;
  options: string[];
  multiple: boolean;
}

export function ballotOf(m: Pick<Message, "body" | "data">): Ballot | undefined {
  if (import.meta.env.WIDGET) return undefined; // it stays a list
  const kind = (m.data as { klatch?: { poll?: unknown } | null } | null | undefined)?.klatch?.poll;
  if (kind !== "single" && kind !== "multiple") return undefined;
  const [question, ...options] = m.body.split("\n- ");
  return options.length > 1 && options.length <= maxOptions ? { question: question!, options, multiple: kind === "multiple" } : undefined;
}
