import { expect, it } from "vitest";
import { assertRemovable } from "../src/windows/disks.ts";
import { quote } from "../src/windows/quote.ts";

it("a path beyond ASCII is refused only with the versions of Node that cannot delete it", () => {
  const path = String.raw`C:\Users\Jürgen\key`;
  for (const node of ["23.1.0", "24.0.0", "24.13.0"]) {
    expect(() => assertRemovable(path, { node })).toThrow("install Node 24.14 or newer");
    assertRemovable(String.raw`C:\Users\Ann\key`, { node });
    assertRemovable(path, { node, bun: "1.5.0" });
  }
  for (const node of ["22.20.0", "24.14.0", "26.0.0"]) assertRemovable(path, { node });
});

it("a backslash at the end of a path does not escape its quote", () => {
  expect(quote("C:\\my files\\")).toBe('"C:\\my files\\\\"');
});

it("PowerShell expands nothing in a quoted word", () => {
  expect(quote("a $(b) `c ”; d")).toBe('"a `$(b) ``c `”; d"');
});
