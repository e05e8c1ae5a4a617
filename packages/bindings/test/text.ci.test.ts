import fc from "fast-check";
import { expect, it } from "vitest";
import * as own from "../src/web/text.ts";

const texts = fc.string({
  unit: fc.oneof(fc.string({ unit: "binary", maxLength: 1 }), fc.constantFrom("\ud83d", "\ufeff", "%")),
});
/** Each is at the edge of a range of UTF-8. */
const EDGES = [
  0, 0x25, 0x7f, 0x80, 0x8f, 0x90, 0x9f, 0xa0, 0xbb, 0xbf, 0xc1, 0xc2, 0xdf, 0xe0, 0xed, 0xef, 0xf0, 0xf4,
  0xf5,
];

it("encodes as Node does", () => {
  fc.assert(
    fc.property(texts, fc.nat(12), (text, room) => {
      const results = [own.TextEncoder, TextEncoder].map((Encoder) => {
        const into = new Uint8Array(room);
        return [new Encoder().encode(text), { ...new Encoder().encodeInto(text, into) }, into];
      });
      expect(results[0]).toEqual(results[1]);
    }),
  );
});

it("decodes, replaces and refuses as Node does", () => {
  const bytes = fc.oneof(
    texts.map((text) => new TextEncoder().encode(text)),
    fc.array(fc.constantFrom(...EDGES)).map((all) => Uint8Array.from(all)),
  );
  fc.assert(
    fc.property(bytes, fc.record({ fatal: fc.boolean(), ignoreBOM: fc.boolean() }), (given, options) => {
      const results = [own.TextDecoder, TextDecoder].map((Decoder) => {
        try {
          return new Decoder("utf-8", options).decode(given);
        } catch (error) {
          return error instanceof TypeError;
        }
      });
      expect(results[0]).toBe(results[1]);
    }),
    { numRuns: 2_000 },
  );
});
