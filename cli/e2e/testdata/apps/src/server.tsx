// Renders the components of docs/build/apps.md on a server.
import { renderToString } from "react-dom/server";
import { chat, Chat } from "./chat.tsx";
import { Inbox } from "./inbox.tsx";

console.log(renderToString(<><Inbox /><Chat room="key:order-7" /></>));
chat.close();
