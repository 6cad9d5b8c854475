import { createApi } from "@klatch/client";
import { base } from "../offline/base-path.ts";

/** All REST calls, with the session cookie. The first script uses the fewer calls of `chat.client.api`. */
export const api = createApi({ url: location.origin + base });
