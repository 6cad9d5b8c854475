import { openLazyDialog } from "../../ui/lazy-dialog.ts";

export const chooseEmoji = (choose: (emoji: string) => void, anchor?: Element): void =>
  openLazyDialog(() => import("./emoji-picker.tsx"), ({ EmojiPicker }) => <EmojiPicker choose={choose} anchor={anchor} />);
