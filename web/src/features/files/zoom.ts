// Zooms an image in a scrolling element. The browser's own scrolling pans it by wheel, touch and scrollbar.

import { signal } from "@preact/signals";

const largest = 4; // CSS pixels for each pixel of the image
const dragThreshold = 4; // pixels that a click may move

interface Point {
  readonly clientX: number;
  readonly clientY: number;
}

export class Zoom {
  /** CSS pixels for each pixel of the image. */
  readonly scale = signal(1);
  private width = 1;
  private height = 1;
  private fitted = true;
  private stage: HTMLElement | null = null;

  /** The scale that shows all of the image. */
  private get fit(): number {
    const { offsetWidth, offsetHeight } = this.stage!;
    return Math.min(1, (offsetWidth - 1) / this.width, (offsetHeight - 1) / this.height); // both are rounded
  }

  /** The scale at which the short side of a long image fills the stage. */
  private get readable(): number {
    const { clientWidth, clientHeight } = this.stage!;
    return Math.min(1, this.width < this.height ? (clientWidth - 20) / this.width : (clientHeight - 20) / this.height); // with room for a scrollbar
  }

  /** Starts with another image: all of it, or the beginning of a long one. */
  show(width: number, height: number, long: boolean): void {
    [this.width, this.height] = [width, height];
    this.to(long ? this.readable : 0);
    this.stage!.scrollTo(0, 0);
  }

  by(factor: number, at?: Point): void {
    this.to(this.scale.peek() * factor, at);
  }

  /** Changes between all of the image and its details. */
  toggle(at?: Point): void {
    this.to(this.fitted ? (this.fit > 0.75 ? 2 : 1) : 0, at);
  }

  /** Sets the scale within its limits. The point `at`, or else the centre, stays in place. */
  to(wanted: number, at?: Point): void {
    const stage = this.stage!;
    const image = stage.firstElementChild as HTMLElement;
    const [view, before] = [stage.getBoundingClientRect(), image.getBoundingClientRect()];
    const { clientX: x, clientY: y } = at ?? { clientX: view.left + view.width / 2, clientY: view.top + view.height / 2 };
    const scale = (this.scale.value = Math.max(this.fit, Math.min(largest, wanted)));
    this.fitted = scale < this.fit * 1.001;
    image.style.width = `${this.width * scale}px`;
    image.style.height = `${this.height * scale}px`;
    stage.classList.toggle("zoomed", !this.fitted);
    const after = image.getBoundingClientRect();
    stage.scrollBy(after.left + ((x - before.left) / before.width) * after.width - x, after.top + ((y - before.top) / before.height) * after.height - y);
  }

  /** Pans by pixels, and reports whether the image has moved. */
  pan(x: number, y: number): boolean {
    const stage = this.stage!;
    const { scrollLeft, scrollTop } = stage;
    stage.scrollBy(x, y);
    return stage.scrollLeft !== scrollLeft || stage.scrollTop !== scrollTop;
  }

  /** Follows the mouse and the fingers on the image's parent, until the returned function is called. */
  attach(stage: HTMLElement): () => void {
    this.stage = stage;
    const stop = new AbortController();
    const on = <K extends keyof HTMLElementEventMap>(type: K, listener: (e: HTMLElementEventMap[K]) => void): void =>
      stage.addEventListener(type, listener, { signal: stop.signal, passive: false });
    let last: Point | null = null; // of the mouse, while its button is down
    let dragged = 0;
    let pinch: (Point & { span: number }) | null = null;

    on("wheel", (e) => {
      if (!e.ctrlKey && !e.metaKey) return; // a pinch on a touchpad has ctrlKey too
      e.preventDefault();
      this.by(Math.exp(-Math.max(-25, Math.min(25, e.deltaY)) / 100), e);
    });
    on("pointerdown", (e) => {
      dragged = 0;
      if (e.pointerType !== "mouse" || e.button !== 0 || e.target === stage) return;
      last = e;
      (e.target as Element).setPointerCapture(e.pointerId);
    });
    on("pointermove", (e) => {
      if (!last) return;
      const [x, y] = [last.clientX - e.clientX, last.clientY - e.clientY];
      dragged += Math.hypot(x, y);
      this.pan(x, y);
      last = e;
    });
    on("lostpointercapture", () => (last = null));
    on("click", (e) => {
      if (dragged <= dragThreshold && e.target !== stage) this.toggle(e);
    });
    const touched = (e: TouchEvent): void => {
      const [a, b] = Array.from(e.touches);
      const before = pinch;
      pinch = a && b ? { clientX: (a.clientX + b.clientX) / 2, clientY: (a.clientY + b.clientY) / 2, span: Math.hypot(a.clientX - b.clientX, a.clientY - b.clientY) || 1 } : null;
      if (pinch && e.cancelable) e.preventDefault();
      if (!pinch || !before || e.type !== "touchmove") return;
      this.by(pinch.span / before.span, before);
      this.pan(before.clientX - pinch.clientX, before.clientY - pinch.clientY);
    };
    for (const type of ["touchstart", "touchmove", "touchend", "touchcancel"] as const) on(type, touched);

    const resized = new ResizeObserver(() => this.by(this.fitted ? 0 : 1));
    resized.observe(stage, { box: "border-box" });
    return () => {
      stop.abort();
      resized.disconnect();
    };
  }
}
