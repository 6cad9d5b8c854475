import { readdirSync } from "node:fs";

/** These need the HTTP server and the gzip of Node.js, or replace modules. */
const needNode = ["platform-node.test.ts", "upload.test.ts", "transfer.test.ts", "outbox-files.test.ts", "outbox-model.test.ts"];

/** These take seconds, and their code uses no globals. */
const slow = ["sorted-list.test.ts", "spans.test.ts", "unread.test.ts"];

const shared = readdirSync(`${import.meta.dirname}/../test`).filter((name) => name.endsWith(".test.ts") && ![...needNode, ...slow].includes(name));

/** The tests that run as in React Native, relative to web/client. */
export const testFiles = ["native/native.test.ts", ...shared.map((name) => `test/${name}`)];
