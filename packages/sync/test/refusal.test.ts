import { expect, it } from "vitest";
import { OUTDATED, readRefusal, REMOVED } from "../src/refusal.ts";

const CUT = "ann admitted this node after its own role was revoked";

it.each([
  { message: CUT, level: undefined, storeLevel: 3, code: REMOVED },
  { message: CUT, level: undefined, storeLevel: 4, code: OUTDATED },
  { message: CUT, level: 4, storeLevel: 4, code: REMOVED },
  { message: CUT, level: 4, storeLevel: 5, code: OUTDATED },
  { message: "ann has removed this node from the store", level: undefined, storeLevel: 4, code: REMOVED },
  { message: "this node has left the store", level: undefined, storeLevel: 4, code: REMOVED },
])("takes $message from level $level for $code at level $storeLevel", ({ storeLevel, code, ...told }) => {
  expect(readRefusal({ code: REMOVED, ...told }, storeLevel).code).toBe(code);
});
