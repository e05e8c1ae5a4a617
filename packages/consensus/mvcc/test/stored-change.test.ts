import { expect, it } from "vitest";
import { verifyChange } from "../src/index.ts";

const KEY = [0x0a, 1, 0x6b];
const ENDLESS = [...Array.from({ length: 150 }, () => 0xff), 1];
const LARGEST = [...Array.from({ length: 7 }, () => 0xff), 0x0f];
const PUT = [...KEY, 0x10, 2, 0x18, 2];

function verdictOf(isDelete: boolean, bytes: readonly number[], main = 2): string {
  return verifyChange({ main, sub: 0, isDelete, keyValue: Uint8Array.from(bytes) }).kind;
}

it("a put and a delete are valid", () => {
  expect([verdictOf(false, [...PUT, 0x20, 1]), verdictOf(true, KEY)]).toEqual(["valid", "valid"]);
});

it.each<[string, boolean, number[], number?]>([
  ["a delete with a create revision", true, [...KEY, 0x10, ...ENDLESS]],
  ["a delete with a mod revision", true, [...KEY, 0x18, ...ENDLESS]],
  ["a revision that cannot grow", true, KEY, Number.MAX_SAFE_INTEGER],
  ["a version that cannot grow", false, [...PUT, 0x20, ...LARGEST]],
  ["a lease of more than ten bytes", false, [...PUT, 0x20, 1, 0x30, ...ENDLESS]],
])("%s is invalid", (_, isDelete, bytes, main) => {
  expect(verdictOf(isDelete, bytes, main)).toBe("invalid");
});
