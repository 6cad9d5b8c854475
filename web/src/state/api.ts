import { createApi } from "@klatch/client";
import { base } from "../offline/base-path.ts";

export const serverUrl = location.origin + base;

/** REST calls with the session cookie. */
export const api = createApi({ url: serverUrl });
