import { fuzzRuns } from "@lattice/testkit";
import fc from "fast-check";
import { describe, expect, it } from "vitest";
import * as inPage from "../src/primitives/noble.ts";
import * as inNode from "../src/primitives/node.ts";

const bytes = (length: number) => fc.uint8Array({ minLength: length, maxLength: length });
const aeads = fc.record({
  key: bytes(32),
  nonce: bytes(12),
  aad: fc.option(fc.uint8Array(), { nil: undefined }),
});

it("nodes and pages encrypt alike, and open each other's bytes", () => {
  const property = fc.property(aeads, fc.uint8Array({ maxLength: 2_000, size: "max" }), (aead, plain) => {
    const sealed = inNode.encrypt(aead, plain);
    expect(inPage.encrypt(aead, plain)).toEqual(sealed);
    expect([inNode.decrypt(aead, sealed), inPage.decrypt(aead, sealed)]).toEqual([plain, plain]);
  });
  fc.assert(property, fuzzRuns(50));
});

it("nodes and pages agree on the same secret", () => {
  const property = fc.property(bytes(32), bytes(32), (a, b) => {
    const node = inNode.x25519(a);
    const page = inPage.x25519(b);
    expect(node.publicKey).toEqual(inPage.x25519(a).publicKey);
    expect(node.agree(page.publicKey)).toEqual(page.agree(node.publicKey));
  });
  fc.assert(property, fuzzRuns(10));
});

describe.each(Object.entries({ inNode, inPage }))("%s", (_, { encrypt, decrypt, x25519 }) => {
  it("opens nothing that is changed or cut off", () => {
    const aead = { key: new Uint8Array(32), nonce: new Uint8Array(12) };
    const sealed = encrypt(aead, Uint8Array.of(1, 2, 3));
    for (const at of sealed.keys()) {
      expect(decrypt(aead, sealed.with(at, sealed[at]! ^ 1))).toBeUndefined();
      expect(decrypt(aead, sealed.subarray(0, at))).toBeUndefined();
    }
  });

  it("refuses a key of small order, or of another length", () => {
    const { agree } = x25519(new Uint8Array(32).fill(7));
    for (const other of [new Uint8Array(32), new Uint8Array(32).with(0, 1), new Uint8Array(31).fill(9)])
      expect(() => agree(other)).toThrow();
  });
});
