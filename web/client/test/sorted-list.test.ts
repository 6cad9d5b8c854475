import { expect, test } from "vitest";
import { SortedList } from "../src/state/sorted-list.ts";

interface Item {
  key: string;
  order: string;
  value: number;
}

const make = (): SortedList<Item> => new SortedList((i) => i.key, (i) => i.order);

test("a sorted list is a map in order, whatever is done to it", () => {
  const list = make();
  const model = new Map<string, Item>();
  let seed = 7;
  const random = (n: number): number => {
    seed = (seed * 1103515245 + 12345) % 2147483648;
    return seed % n;
  };
  for (let i = 0; i < 3000; i++) {
    const key = `k${random(40)}`;
    // Orders are unique to a key, as message ids are.
    const item = { key, order: `${random(9)}${key}`, value: i };
    if (random(3) > 0) {
      list.add(item);
      model.set(key, item);
    } else {
      expect(list.remove(key)).toBe(model.delete(key));
    }
    expect(list.get(key)).toEqual(model.get(key));
    const sorted = [...model.values()].sort((a, b) => (a.order < b.order ? -1 : 1));
    expect(list.all).toEqual(sorted);
  }
});
