import { expect, it } from "vitest";
import { newBytes } from "../src/index.ts";

it("a shared buffer cannot be transferred, which would empty all its arrays", () => {
  const bytes = newBytes(100);
  expect(() => structuredClone(bytes, { transfer: [bytes.buffer as ArrayBuffer] })).toThrow();
  expect(bytes).toHaveLength(100);
});
