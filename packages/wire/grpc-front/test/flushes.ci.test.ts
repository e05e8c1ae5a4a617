import { setImmediate as turn } from "node:timers/promises";
import { expect, it } from "vitest";
import { Flushes } from "../src/http2/flushes.ts";

const tick = () => new Promise((resolve) => process.nextTick(resolve));

it("the first output of a turn leaves at once, and later output together at its end", async () => {
  const written: string[] = [];
  const flushes = new Flushes<{ name: string; isDirty: boolean }>(({ name }) => written.push(name) < 0);
  const a = { name: "a", isDirty: false };
  const b = { name: "b", isDirty: false };
  for (const connection of [a, b, a]) flushes.schedule(connection);
  await tick();
  expect(written.splice(0)).toEqual(["a", "b"]);
  flushes.schedule(a);
  await tick();
  flushes.schedule(a);
  expect(written).toEqual([]);
  await turn();
  expect(written).toEqual(["a"]);
});

it("a connection that always has more lets the event loop run", async () => {
  let count = 0;
  new Flushes(() => ++count < 100).schedule({ isDirty: false });
  await turn();
  expect(count).toBe(3);
  while (count < 100) await turn();
});
