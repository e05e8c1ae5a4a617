import { expect, test } from "vitest";
import { isTooOld, PREVIOUS_RELEASE, VERSION } from "../src/version.ts";

test.each([PREVIOUS_RELEASE, `${PREVIOUS_RELEASE}.3`, VERSION, "0.100.0", "1.0.0-rc.1"])(
  "a machine of version %s may talk to this one",
  (version) => expect(isTooOld(version)).toBe(false),
);

test.each(["0.1.0", "0.5.9", "", "nonsense"])("a machine of version %j must be updated first", (version) => {
  expect(isTooOld(version)).toBe(true);
});
