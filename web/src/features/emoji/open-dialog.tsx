import { openLazyDialog } from "../../ui/lazy-dialog.ts";

export const chooseEmoji = (choose: (emoji: string) => void): void =>
  openLazyDialog(() => import("./emoji-picker.tsx"), ({ EmojiPicker }) => <EmojiPicker choose={choose} />);
