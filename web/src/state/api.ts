import { bindApi } from "@klatch/client/core";
import { http } from "./http.ts";

/** All REST calls, with the session cookie. The first script uses the fewer calls of `chat.client.api`. */
export const api = bindApi(http);
