/** A line of code. `indent` is its leading white space. */
export interface Line<T> {
  indent: string;
  tokens: T[];
}

export function split(text: string): Line<string>[] {
  return text.split("\n").map((line, i) => {
    const indent = i > 0 ? /^[ \t]*/.exec(line)![0] : "";
    return { indent, tokens: [line.slice(indent.length)] };
  });
}
