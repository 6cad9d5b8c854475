// The ways to sign in. Each first tells the server of a sign-out that it has missed.

import type { Registration } from "@klatch/client";
import type { Chat } from "../../state/chat.ts";
import { orSecondStep } from "./proof.tsx";

export async function login(chat: Chat, username: string, password: string): Promise<void> {
  await chat.maySignIn();
  chat.enterAnew((await chat.client.api.login(username, password).catch(orSecondStep)).user);
}

export async function register(chat: Chat, c: Registration): Promise<void> {
  await chat.maySignIn();
  chat.enterAnew((await chat.client.api.register(c).catch(orSecondStep)).user);
}

/** Sets a new password by an administrator's link, and signs in as its user. */
export async function setPassword(chat: Chat, token: string, password: string): Promise<void> {
  await chat.maySignIn();
  const { user } = await chat.client.api.setPassword(token, password).catch(orSecondStep);
  if (chat.phase.peek() === "in") chat.signOut("expired"); // it may be somebody else's link
  chat.enterAnew(user);
}
