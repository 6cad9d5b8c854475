import { signal, type Signal } from "@preact/signals";

/** A list of the whole server, which loads when something first shows it. shared-list-loader.ts keeps it current. */
export class SharedList<T> {
  readonly known: Signal<T>;
  wanted = false;
  load: (() => Promise<unknown> | undefined) | undefined;

  constructor(readonly empty: T) {
    this.known = signal(empty);
  }

  /** The list as far as it is known. Reading it subscribes to it. */
  get value(): T {
    void this.loaded();
    return this.known.value;
  }

  /** Returns the list once it is loaded, or cannot be loaded soon. */
  async loaded(): Promise<T> {
    this.wanted = true;
    await this.load?.();
    return this.known.peek();
  }
}
