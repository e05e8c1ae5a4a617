import { setImmediate as turn } from "node:timers/promises";
import { setFlagsFromString } from "node:v8";
import { runInNewContext } from "node:vm";
import { expect, it } from "vitest";
import { TransientMap } from "../src/collections/transient-map.ts";

it("keeps values in the order of insertion until they are taken", () => {
  const map = new TransientMap<number, string[]>();
  for (const key of [3, 1, 2]) map.set(key, [`of ${key}`]);
  map.set(3, ["again"]);
  expect([map.take(1), map.take(1), map.get(1), map.get(2)]).toEqual([
    ["of 1"],
    undefined,
    undefined,
    ["of 2"],
  ]);
  expect([...map]).toEqual([
    [3, ["again"]],
    [2, ["of 2"]],
  ]);
  expect([...map.values()]).toEqual([["again"], ["of 2"]]);
  expect([map.size, map.takeAll(), map.size]).toEqual([2, [["again"], ["of 2"]], 0]);
});

it("goes on iterating while values are taken", () => {
  const map = new TransientMap<number, object>();
  for (const key of [1, 2, 3]) map.set(key, {});
  const seen = [];
  for (const [key] of map) {
    seen.push(key);
    map.take(1);
    map.take(2);
  }
  expect(seen).toEqual([1, 3]);
});

/** Counts the removed values that are still in memory, while an iterator keeps the first table alive. */
async function survivors<M extends Map<number, object> | TransientMap<number, object>>(
  map: M,
  remove: (map: M, key: number) => void,
): Promise<number> {
  setFlagsFromString("--expose-gc");
  map.set(-1, {});
  const iterator = map.values();
  iterator.next();
  const references = Array.from({ length: 1000 }, (_, key) => {
    map.set(key, {});
    const reference = new WeakRef(map.get(key)!);
    remove(map, key - 100);
    return reference;
  });
  await turn();
  runInNewContext("gc")();
  const count = references.slice(0, -100).filter((each) => each.deref() !== undefined).length;
  iterator.next();
  return count;
}

it("lets go of values that the old tables of a Map would keep", async () => {
  expect(await survivors(new Map(), (map, key) => map.delete(key))).toBeGreaterThan(100);
  expect(await survivors(new TransientMap<number, object>(), (map, key) => map.take(key))).toBe(0);
});
