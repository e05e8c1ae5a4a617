import { describe, expect, it } from "vitest";
import { decodeSections } from "../src/lmdb/journal/journal-frame.ts";

describe("the payload of a frame", () => {
  // A table named "a", then its rows.
  it.each([
    ["half a length", "00"],
    ["a missing name", "000161"],
    ["a truncated name", "ffff61"],
    ["missing rows", "00016100000001"],
    ["an impossible number of rows", "000161ffffffff"],
    ["a truncated key", "000161000000010005ffffffff6b"],
    ["a truncated value", "0001610000000100010000000a6b76"],
    ["a value of nearly 4 GiB", "000161000000010001fffffffe6b76"],
  ])("is corrupt with %s", (_, hex) => {
    const read = () => [...decodeSections(Buffer.from(hex, "hex"))];
    expect(read).toThrow(expect.objectContaining({ code: "corrupt" }));
  });
});
