// Asks before a moderator trusts or bans newcomers. Neither can be undone.

import type { Newcomer, NewcomerPurgeResult, TrustResult } from "@klatch/client";
import { words } from "../../i18n/admin/words.ts";
import { Form, type Field, type Values } from "../../ui/form.tsx";
import { closeDialog } from "../../ui/dialog.tsx";
import { toast } from "../../ui/toast.tsx";
import { change, show } from "./actions.tsx";
import { number } from "./format.ts";
import { byFirstPost, mostPerRequest } from "./newcomer-review.ts";

const mostNamed = 3;

/** Returns a first post as plain text, or says why there is none. */
export function firstPostText({ first_post: post }: Newcomer): string {
  if (!post) return words.newcomers.noPost;
  if (post.deleted) return words.newcomers.deletedPost;
  return post.body || words.newcomers.onlyFiles;
}

/** Sends one request for each batch of accounts. Both operations may be repeated after a failure. */
async function decide<T>(path: string, chosen: readonly Newcomer[], input: object = {}): Promise<T[]> {
  const results: T[] = [];
  for (let i = 0; i < chosen.length; i += mostPerRequest) {
    const users = chosen.slice(i, i + mostPerRequest).map((n) => n.user.id);
    results.push(await change<T>("POST", path, { ...input, users }));
  }
  return results;
}

const sum = (numbers: number[]): string => number(numbers.reduce((a, b) => a + b, 0));

export interface Decision {
  chosen: readonly Newcomer[];
  /** Returns those of `chosen` that are still newcomers. */
  current: () => Promise<Newcomer[]>;
  /** Runs after the dialog has closed with success. */
  done: () => void;
}

export function askTrust({ chosen, done }: Decision): void {
  const trust = async (): Promise<void> => {
    const results = await decide<TrustResult>("/admin/newcomers/trust", chosen);
    closeDialog();
    toast(words.newcomers.trusted(sum(results.map((r) => r.trusted))));
    done();
  };
  show(words.newcomers.trustAsk(number(chosen.length)), [<p>{words.newcomers.trustText}</p>, <Summary chosen={chosen} />, <Form fields={[]} submit={words.newcomers.trust} then={trust} />]);
}

export function askPurge({ chosen, current, done }: Decision): void {
  const text = words.newcomers;
  const fields: Field[] = [
    { name: "ban_networks", label: text.banNetworks, hint: text.banNetworksHint, type: "checkbox" },
    { name: "reason", label: words.reason, hint: words.reasonHint, maxLength: 200 },
  ];
  const purge = async (v: Values): Promise<void> => {
    const banNetworks = v["ban_networks"] === "true";
    // The server bans nobody if another moderator has just trusted one of them.
    const results = await decide<NewcomerPurgeResult>("/admin/newcomers/purge", await current(), { reason: v["reason"]!.trim(), ban_networks: banNetworks });
    const outcome = [text.banned(sum(results.map((r) => r.banned))), results.every((r) => r.finished) ? text.deleted(sum(results.map((r) => r.deleted))) : text.deleting];
    if (banNetworks) outcome.push(text.bannedNetworks(sum(results.map((r) => r.networks))));
    closeDialog();
    toast(outcome.join(" "));
    done();
  };
  show(text.purgeAsk(number(chosen.length)), [
    <p>{text.purgeText}</p>,
    <Summary chosen={chosen} />,
    <div class="newcomers-purge">
      <Form fields={fields} submit={text.purge} then={purge} />
    </div>,
  ]);
}

function Summary({ chosen }: { chosen: readonly Newcomer[] }) {
  return (
    <ul class="newcomers-summary" tabIndex={0} aria-label={words.newcomers.firstPosts} data-testid="summary">
      {byFirstPost(chosen, firstPostText).map(([text, authors]) => (
        <li key={text}>
          <strong><bdi>{authors.length > mostNamed ? words.newcomers.accounts(number(authors.length)) : authors.map((n) => `@${n.user.username}`).join(" ")}</bdi></strong>
          <span dir="auto">{text}</span>
        </li>
      ))}
    </ul>
  );
}
