import type { RefObject } from "preact";

interface FileInputProps {
  input: RefObject<HTMLInputElement | null>;
  take: (files: ArrayLike<File>) => void;
  accept?: string;
  capture?: "environment";
}

/** A hidden input that asks for files when it is clicked. */
export function FileInput({ input, take, ...attributes }: FileInputProps) {
  return (
    <input
      ref={input}
      type="file"
      hidden
      multiple
      {...attributes}
      onChange={(e) => {
        take([...(e.currentTarget.files ?? [])]);
        e.currentTarget.value = ""; // so that the same file can be chosen again
      }}
    />
  );
}
