// What was begun to be written, by room.

import { SignalMap } from "@klatch/client/core";

const most = 200; // rooms; beyond it the oldest draft goes

export class Drafts {
  private readonly texts = new Map<string, string>();
  /** Rooms in which there is a draft. */
  readonly rooms = new SignalMap<true>();
  /** What another tab has written since this one did: who shows a draft may take it over. */
  readonly told = new SignalMap<string>();
  /** Is told of what is written here. */
  written: (room: string, text: string) => void = () => undefined;

  get(room: string): string {
    return this.texts.get(room) ?? "";
  }

  set(room: string, text: string): void {
    if (text === this.get(room)) return;
    this.put(room, text);
    this.told.delete(room);
    this.written(room, text);
  }

  /** A draft from elsewhere. */
  tell(room: string, text: string): void {
    this.put(room, text);
    this.told.set(room, text);
  }

  private put(room: string, text: string): void {
    this.texts.delete(room);
    if (text) this.texts.set(room, text);
    if (text.trim()) this.rooms.set(room, true);
    else this.rooms.delete(room);
    if (this.texts.size <= most) return;
    const oldest = this.texts.keys().next().value!;
    this.texts.delete(oldest);
    this.rooms.delete(oldest);
    this.told.delete(oldest);
  }

  clear(): void {
    this.texts.clear();
    this.rooms.clear();
    this.told.clear();
  }
}
