import { expect, it } from "vitest";
import { uncheckedCalls } from "../../../../test/harness/unchecked-calls.ts";
import * as browser from "../src/index.ts";
import { pageDevice } from "../src/page-device.ts";

it("has no call that takes an unknown option", async () => {
  expect(await uncheckedCalls({ ...browser }, { skipped: ["peekInvite", "takeInvite"] })).toEqual([]);
  expect(await uncheckedCalls(pageDevice(), { skipped: ["share"] })).toEqual([]);
});
