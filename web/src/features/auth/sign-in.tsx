// The pages of those who are not signed in.

import { words } from "../../i18n/lazy-words.ts";
import { useChat } from "../../state/context.ts";
import { goTo, home, registering } from "../../state/route.ts";
import { Form, type Field } from "../../ui/form.tsx";
import { Logo } from "../../ui/icon.tsx";
import { ProviderButton, providerProblem } from "./provider.tsx";

const username = (): Field => ({ name: "username", label: words.username, autocomplete: "username", required: true });

export function SignIn() {
  const chat = useChat();
  const fields: Field[] = [
    username(),
    { name: "password", label: words.password, type: "password", autocomplete: "current-password", required: true },
  ];
  const focus = !providerProblem(); // a phone's keyboard would cover the message
  return (
    <Account title={words.signIn} intro={words.signInIntro} question={words.newHere} href={registering} link={words.makeAccount}>
      <Form fields={fields} submit={words.signIn} then={(v) => chat.login(v["username"]!.trim(), v["password"]!)} focus={focus} />
    </Account>
  );
}

export function Register({ invite }: { invite: string }) {
  const chat = useChat();
  const fields: Field[] = [
    { ...username(), hint: words.usernameHint },
    { name: "display_name", label: words.displayName, autocomplete: "name" },
    { name: "password", label: words.password, type: "password", autocomplete: "new-password", required: true },
  ];
  const register = async (v: Record<string, string>): Promise<void> => {
    const name = v["display_name"]!.trim();
    await chat.register({
      username: v["username"]!.trim(),
      password: v["password"]!,
      ...(name ? { display_name: name } : {}),
      ...(invite ? { invite } : {}),
    });
    goTo(home);
  };
  return (
    <Account title={words.makeAccount} intro={invite ? words.invited : ""} question={words.haveOne} href={home} link={words.signIn} invite={invite}>
      <Form fields={fields} submit={words.makeMyAccount} then={register} />
    </Account>
  );
}

/** Where a link for a new password leads. */
export function NewPassword({ token }: { token: string }) {
  const chat = useChat();
  const set = async (v: Record<string, string>): Promise<void> => {
    await chat.setPassword(token, v["password"]!);
    goTo(home);
  };
  const fields = [{ name: "password", label: words.newPassword, type: "password" as const, autocomplete: "new-password", required: true, hint: words.passwordHint }];
  return (
    <Account title={words.choosePassword} intro={words.choosePasswordText} question={words.knowPassword} href={home} link={words.signIn}>
      <Form fields={fields} submit={words.save} then={set} />
    </Account>
  );
}

interface AccountProps {
  title: string;
  intro: string;
  question: string;
  href: string;
  link: string;
  invite?: string;
  children: preact.ComponentChildren;
}

function Account({ title, intro, question, href, link, invite = "", children }: AccountProps) {
  return (
    <main class="account">
      <div class="card">
        <div class="brand">
          <Logo />
          <span>{words.name}</span>
        </div>
        <h1>{title}</h1>
        {intro && (
          <p class="intro" data-testid="intro">
            {intro}
          </p>
        )}
        {children}
        <ProviderButton invite={invite} />
        <p class="other">
          {question} <a href={href}>{link}</a>
        </p>
      </div>
    </main>
  );
}
