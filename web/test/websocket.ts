// Tests replace the global WebSocket with a model. In Node.js the client uses ws, so that has to lead to the same model.

import { vi } from "vitest";

vi.mock("ws", () => ({
  default: function (url: string, protocols: string[]) {
    return new WebSocket(url, protocols);
  },
}));
