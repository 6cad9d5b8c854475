// Replaces state/api.ts.

import { bindApi } from "@klatch/client/core";
import { chat } from "./session.ts";

export const api = bindApi(chat.client.core.http);
