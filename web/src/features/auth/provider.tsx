// Signing in at the server's identity provider, if it has one.

import { signal, useSignal } from "@preact/signals";
import { useEffect } from "preact/hooks";
import { words } from "../../i18n/dialog-words.ts";
import { api } from "../../state/api.ts";
import { useChat } from "../../state/context.ts";
import { errorText, sentence } from "../../state/error-text.ts";
import { home, route } from "../../state/route.ts";
import { signOnTarget } from "../oauth/request.ts";
import { destination } from "./destination.ts";
import { secondStep } from "./proof.tsx";

const name = signal("");

/** Whether the server refuses passwords. It is known together with the name. */
export const providerOnly = signal(false);

/** Whether the provider has admission rules, which replace the server's registration. It is known together with the name. */
export const providerHasRules = signal(false);

/** Returns the provider's name; "" if there is none, and until the server has responded. */
export function useProviderName(): string {
  useEffect(() => {
    api.request<{ name: string; only?: boolean; follows_registration?: boolean }>("GET", "signin/provider.json").then(
      (about) => {
        name.value = about.name;
        providerOnly.value = Boolean(about.only);
        providerHasRules.value = about.name !== "" && !about.follows_registration;
      },
      () => undefined, // offline: the other forms say so
    );
  }, []);
  return name.value;
}

/** Leaves the page for the provider. If that is down, the address is the page's own, with the outcome. */
export async function goToProvider(request: { invite?: string; ticket?: string; afresh?: boolean; target?: string }): Promise<void> {
  const to = new URL((await api.request<{ address: string }>("POST", "signin/start", request)).address, location.href);
  const here = to.href.split("#")[0] === location.href.split("#")[0];
  if (here) throw new Error(words.providerFailed(name.peek())); // stay, and keep the invitation in the address
  location.href = to.href;
}

/** Returns why a sign-in at the provider has just failed, which the server names in the fragment. */
export function providerProblem(provider = ""): string | undefined {
  const problems: Record<string, string> = {
    "#/sign-in-failed": words.providerFailed(provider),
    "#/not-admitted": words.notAdmitted(provider),
    "#/link-first": words.linkFirst(provider),
    "#/invite-refused": words.inviteRefused,
  };
  return problems[location.hash];
}

interface ProviderButtonProps {
  invite: string;
  /** Runs when the page leaves for the provider. */
  leaving?: () => void;
  /** Runs after a second step that the page has finished on its return. */
  signedIn?: () => void;
}

export function ProviderButton({ invite, leaving, signedIn }: ProviderButtonProps) {
  const chat = useChat();
  const provider = useProviderName();
  const error = useSignal("");
  useEffect(() => {
    const [page, target] = location.hash.split("?");
    if (page !== "#/second-step") return;
    location.replace(target ? `#${target}` : home);
    secondStep().then(({ user }) => (signedIn ? signedIn() : chat.enterAnew(user)), (e: unknown) => (error.value = sentence(errorText(e))));
  }, []);
  if (!provider) return null;
  const leave = async (afresh: boolean): Promise<void> => {
    try {
      if (!(await chat.maySignIn())) return;
      leaving?.();
      if (destination() !== home) return await goToProvider({ invite, afresh, target: destination() });
      if (!["room", "mail", "admin", "activity"].includes(route.peek().kind)) return await goToProvider({ invite, afresh });
      await goToProvider({ afresh, target: signOnTarget() });
    } catch (e) {
      error.value = sentence(errorText(e));
    }
  };
  const problem = error.value || providerProblem(provider);
  return (
    <div class="provider">
      {invite && (
        <p class="soft" data-testid="provider-invite">
          {words.inviteWithProvider(provider)}
        </p>
      )}
      {problem && (
        <p class="form-error" role="alert" data-testid="provider-error">
          {problem}
        </p>
      )}
      <button type="button" class={providerOnly.value ? "primary" : undefined} onClick={() => void leave(false)}>
        {words.signInAt(provider)}
      </button>
      {location.hash === "#/not-admitted" && (
        <button type="button" onClick={() => void leave(true)}>
          {words.otherProviderAccount(provider)}
        </button>
      )}
    </div>
  );
}
