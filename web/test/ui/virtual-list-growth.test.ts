import { expect, test, vi } from "vitest";
import { VirtualListController } from "../../src/ui/virtual-list-controller.ts";

const rowHeight = 30;
const rooms = (count: number): string[] => Array.from({ length: count }, (_, i) => String(i));

test.each([
  { name: "the open room stays in view when a further page arrives above it", scrollTo: undefined, visible: 959 },
  { name: "unless the user has scrolled away", scrollTo: 100, visible: 100 },
])("$name", ({ scrollTo, visible }) => {
  vi.stubGlobal("ResizeObserver", class { observe = vi.fn(); });
  let keys = [...rooms(500), "959"];
  const view = Object.assign(new EventTarget(), { scrollTop: 0, clientHeight: 600, getBoundingClientRect: () => ({ top: 0 }) });
  const list = { closest: () => view, getBoundingClientRect: () => ({ top: -view.scrollTop, height: keys.length * rowHeight }) };
  const controller = new VirtualListController();
  const draw = (): void => {
    controller.setRows(keys, "959", vi.fn());
    controller.drawn();
  };
  controller.attach(list as unknown as HTMLElement);
  vi.unstubAllGlobals();
  draw();
  if (scrollTo) {
    view.scrollTop = scrollTo * rowHeight;
    view.dispatchEvent(new Event("scroll"));
  }
  keys = rooms(1000);
  draw();
  expect(controller.drawnRows).toContain(visible);
});
