const emoji = /:[\w+-]+:|\p{Emoji}(?:\ufe0f\u20e3?|\p{EMod})|\p{EPres}|[\s\p{Cf}]/gu;

/** Reports whether a text is a few emoji, or names of custom ones, and nothing else. */
export const isEmojiOnly = (text: string): boolean => /^[^a-z]/i.test(text) && text.length < 50 && !text.replace(emoji, "");
