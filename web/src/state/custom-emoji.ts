import { SharedList } from "./shared-list.ts";

/** The server's custom emoji: the address of each image, by its name. */
export const customEmoji = new SharedList<ReadonlyMap<string, string>>(new Map());
