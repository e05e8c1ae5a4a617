import fc from "fast-check";
import { describe, expect, it } from "vitest";
import { commonVersion, versionBefore } from "../src/value/ancestry.ts";
import { formatJson, jsonTokens } from "../src/value/json-text.ts";
import type { Head } from "../src/value/kv-messages.ts";
import { kindOf } from "../src/value/value-kind.ts";

const utf8 = (text: string): Uint8Array => new TextEncoder().encode(text);
const latin1 = (text: string): Uint8Array => Buffer.from(text, "latin1");

describe("the kind of a value", () => {
  it.each([
    "a\r\nb\r\n",
    "\ufeffwith a mark",
    "\u202bשלום\u202c",
    "GIF89a is a format",
    "<svg onload='x()'/>",
  ])("is text for %j", (text) => expect(kindOf(utf8(text))).toEqual({ kind: "text", text }));

  it("follows the signature of an image or a file", () => {
    expect(kindOf(latin1("\x89PNG\r\n\x1a\n"))).toMatchObject({ kind: "image", type: "image/png" });
    expect(kindOf(latin1("\xff\xd8\xff<script>"))).toMatchObject({ kind: "image", type: "image/jpeg" });
    expect(kindOf(latin1("RIFF\n\0\0\0WEBP"))).toMatchObject({ kind: "image", type: "image/webp" });
    expect(kindOf(latin1("%PDF-1.7"))).toEqual({ kind: "binary", label: "PDF document" });
    expect(kindOf(latin1("a\0b"))).toEqual({ kind: "binary", label: "Binary data" });
  });

  it("is text for the start of a file that ends within a character", () => {
    const start = utf8("ää").subarray(0, 3);
    expect(kindOf(start, { isStart: true })).toEqual({ kind: "text", text: "ä" });
    expect(kindOf(start).kind).toBe("binary");
  });
});

describe("formatted JSON", () => {
  it("has the usual layout", () => {
    fc.assert(
      fc.property(fc.array(fc.jsonValue({ maxDepth: 5 })), (value) => {
        expect(formatJson(JSON.stringify(value))).toBe(JSON.stringify(value, null, 2));
      }),
    );
  });

  it("keeps numbers, escapes, order, repeated fields and line ends", () => {
    const text = '{"b":12345678901234567890,"1":1.50,"b":"\\u00e4"}\r\n';
    expect(formatJson(text)).toBe(
      '{\r\n  "b": 12345678901234567890,\r\n  "1": 1.50,\r\n  "b": "\\u00e4"\r\n}\r\n',
    );
  });

  it("is not made of invalid or very deep JSON", () => {
    expect(formatJson("{a: 1}")).toBe("{a: 1}");
    expect(jsonTokens("[".repeat(1000) + "]".repeat(1000))).toBeUndefined();
  });
});

describe("the ancestry of a key", () => {
  function write(hash: number, replaced: number[], more: Partial<Head> = { value: utf8("v") }): Head {
    const supersedes = replaced.map((older) => Uint8Array.of(older));
    return {
      hash: Uint8Array.of(hash),
      author: new Uint8Array(),
      timestamp: 0n,
      cut: false,
      supersedes,
      ...more,
    };
  }

  it("has the latest version that all sides have seen", async () => {
    const history = [write(6, [4]), write(5, [2]), write(4, [3]), write(3, [2]), write(2, [1]), write(1, [])];
    expect(await commonVersion(history, ["06", "05"])).toBe(history[4]);
    expect(await commonVersion([write(7, [1]), ...history], ["07", "06", "05"])).toBe(history[5]);
    expect(await commonVersion([write(2, []), write(1, [])], ["02", "01"])).toBeUndefined();
  });

  it("has the version that readers saw before a write, even if another one is later", async () => {
    const history = [write(5, [3, 2]), write(4, [1]), write(3, [1], {}), write(2, [1]), write(1, [])];
    expect(await versionBefore(history, "05")).toBe(history[3]);
    expect(await versionBefore(history, "01")).toBe("none");
    expect(await versionBefore(history, "09")).toBeUndefined();
  });

  it("does not bring back a revoked write", async () => {
    const history = [write(3, [2]), write(2, [1], { value: utf8("bad"), cut: true }), write(1, [], {})];
    expect(await versionBefore(history, "03")).toBe(history[2]);
  });
});
