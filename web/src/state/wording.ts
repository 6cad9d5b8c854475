import { createContext } from "preact";
import { useContext } from "preact/hooks";

/** The texts that a widget's host may replace. These names are public: docs/build/widget.md lists them. */
export type Wording = Partial<Record<"title" | "placeholder" | "beginning" | "closed" | "unavailable" | "signedOut" | "empty" | "launcher", string>>;

export const WordingContext = /* @__PURE__ */ createContext<Wording>({});

export const useWording = (): Wording => useContext(WordingContext);
