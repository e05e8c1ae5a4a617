import { randomBytes } from "node:crypto";
import { deflateRawSync, inflateRawSync } from "node:zlib";
import { concatBytes } from "@lattice/model";
import { describe, expect, it } from "vitest";
import { EXPANDED_PART_BYTES_MAX } from "../../src/base/limits.ts";
import { expandPart } from "../../src/log/expand-part.ts";
import { inflate as inNode, inflateAnywhere as inPages } from "../../src/log/inflate/inflate.ts";
import { compressPart } from "../../src/prune/compress-part.ts";

function partOf(deflated: Uint8Array): Uint8Array {
  const length = Buffer.alloc(4);
  length.writeUInt32BE(deflated.length);
  return concatBytes(length, deflated);
}

describe("a compressed part", () => {
  it("is plain DEFLATE, which zlib reads and writes too", () => {
    const plain = Buffer.from(randomBytes(30_000).toString("hex"));
    const part = compressPart(plain);
    expect(inflateRawSync(part.subarray(4)).equals(plain)).toBe(true);
    for (const each of [part, partOf(deflateRawSync(plain))])
      expect(plain.equals(expandPart(each))).toBe(true);
  });

  it("expands alike in Node and in pages, also with a wrong bit or more bytes", () => {
    const text = (count: number) => Array.from({ length: count }, (_, at) => at * at).join();
    const short = deflateRawSync(text(40));
    const streams = [
      ...[0, 6].map((level) => deflateRawSync(text(14_000), { level })),
      ...[1, 20_000].map((bytes) => concatBytes(short, new Uint8Array(bytes))),
      ...Array.from(short, (byte, at) => short.with(at, byte ^ (1 << (at % 8)))),
    ];
    const outcomes = (inflate: typeof inNode) =>
      streams.map((stream) => {
        try {
          return Buffer.from(inflate(stream)).toString("latin1");
        } catch (error) {
          return error;
        }
      });
    expect(outcomes(inNode)).toEqual(outcomes(inPages));
  });

  it("shows a keeper only its rough size", () => {
    const sizes = [1, 900, 66_000, 69_000, 70_000].map((bytes) => compressPart(randomBytes(bytes)).length);
    expect(sizes).toEqual([1024, 1024, 69_632, 69_632, 73_728]);
  });

  it("is refused if it expands beyond the limit, or is cut off", () => {
    const zeros = (bytes: number) => partOf(deflateRawSync(new Uint8Array(bytes)));
    expect(expandPart(zeros(EXPANDED_PART_BYTES_MAX))).toHaveLength(EXPANDED_PART_BYTES_MAX);
    expect(() => expandPart(zeros(EXPANDED_PART_BYTES_MAX + 1))).toThrow("too large");
    expect(() => expandPart(zeros(10_000).subarray(0, -1))).toThrow("cut off");
    expect(() => expandPart(partOf(deflateRawSync(randomBytes(100)).subarray(0, 50)))).toThrow("EOF");
  });
});
