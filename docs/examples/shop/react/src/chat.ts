import { createClient, type Store } from "@klatch/client";
import { useSyncExternalStore } from "react";

export const user = new URLSearchParams(location.search).get("user") ?? "bea";

/** Calls the shop's own backend. */
export async function backend(method: string, path: string): Promise<string> {
  const response = await fetch(`/api/${path}?user=${encodeURIComponent(user)}`, { method });
  if (!response.ok) throw new Error(await response.text());
  return response.text();
}

const { url } = JSON.parse(await backend("GET", "config")) as { url: string };

/** The client reconnects, resends and asks for new tokens by itself. */
export const chat = createClient({ url, token: () => backend("POST", "token") });

export const useStore = <T>(store: Store<T>): T => useSyncExternalStore(store.subscribe, store.getSnapshot, store.getSnapshot);

export const clock = (at: string) => new Date(at).toLocaleTimeString([], { hour: "2-digit", minute: "2-digit" });
