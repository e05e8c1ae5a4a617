import { expect, it } from "vitest";
import { fieldProblem } from "../src/names.ts";

it("shows the start of a name that is too long, so that its column can be found", () => {
  expect(fieldProblem(`Reference ${"x".repeat(60)}`)).toBe(
    `the name of a field has 70 bytes; at most 64 are allowed: shorten "Reference ${"x".repeat(22)}…"`,
  );
});
