/** Returns the id of an option of `Suggestions`, for `aria-activedescendant`. */
export const optionId = (list: string, index: number): string => `${list}-${index}`;
