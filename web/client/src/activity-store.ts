import type { ClientCore } from "./client-core.ts";
import type { ActivityEntry } from "./protocol/types.ts";
import { createStore, type Store } from "./store.ts";
import { ActivityLoader } from "./sync/activity-loader.ts";

export interface ActivitySnapshot {
  /** Messages that mention the user, and the last reply of each thread that they follow. Newest first. */
  entries: readonly ActivityEntry[];
  /** How many loaded entries are unread. A mention that is also its thread's last reply counts once. */
  unread: number;
  /** True until the first page has arrived, and during `loadMore`. */
  loading: boolean;
  hasMore: boolean;
  /** Why the last request failed, or the server refused the token. */
  error: Error | undefined;
}

export interface ActivityStore extends Store<ActivitySnapshot> {
  /** Loads 50 more entries. It works unbound, and never rejects. */
  readonly loadMore: () => Promise<void>;
}

export function createActivityStore(core: ClientCore): ActivityStore {
  const loader = core.part(ActivityLoader);
  const read = (): ActivitySnapshot => {
    const error = core.refusal.value ?? loader.error.value;
    const loading = loader.loadingMore.value || (!loader.loaded.value && !error);
    return { entries: loader.entries.value, unread: loader.unread.value, loading, hasMore: loader.hasMore.value, error };
  };
  return { ...createStore(read, () => loader.watch()), loadMore: () => loader.more() };
}
