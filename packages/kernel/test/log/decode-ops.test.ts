/** Whether an op is valid must not depend on the engine, or on how deep the caller's stack is. */
import { concatBytes } from "@lattice/model";
import { keys } from "@lattice/proto";
import { expect, it } from "vitest";
import { decodeMessage } from "../../src/internal.ts";

const groups = (depth: number): Uint8Array =>
  concatBytes(new Uint8Array(depth).fill(0x7b), new Uint8Array(depth).fill(0x7c));

it.each([
  ["100 nested groups", groups(100), true],
  ["many groups side by side", concatBytes(...Array.from({ length: 500 }, () => groups(2))), true],
  ["2,000 nested groups, which most stacks could hold", groups(2_000), false],
])("decodes %s alike everywhere", (_, bytes, isValid) => {
  expect(decodeMessage(keys.Key, bytes) !== undefined).toBe(isValid);
});
