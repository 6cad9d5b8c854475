// A start without a cache waits for its connection. This module runs first, so the handshake overlaps the others.

import { base } from "../offline/base-path.ts";
import { lastUser, owesLogout } from "../offline/last-session.ts";

export const earlySocket =
  location.hash.startsWith("#/room/") && !lastUser() && !owesLogout() ? new WebSocket(`${location.origin.replace("http", "ws")}${base}api/v1/ws?markers=direct`, "klatch.v1.json") : undefined;
