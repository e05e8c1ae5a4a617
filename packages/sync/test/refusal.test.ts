import { expect, it } from "vitest";
import { OUTDATED, readRefusal, refusalName, REMOVED } from "../src/refusal.ts";

it.each([
  { level: undefined, storeLevel: 0, code: OUTDATED },
  { level: 4, storeLevel: 4, code: REMOVED },
  { level: 4, storeLevel: 5, code: OUTDATED },
])("takes a removal from level $level for $code at level $storeLevel", ({ level, storeLevel, code }) => {
  const refused = { code: REMOVED, message: "ann has removed this node", ...(level && { level }) };
  expect(readRefusal(refused, storeLevel).code).toBe(code);
});

it.each([
  [{ name: "withdrawn", message: "other words" }, "withdrawn"],
  [{ message: "the invite was withdrawn: ask for a new one" }, "withdrawn"],
  [{ message: "the keeper does not know this invite or phrase: ask for a new invite" }, "unknownStore"],
  [{ message: "the quota for today is used up" }, "quota"],
  [{ message: "no" }, undefined],
])("names the refusal %j, also without the field that release 0.6 lacks", (refused, name) => {
  expect(refusalName({ code: "", ...refused })).toBe(name);
});
