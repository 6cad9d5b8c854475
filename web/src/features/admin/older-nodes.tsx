import type { NodeStats } from "@klatch/client";
import { useSignal } from "@preact/signals";
import { useEffect } from "preact/hooks";
import { words } from "../../i18n/admin/words.ts";
import { get } from "./actions.tsx";

/** Warns while members of the cluster do not enforce all that can be set here. */
export function OlderNodes() {
  const older = useSignal("");
  useEffect(() => {
    const show = (s: NodeStats) => (older.value = s.cluster.flatMap((p) => (p.older ? [p.node] : [])).join(", "));
    get<NodeStats>("/admin/stats").then(show, () => undefined); // an embedded node may have no statistics
  }, []);
  return older.value ? <p class="form-error" role="status">{words.olderNodes} <bdi>{older.value}</bdi></p> : null;
}
