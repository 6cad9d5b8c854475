import { signal } from "@preact/signals";
import type { FunctionComponent } from "preact";
import { useEffect } from "preact/hooks";

const Nothing = (): null => null;

/**
 * A component that is a chunk of its own, loaded when it is first shown. Offline it is asked for again the next time.
 * Others may show until it is there, and when it cannot be loaded.
 */
export function lazy<P extends object>(load: () => Promise<FunctionComponent<P>>, Before: FunctionComponent = Nothing, Failed = Before): FunctionComponent<P> {
  const part = signal<FunctionComponent<P> | null>(null);
  const failed = signal(false);
  let asked = false;
  return (props: P) => {
    useEffect(() => {
      if (asked) return;
      asked = true;
      load().then(
        (loaded) => (part.value = loaded),
        () => {
          asked = false;
          failed.value = true;
        },
      );
    }, []);
    const Part = part.value;
    if (Part) return <Part {...props} />;
    return failed.value ? <Failed /> : <Before />;
  };
}
