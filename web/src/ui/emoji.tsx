import { customEmoji } from "../state/custom-emoji.ts";

/** Shows the image for the ":name:" of a custom emoji, and any other text as it is. */
export function Emoji({ text }: { text: string }) {
  const url = /^:.+:$/.test(text) && customEmoji.value.get(text.slice(1, -1));
  return url ? <img class="custom-emoji" src={url} alt={text} title={text} loading="lazy" draggable={false} /> : <>{text}</>;
}
