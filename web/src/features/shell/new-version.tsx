import { words } from "../../i18n/words.ts";
import { takeNewVersion } from "../../offline/reload.ts";
import { useChat } from "../../state/context.ts";
import { errorText } from "../../state/error-text.ts";

/** Says that another build of the page is there. It comes when somebody asks for it, never by itself. */
export function NewVersion() {
  const chat = useChat();
  const there = chat.newVersion.value;
  const take = (): void => {
    chat.pause(); // what is being written is kept, and is there again
    takeNewVersion().catch((e: unknown) => chat.report(errorText(e)));
  };
  return (
    <div class={there ? "banner" : "banner quiet"} role="status" data-testid="new-version">
      {there && (
        <>
          <span>{words.newVersion}</span>
          <button type="button" onClick={take}>
            {words.reload}
          </button>
        </>
      )}
    </div>
  );
}
