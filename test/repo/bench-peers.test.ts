import { Readable } from "node:stream";
import { expect, it } from "vitest";
import { assertEntries, makeEntries, VALUE_BYTES, type Entry } from "../../bench/peers/entries.ts";

const [first, second] = makeEntries(2) as [Entry, Entry];
const check = (...found: Entry[]): Promise<void> => assertEntries(Readable.from(found), 2);

it("the comparison with other libraries accepts a sync only if exactly the written entries arrived", async () => {
  expect(first.value).toHaveLength(VALUE_BYTES);
  await check(second, first);
  await expect(check(first)).rejects.toThrow("lacks 1 of 2");
  await expect(check(first, first)).rejects.toThrow("extra entry");
  await expect(check(first, { ...second, value: first.value })).rejects.toThrow("wrong value");
});
