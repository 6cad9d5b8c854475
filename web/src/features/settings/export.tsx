// Downloads one person's data. The page fetches the archive itself, because a browser does not say why a link has failed.

import { OfflineError, ServerError, type Problem } from "@klatch/client";
import { signal, useSignal } from "@preact/signals";
import { words } from "../../i18n/dialog-words.ts";
import { base } from "../../offline/base-path.ts";
import { errorText, sentence } from "../../state/error-text.ts";
import { saveFile } from "../../ui/save-file.ts";
import { Section } from "../../ui/section.tsx";
import { durationText } from "../moderation/duration.ts";

const offline = (e: unknown): Promise<never> => Promise.reject(new OfflineError(e));

/** Saves the archive at a path of the API, under the name of its owner. */
export async function downloadExport(path: string, username: string): Promise<void> {
  await saveArchive(await requestArchive(path), `${username}-data.zip`);
}

/** Resolves once the server has begun to send the archive at a path of the API. */
export async function requestArchive(path: string): Promise<Response> {
  const response = await fetch(`${base}api/v1${path}`).catch(offline);
  if (!response.ok) throw await refusal(response);
  return response;
}

/** Saves an archive, but only a whole one. */
export async function saveArchive(response: Response, name: string): Promise<void> {
  saveFile(await response.blob().catch(offline), name);
}

async function refusal(response: Response): Promise<Error> {
  const minutes = Math.ceil(Number(response.headers.get("Retry-After")) / 60);
  if (minutes > 0) return new Error(words.exportLater(durationText(minutes * 60)));
  if (response.status === 409) return new Error(words.exportRunning);
  const problem = (await response.json().catch(() => ({}))) as Partial<Problem>; // a proxy sends HTML
  return new ServerError(problem.code ?? "internal", problem.detail ?? "", 0, problem.errors);
}

/** The download continues when the dialog closes. */
const running = signal(false);

export function OwnData({ username, report }: { username: string; report: (message: string) => void }) {
  const error = useSignal("");
  const download = ({ currentTarget: button }: Event): void => {
    if (running.peek()) return;
    running.value = true;
    error.value = "";
    const failed = (e: unknown): unknown => ((button as Element).isConnected ? (error.value = sentence(errorText(e))) : report(errorText(e)));
    void downloadExport("/me/export", username).catch(failed).finally(() => (running.value = false));
  };
  return (
    <Section title={words.yourData}>
      <p class="soft" role="status">
        {running.value ? words.exportPreparing : words.yourDataText}
      </p>
      <button type="button" aria-disabled={running.value} onClick={download}>
        {words.downloadMyData}
      </button>
      <p class="form-error" role="alert">
        {error.value}
      </p>
    </Section>
  );
}
