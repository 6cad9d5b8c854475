// A timeline is named by its room, and that of a thread by its root too. A room's key may contain any printable character.

/** Returns the key of a thread's timeline; without a root, that of the room. */
export const timelineKey = (room: string, root?: string): string => (root ? `${room}\n${root}` : room);

export const parseTimelineKey = (key: string) => key.split("\n") as [room: string, root?: string];
