// Resumable uploads (tus.io). The client loads this module, and with it the library, at the first upload.

import { uploadSource } from "#platform";
import { Upload, type DetailedError } from "tus-js-client";
import { FileTooLargeError, OfflineError } from "../protocol/errors.ts";
import type { Attachment } from "../protocol/types.ts";
import { problem, type Http } from "./http.ts";

export interface UploadOptions {
  /** Default: the name of a File. */
  name?: string;
  /** Text for people who cannot see the file. */
  description?: string;
  onProgress?: (sent: number, total: number) => void;
  /** Cancels the upload, and removes what the server has of it. */
  signal?: AbortSignal;
}

const retryDelays = [0, 1000, 3000, ...new Array<number>(700).fill(5000)]; // an hour without progress
const retried = [0, 409, 423, 429, 502, 504]; // 0: no response

/** The URLs of failed uploads. Another attempt with the same file continues there. */
const unfinished = new WeakMap<Blob, string>();

/** `closed` ends the upload without another request, because the next token may be another user's. */
export async function upload(http: Http, file: Blob, options: UploadOptions, closed: AbortSignal): Promise<Attachment> {
  const { name = (file as File).name ?? "file", description = "", onProgress = null, signal } = options;
  const { tokens } = http;
  const source = (await uploadSource(file)) as Blob;
  signal?.throwIfAborted();
  closed.throwIfAborted();
  let token = "";
  let refusals = 0; // of tokens, since the last accepted request
  let abort = (): void => undefined;
  const done = new Promise<string>((resolve, reject) => {
    const transfer: Upload = new Upload(source, {
      endpoint: `${http.url}api/v1/uploads`,
      uploadUrl: unfinished.get(file) ?? null,
      retryDelays,
      storeFingerprintForResuming: false,
      metadata: { filename: name, filetype: file.type },
      onProgress,
      onBeforeRequest: async (request) => {
        if (tokens) request.setHeader("Authorization", `Bearer ${(token = await tokens.get())}`);
      },
      onAfterResponse: (_, response) => {
        if (response.getStatus() === 401) tokens?.invalidate(token);
        else refusals = 0;
      },
      onShouldRetry: (e) => {
        const status = e.originalResponse?.getStatus() ?? 0;
        return retried.includes(status) || (status === 401 && tokens?.renewable === true && refusals++ === 0);
      },
      onSuccess: () => resolve(transfer.url!),
      onError: (e) => {
        if (transfer.url) unfinished.set(file, transfer.url);
        reject(convert(e as DetailedError, file.size));
      },
    });
    abort = () => {
      void transfer.abort(!closed.aborted).catch(() => undefined); // otherwise the server removes it after a day
      reject(closed.reason ?? signal?.reason);
    };
    unfinished.delete(file);
    transfer.start();
  });
  for (const s of [signal, closed]) s?.addEventListener("abort", abort);
  const url = await done.finally(() => [signal, closed].forEach((s) => s?.removeEventListener("abort", abort)));
  return { id: url.replace(/.*\//, ""), name, type: file.type, size: file.size, url: "", description };
}

function convert(e: DetailedError, size: number): Error {
  const response = e.originalResponse;
  if (!response) return new OfflineError(e);
  const maxBytes = Number(response.getHeader("Tus-Max-Size"));
  if (maxBytes && size > maxBytes) return new FileTooLargeError(maxBytes);
  return problem(response.getStatus(), response.getBody(), response.getHeader("Retry-After"));
}
