import { Http } from "@klatch/client/core";
import { base } from "../offline/base-path.ts";

/** The page's requests. The client shares it with api.ts, whose reads then use the connection too. */
export const http = new Http(location.origin + base);
