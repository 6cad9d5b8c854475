// Mounts the components of docs/build/widget.md.
import { StrictMode } from "react";
import { createRoot } from "react-dom/client";
import { createApp } from "vue";
import { Messages as InReact } from "./widget-react.tsx";
import { Messages as InVue } from "./widget-vue.ts";

export function mount(framework: string, element: Element): void {
  if (framework === "vue") createApp(InVue).mount(element);
  else createRoot(element).render(<StrictMode><InReact /></StrictMode>);
}
