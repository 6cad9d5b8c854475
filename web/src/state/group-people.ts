// Who is in a group. Each view loads only the group or the person that it shows.

import type { Group, GroupName, GroupNameList } from "@klatch/client";
import { useSignal } from "@preact/signals";
import { useEffect } from "preact/hooks";
import { api } from "./api.ts";
import { groups, myGroups } from "./groups.ts";

export const loadGroup = ({ id }: GroupName): Promise<Group> => api.request("GET", `/groups/${id}`);

export const useGroup = (group: GroupName | undefined): Group | undefined => useResponse(group && `/groups/${group.id}`) as Group | undefined;

export function useGroupsOf(user: string, me: string): readonly GroupName[] {
  const theirs = useResponse(user === me ? undefined : `/groups/joined?user=${user}`) as GroupNameList | undefined;
  return user === me ? myGroups.value : (theirs?.items ?? []);
}

/** Loads a path, and again when the list of groups has changed. */
function useResponse(path: string | undefined): unknown {
  const loaded = useSignal<{ path?: string; body?: unknown }>({});
  useEffect(() => {
    let current = true;
    if (path) api.request("GET", path).then((body) => current && (loaded.value = { path, body }), () => undefined); // the view works without it
    return () => void (current = false);
  }, [path, groups.known.value]);
  return loaded.value.path === path ? loaded.value.body : undefined;
}
