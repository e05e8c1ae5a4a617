import fc from "fast-check";
import { describe, expect, it } from "vitest";
import { shortHex } from "@lattice/model/internal/short-form";
import { toHex } from "@lattice/model/internal/bytes";
import {
  BYTES_FORMS,
  bytesLine,
  naturalForm,
  printableText,
  readBytes,
  writeBytes,
} from "../src/text/bytes-text.ts";
import { fromTypedHex } from "../src/text/hex.ts";

const utf8 = (text: string): Uint8Array => new TextEncoder().encode(text);

describe("bytes", () => {
  it("can be read back from every form in which they are written", () => {
    fc.assert(
      fc.property(fc.uint8Array(), fc.constantFrom(...BYTES_FORMS), (bytes, form) => {
        const text = writeBytes(bytes, form);
        if (text !== undefined) expect(readBytes(text, form)).toEqual(bytes);
        else expect(form).toBe("text");
      }),
    );
  });

  it("are shown as exactly the original text if they are printable", () => {
    fc.assert(
      fc.property(fc.string({ unit: "grapheme" }), (text) => {
        const shown = printableText(utf8(text));
        if (shown !== undefined) expect(shown).toBe(text);
      }),
    );
    expect(printableText(utf8("grün\n\tüber 🌱"))).toBe("grün\n\tüber 🌱");
  });

  it("are shown as text only if all of it is visible", () => {
    expect(printableText(Uint8Array.of(0xff, 0x00))).toBeUndefined();
    expect(printableText(utf8("a\u202eb"))).toBeUndefined();
    expect(printableText(utf8("a\u0000b"))).toBeUndefined();
    expect(naturalForm(Uint8Array.of(0xff))).toBe("hex");
    expect(naturalForm(utf8("plain"))).toBe("text");
  });

  it("can be typed in the usual spellings of hex and base64", () => {
    expect(readBytes("0xDE ad\nbe ef", "hex")).toEqual(Uint8Array.of(0xde, 0xad, 0xbe, 0xef));
    expect(readBytes("abc", "hex")).toBeUndefined();
    expect(readBytes("xy", "hex")).toBeUndefined();
    expect(readBytes("_-8", "base64")).toEqual(Uint8Array.of(0xff, 0xef));
    expect(readBytes("!", "base64")).toBeUndefined();
  });

  it("are shortened if they are long, even within a character", () => {
    expect(bytesLine(utf8("one\ntwo"))).toBe("one ⏎ two");
    expect(bytesLine(Uint8Array.of(0xff, 1))).toBe("0xff01");
    expect(bytesLine(utf8("ä".repeat(10)), 5)).toBe("ää…");
  });
});

describe("hex", () => {
  it("is decoded to the original bytes", () => {
    fc.assert(
      fc.property(fc.uint8Array(), (bytes) => {
        expect(fromTypedHex(toHex(bytes))).toEqual(bytes);
      }),
    );
  });

  it("shortens an intention's id to the start of its hash", () => {
    const id = Uint8Array.from({ length: 40 }, (_, at) => at);
    expect(shortHex(id)).toBe("08090a0b");
    expect(shortHex(id.subarray(0, 32))).toBe("00010203");
  });
});
