import { defineConfig } from "vitest/config";
import { emojiData } from "./emoji.mjs";

export default defineConfig({
  plugins: [emojiData],
  oxc: { jsx: { runtime: "automatic", importSource: "preact" } },
  resolve: { conditions: ["klatch-source", "browser"] },
  ssr: { resolve: { conditions: ["klatch-source", "node"] } },
  test: { include: ["{,client/}test/**/*.test.{ts,tsx}"], environment: "node", setupFiles: ["test/location.ts", "test/websocket.ts"], testTimeout: 30_000 },
});
