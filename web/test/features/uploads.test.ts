// @vitest-environment happy-dom
import { ServerError, type Attachment, type UploadedAttachment } from "@klatch/client";
import { BaseClient } from "@klatch/client/core";
import { expect, test, vi } from "vitest";
import { Uploads } from "../../src/features/files/uploads.tsx";

const toast = vi.hoisted(() => vi.fn());
vi.mock("../../src/ui/toast.tsx", () => ({ toast }));

/** A message that waits for its file, with no composer that shows it. */
function waiting() {
  toast.mockClear();
  const client = new BaseClient({ url: "http://x", autoConnect: false });
  const requests: { resolve: (a: Attachment) => void; reject: (e: Error) => void }[] = [];
  client.upload = () => new Promise((resolve, reject) => requests.push({ resolve, reject }));
  const uploads = new Uploads(client);
  const post = (uploads.post = vi.fn());
  uploads.add([new File(["soup"], "menu.txt")], () => undefined);
  uploads.submit({ text: "the menu", to: "", inRoom: false });
  expect(post).not.toHaveBeenCalled();
  const item = uploads.items.peek()[0]!;
  const fail = async (): Promise<void> => {
    requests[0]!.reject(new ServerError("too_large", "the disk is full"));
    await expect.poll(() => item.state.peek()).toBe("failed");
  };
  const retry = async (): Promise<void> => {
    uploads.retry(item);
    requests[1]!.resolve({ id: "F" } as Attachment);
    await expect.poll(() => item.state.peek()).toBe("done");
  };
  return { client, uploads, item, post, fail, retry, requests };
}

test("an upload that fails in another room is reported, and its message is sent after a retry", async () => {
  const { post, fail, retry } = waiting();
  await fail();
  expect(toast.mock.calls).toEqual([[expect.stringContaining("The disk is full")]]);
  expect(post).not.toHaveBeenCalled();
  await retry();
  expect(post).toHaveBeenCalledTimes(1);
});

test("a waiting message is not sent by itself after a sign-out", async () => {
  const { client, post, fail, retry } = waiting();
  client.close();
  await fail();
  await retry();
  expect([post.mock.calls, toast.mock.calls]).toEqual([[], []]);
});

test("removing a file that has failed posts nothing", async () => {
  const { uploads, item, post, fail } = waiting();
  await fail();
  uploads.remove(item);
  expect(post).not.toHaveBeenCalled();
  expect(uploads.waiting.peek()).toBeNull();
});

test("a waiting message is held back, with a notice, when its file may have a location", async () => {
  const { uploads, item, post, requests } = waiting();
  requests[0]!.resolve({ id: "F", metadata_kept: true } as UploadedAttachment);
  await expect.poll(() => item.state.peek()).toBe("done");
  expect(toast.mock.calls).toEqual([[expect.stringContaining("may still contain the location")]]);
  const message = { text: "the menu", to: "", inRoom: false };
  uploads.submit(message);
  expect(post).not.toHaveBeenCalled();
  item.located.value = false;
  uploads.submit(message);
  expect(post).toHaveBeenCalledTimes(1);
});
