import { signal, type Signal } from "@preact/signals-core";

/** A map with a signal for each key. `get` subscribes to that key alone, even while it is absent; `peek` and `has` do not subscribe. */
export class SignalMap<T> {
  private readonly signals = new Map<string, Signal<T | undefined>>();
  private readonly present = new Set<string>();
  private readonly changes = signal(0);
  private watcher: ((now: T | undefined, before: T | undefined) => void) | undefined;

  /** Sets the one function that is called before each change, for example to maintain an index. */
  watch(watcher: (now: T | undefined, before: T | undefined) => void): void {
    this.watcher = watcher;
  }

  at(key: string): Signal<T | undefined> {
    let s = this.signals.get(key);
    if (!s) {
      s = signal<T | undefined>(undefined);
      this.signals.set(key, s);
    }
    return s;
  }

  get(key: string): T | undefined {
    return this.at(key).value;
  }

  peek(key: string): T | undefined {
    return this.signals.get(key)?.peek();
  }

  has(key: string): boolean {
    return this.present.has(key);
  }

  set(key: string, value: T): void {
    this.watcher?.(value, this.peek(key));
    this.at(key).value = value;
    if (this.present.has(key)) return;
    this.present.add(key);
    this.changes.value++;
  }

  /** Changes a value, if the key is present. */
  update(key: string, change: (t: T) => T): void {
    const old = this.peek(key);
    if (old !== undefined) this.set(key, change(old));
  }

  delete(key: string): void {
    if (!this.present.delete(key)) return;
    this.watcher?.(undefined, this.peek(key));
    this.at(key).value = undefined;
    this.changes.value++;
  }

  clear(): void {
    for (const key of [...this.present]) this.delete(key);
  }

  /** The keys. Reading them subscribes to additions and removals. */
  get keys(): string[] {
    void this.changes.value;
    return [...this.present];
  }

  peekKeys(): string[] {
    return [...this.present];
  }
}
