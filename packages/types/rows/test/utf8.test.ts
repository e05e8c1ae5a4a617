/** The fast ways to measure and decode UTF-8 agree with the platform's encoder. */
import { utf8 } from "@lattice/model";
import { expect, test } from "vitest";
import { byteCount, decodeUtf8, fitsInBytes } from "../src/utf8.ts";

/** The last letter of each length in UTF-8, the first of the next, and a byte order mark. */
const LETTERS = ["\x7f", "\x80", "\u07ff", "\u0800", "\uffff", "\u{10000}", "\ufeff"];

test.each([0, 1, 11, 12, 16, 17])("a letter after %i of ASCII is measured and decoded", (asciiCount) => {
  for (const letter of LETTERS) {
    const text = "a".repeat(asciiCount) + letter;
    const bytes = utf8(text);
    expect(byteCount(text)).toBe(bytes.length);
    expect(fitsInBytes(text, bytes.length)).toBe(true);
    expect(fitsInBytes(text, bytes.length - 1)).toBe(false);
    expect(decodeUtf8(bytes)).toBe(text);
    expect(decodeUtf8(bytes, asciiCount)).toBe(letter);
  }
});
