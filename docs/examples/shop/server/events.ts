// What the shop does with klatch's webhook events. It prints the emails that a real shop would send.

import type { createApi, Message } from "@klatch/client";

export type Event = { data: { room: { id: string; title: string }; message: Message } } & (
  | { type: "notification.due"; data: { recipients: { sub: string }[] } }
  | { type: "report.created" }
  | { type: "webhook.test" }
);

export async function handle(klatch: ReturnType<typeof createApi>, event: Event): Promise<void> {
  if (event.type === "notification.due") {
    const { room, message, recipients } = event.data;
    for (const { sub } of recipients) console.log(`Email to ${sub} about ${room.title}: ${JSON.stringify(message.body)}`);
  } else if (event.type === "report.created") {
    // A report opens a dispute. The room is closed first, so that nobody can change the evidence.
    const { id, title } = event.data.room;
    await klatch.request("PATCH", `/admin/rooms/${id}`, { archived: true });
    const { items } = await klatch.request<{ items: Message[] }>("GET", `/rooms/${id}/messages?limit=200`);
    const transcript = items.flatMap((m) => [m.body, ...(m.attachments ?? []).map((file) => file.name)]).filter(Boolean);
    console.log(`Email to support about ${title}: ${JSON.stringify(transcript)}`);
  }
}
