import { openLazyDialog } from "../../ui/lazy-dialog.ts";

export const jumpToDate = (room: string, goTo: (id: string) => void): void =>
  openLazyDialog(() => import("./jump-to-date.tsx"), ({ JumpToDate }) => <JumpToDate room={room} goTo={goTo} />);
