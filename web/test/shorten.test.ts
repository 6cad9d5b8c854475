import { transformWithOxc } from "vite";
import { expect, test } from "vitest";
// @ts-expect-error -- a build script has no types
import { shorten } from "../shorten.mjs";

const source = `
export class Counter {
  private total = 0;
  private rank = 1;
  private label = "mine";
  constructor(private readonly step: number) {}
  private get doubled() { return this.total * 2; }
  private increase = () => (this.total += this.step);
  run(other: Counter) {
    this.increase();
    const { total, step: by } = this;
    const inner = { label: "inner", read() { return this.label; } };
    return [total, by, this.doubled, this.rank + other.rank, this.label, inner.read()];
  }
}
export class Child extends Counter {
  private extra = 7;
  both() { return [this.extra, ...this.run(this)]; }
}`;

test("private members get short names, and the class behaves as before", async () => {
  const { code } = await transformWithOxc(source, "counter.ts");
  const short = (shorten as (file: string, source: string, code: string) => string)("counter.ts", source, code);
  expect(short).not.toMatch(/this\.(total|step|doubled|increase)/);
  const { Child } = (await import(`data:text/javascript,${encodeURIComponent(short)}`)) as { Child: new (step: number) => { both(): unknown[] } };
  expect(new Child(3).both()).toEqual([7, 3, 3, 6, 2, "mine", "inner"]);
});
