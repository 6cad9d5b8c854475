import type { Call, CallRestriction } from "@klatch/client";
import { batch, computed, effect, signal, type ReadonlySignal } from "@preact/signals";
import type { Chat } from "../../../state/chat.ts";
import { http } from "../../../state/http.ts";
import type { Peer } from "./peers.ts";

const readEvery = 1500;
const maxReads = 12; // for the same missing users, whose media may never connect

/** What klatch knows of a call: names, and what moderators can do. */
export class Roster {
  readonly details = signal<Call | undefined>(undefined);
  /** Whether a view needs the details of everybody, and not only their names. */
  readonly detailed = signal(false);
  private asked = 0;
  private answered = 0;

  constructor(
    private readonly chat: Chat,
    private readonly room: string,
  ) {}

  readonly readCall = async (): Promise<Call> => {
    const { store } = this.chat;
    const [number, me] = [++this.asked, store.myId];
    const call = await http.request<Call>("GET", `/rooms/${this.room}/call`);
    if (number < this.answered || store.myId !== me) return call;
    this.answered = number;
    batch(() => {
      for (const { user } of [...call.participants, ...(call.removed ?? [])]) if (!store.people.users.has(user.id)) store.people.users.set(user.id, user);
      this.details.value = call;
    });
    return call;
  };

  async restrict(user: string, restriction: CallRestriction["restriction"]): Promise<void> {
    await http.request("PUT", `/rooms/${this.room}/call/restrictions/${user}`, { restriction });
    await this.readCall();
  }

  /** Loads all missing users with one request, and repeats it: klatch learns of a participant later than the page. */
  followPeers(peers: ReadonlySignal<readonly Peer[]>): () => void {
    const isKnown = (id: string): unknown => (this.detailed.value ? this.details.value?.participants.some((p) => p.user.id === id) : this.chat.store.people.users.get(id));
    const missing = computed(() => peers.value.flatMap((p) => (isKnown(p.id) ? [] : p.id)).join());
    let reads = 0;
    const stop = effect(() => void (reads = missing.value ? maxReads : 0));
    const timer = setInterval(() => void (reads-- > 0 && this.readCall().catch(() => undefined)), readEvery);
    return () => {
      stop();
      clearInterval(timer);
    };
  }
}
