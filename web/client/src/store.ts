import { computed, effect, untracked } from "@preact/signals-core";

/** A value that changes. In React: `useSyncExternalStore(store.subscribe, store.getSnapshot, store.getSnapshot)`. Both work unbound. */
export interface Store<T> {
  /** Returns the present value. It is the same object until the value changes, and must not be modified. */
  readonly getSnapshot: () => T;
  /** Calls the listener after each change, until the returned function is called. A store loads its data while it has a listener. */
  readonly subscribe: (listener: (value: T) => void) => () => void;
}

/** The `subscribe` functions of the stores that have listeners. */
export const inUse = new WeakSet<object>();

/** Makes a store of a function that reads signals. `activate` runs at the first listener, and its result after the last. */
export function createStore<T>(read: () => T, activate?: () => () => void): Store<T> {
  let previous: T;
  const value = computed(() => {
    const next = read();
    return shallowEqual(previous, next) ? previous : (previous = next);
  });
  let listeners = 0;
  let deactivate: (() => void) | undefined;
  return {
    getSnapshot: () => value.peek(),
    subscribe: function subscribe(listener) {
      let started = false;
      const stop = effect(() => {
        const now = value.value;
        if (started) untracked(() => isolate(() => listener(now)));
        started = true;
      });
      inUse.add(subscribe);
      if (listeners++ === 0) deactivate = untracked(() => activate?.());
      let stopped = false;
      return () => {
        if (stopped) return;
        stopped = true;
        stop();
        if (--listeners > 0) return;
        inUse.delete(subscribe);
        deactivate?.();
      };
    },
  };
}

/** Calls a listener of the app. Its exception is thrown later, so that it cannot corrupt the client. */
export function isolate(listener: () => void): void {
  try {
    listener();
  } catch (e) {
    queueMicrotask(() => {
      throw e;
    });
  }
}

/** Compares two arrays or objects by the identity of their elements. */
export function shallowEqual(a: unknown, b: unknown): boolean {
  if (a === b) return true;
  if (!a || !b || typeof a !== "object" || typeof b !== "object") return false;
  const entries = Object.entries(a);
  return entries.length === Object.keys(b).length && entries.every(([key, value]) => key in b && value === b[key as keyof object]);
}
