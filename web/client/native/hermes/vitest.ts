// The part of Vitest that the client's tests use, without Node.js. Its assertions, mocks and clock are Vitest's own libraries.

import { withGlobal, type Clock } from "@sinonjs/fake-timers";
import { chai, JestAsymmetricMatchers, JestChaiExpect, JestExtend, setState, type ExpectStatic } from "@vitest/expect";
import { fn, restoreAllMocks, spyOn } from "@vitest/spy";

/** Hermes writes a line to standard output. */
declare function print(...values: unknown[]): void;

Reflect.deleteProperty(globalThis, "FinalizationRegistry"); // React Native has none, so the client must not find one

for (const plugin of [JestExtend, JestChaiExpect, JestAsymmetricMatchers]) chai.use(plugin);
export const expect = Object.assign((value: unknown, message?: string) => chai.expect(value, message), chai.expect);
setState({}, expect as unknown as ExpectStatic); // the plugins have added what Chai's types lack

const realTimeout = globalThis.setTimeout;
const timers = withGlobal(globalThis);
const globals: Record<string, unknown> = globalThis;
const stubbed = new Map<string, PropertyDescriptor | undefined>(); // the original globals, by name
let clock: Clock | undefined;

export const vi = {
  fn,
  spyOn,
  restoreAllMocks,
  useFakeTimers({ now = Date.now() } = {}) {
    vi.useRealTimers();
    clock = timers.install({ now, toFake: ["setTimeout", "clearTimeout", "Date", "performance"], loopLimit: 10_000 });
  },
  useRealTimers() {
    clock?.uninstall();
    clock = undefined;
  },
  advanceTimersByTime: (ms: number) => clock!.tick(ms),
  advanceTimersByTimeAsync: (ms: number) => clock!.tickAsync(ms),
  advanceTimersToNextTimer: () => clock!.next(),
  runAllTimers: () => clock!.runAll(),
  clearAllTimers: () => clock!.reset(),
  getTimerCount: () => clock!.countTimers(),
  stubGlobal(name: string, value: unknown) {
    if (!stubbed.has(name)) stubbed.set(name, Object.getOwnPropertyDescriptor(globalThis, name));
    globals[name] = value;
  },
  unstubAllGlobals() {
    for (const [name, original] of stubbed) {
      if (original) Object.defineProperty(globalThis, name, original);
      else delete globals[name];
    }
    stubbed.clear();
  },
  async waitFor<T>(condition: () => T): Promise<T> {
    for (let tries = 0; ; tries++) {
      try {
        return condition();
      } catch (e) {
        if (tries === 100) throw e;
      }
      await new Promise((later) => realTimeout(later, 0));
    }
  },
};

/** A test's body, or a hook. It may return a promise. */
type Step = () => unknown;

interface Suite {
  name: string;
  before: Step[];
  after: Step[];
}

const tests: { name: string; run: Step; suites: Suite[] }[] = [];
const suites: Suite[] = []; // those that are being declared, outermost first

export function describe(name: string, body: () => void): void {
  suites.push({ name, before: [], after: [] });
  body();
  suites.pop();
}

export const beforeEach = (hook: Step) => suites.at(-1)!.before.push(hook);
export const afterEach = (hook: Step) => suites.at(-1)!.after.push(hook);
export const test = (name: string, ...rest: unknown[]) => tests.push({ name, run: rest.find((arg) => typeof arg === "function") as Step, suites: [...suites] });

test.each = (rows: unknown[]) => (name: string, run: (...args: unknown[]) => unknown) => {
  const spread = rows.every(Array.isArray);
  rows.forEach((row, i) => test(`${name} #${i + 1}`, () => (spread ? run(...(row as unknown[])) : run(row))));
};

export async function runTests(): Promise<void> {
  let failed = 0;
  for (const { name, run, suites } of tests) {
    const errors: unknown[] = [];
    const steps = [...suites.flatMap((s) => s.before), run, ...suites.flatMap((s) => s.after).reverse()];
    for (const step of steps) {
      try {
        await step();
      } catch (e) {
        errors.push((e as Error | undefined)?.stack ?? e);
      }
    }
    await new Promise((later) => realTimeout(later, 0)); // a request that the test has begun must not reach the next one's server
    if (errors.length === 0) continue;
    failed++;
    print(`FAIL ${suites.map((s) => s.name).join(" > ")} > ${name}\n${errors[0]}\n`);
  }
  print(`${tests.length - failed} passed, ${failed} failed`);
}
