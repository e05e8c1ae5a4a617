import { expect, it } from "vitest";
import { knownV8Flags } from "../../src/process/known-v8-flags.ts";

it("a flag that this V8 lacks is left out, even if a known one begins with its name", () => {
  const known = ["--max-old-space-size=8", "--no-expose-gc"];
  expect(knownV8Flags(["--removed-flag=8", ...known, "--max-old"])).toEqual(known);
});
