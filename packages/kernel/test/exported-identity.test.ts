import { signerFromSeed, systemRandom, toHex, utf8 } from "@lattice/model";
import { describe, expect, it } from "vitest";
import { decodeIdentity, encodeIdentity, unsealSeed } from "../src/index.ts";
import type { SealedIdentity } from "../src/embed/exported-identity.ts";
import { PASSPHRASE_COST, PASSPHRASE_COST_MAX } from "../src/base/limits.ts";

const seed = new Uint8Array(32).fill(7);
const key = toHex(signerFromSeed(seed).publicKey);
const clear = `lattice identity 1\npublic key: ${key}\nseed: ${"07".repeat(32)}\n`;
const passphrase = "correct horse";
/** Written by the first version. Existing exports must stay readable. */
const sealed = `lattice identity 1
public key: ${key}
scrypt: ln=4,r=8,p=1 salt=01010101010101010101010101010101
sealed seed: ddcecd2aacc1bef00fb6c2976860d61595946e5e668ab396e45aad9b59ea7c3489e49257e18c13e216e584dfee4fd08c
`;

function seal(words = passphrase, cost = 1): string {
  return encodeIdentity(seed, { passphrase: words, random: systemRandom, cost });
}

function decodeSealed(text: string): SealedIdentity {
  const identity = decodeIdentity(utf8(text));
  if ("seed" in identity) throw new Error("it is not sealed");
  return identity;
}

function open(text: string, words = passphrase): string {
  return toHex(unsealSeed(decodeSealed(text), words));
}

describe("an exported identity", () => {
  it("contains its format, its public key and the seed", () => {
    expect(encodeIdentity(seed)).toBe(clear);
    expect(decodeIdentity(utf8(clear))).toEqual({ publicKey: signerFromSeed(seed).publicKey, seed });
  });

  it("with a passphrase shows only the public key, and can be opened with that passphrase", () => {
    const random = { bytes: (count: number) => new Uint8Array(count).fill(1) };
    expect(encodeIdentity(seed, { passphrase, random, cost: 4 })).toBe(sealed);
    expect(toHex(decodeSealed(sealed).publicKey)).toBe(key);
    expect(open(sealed)).toBe(toHex(seed));
    expect(sealed).not.toContain("07".repeat(8));
  });

  it("is encrypted with a new salt each time, and at the full cost by default", () => {
    const one = seal();
    const other = seal();
    expect(one).not.toBe(other);
    const usual = decodeSealed(encodeIdentity(seed, { passphrase, random: systemRandom }));
    expect(usual.cost).toBe(PASSPHRASE_COST);
    expect(toHex(unsealSeed(usual, passphrase))).toBe(toHex(seed));
  });

  it("accepts the passphrase in any Unicode form", () => {
    expect(open(seal("caf\u00e9"), "cafe\u0301")).toBe(toHex(seed));
  });

  it.each([clear, sealed])("may lack the last line break, or have those of another system", (text) => {
    const quoted = text.replace(/^/gm, "  ").replaceAll("\n", "\u00a0\n");
    for (const changed of [
      text.trimEnd(),
      `${text}\n`,
      text.replaceAll("\n", "\r\n"),
      `\ufeff${text}`,
      quoted,
    ]) {
      expect(decodeIdentity(utf8(changed))).toEqual(decodeIdentity(utf8(text)));
    }
    expect(decodeIdentity(Buffer.from(`\ufeff${text}`, "utf16le"))).toEqual(decodeIdentity(utf8(text)));
  });
});

describe("reading an exported identity rejects", () => {
  it.each(["", "hello\n", "lattice identity\n", "a\nlattice identity 1\n", "\u0000".repeat(100)])(
    "text that is something else: %j",
    (text) => {
      expect(() => decodeIdentity(utf8(text))).toThrow("it is not an exported identity");
    },
  );

  it("another version", () => {
    const text = clear.replace("identity 1", "identity 2");
    expect(() => decodeIdentity(utf8(text))).toThrow("it has version 2: update");
  });

  it.each([clear.slice(0, -10), clear.replace("seed: 0", "seed: x"), `${clear}more\n`, sealed.slice(0, -3)])(
    "a damaged file: %j",
    (text) => {
      expect(() => decodeIdentity(utf8(text))).toThrow("it is damaged");
    },
  );

  it("a seed that does not match the public key", () => {
    const text = clear.replace("seed: 07", "seed: 08");
    expect(() => decodeIdentity(utf8(text))).toThrow("the private and public keys do not match");
  });

  it("a wrong passphrase, and any change since the encryption", () => {
    expect(() => open(sealed, "correct hors")).toThrow("the passphrase is wrong, or the file is damaged");
    const other = toHex(signerFromSeed(new Uint8Array(32)).publicKey);
    for (const [from, to] of [
      [key, other],
      ["ln=4", "ln=5"],
      ["salt=01", "salt=02"],
      [/[0-9a-f]\n$/, "!\n"],
    ] as const) {
      const changed = sealed
        .replace(from, to)
        .replace(/(.)!/, (_, digit: string) => (digit === "0" ? "11" : "00"));
      expect(changed).not.toBe(sealed);
      expect(() => open(changed)).toThrow("the passphrase is wrong, or the file is damaged");
    }
  });

  it("a file that asks for gigabytes of memory", () => {
    for (const cost of [PASSPHRASE_COST_MAX + 1, 63, 99]) {
      const text = sealed.replace("ln=4", `ln=${cost}`);
      expect(() => decodeIdentity(utf8(text))).toThrow(`it needs too much memory to decrypt (ln=${cost})`);
    }
    for (const changed of ["ln=0", "ln=04", "ln=100", "ln=4,r=80", "ln=-1"]) {
      const text = sealed.replace(changed.includes("r=") ? "ln=4,r=8" : "ln=4", changed);
      expect(() => decodeIdentity(utf8(text))).toThrow("it is damaged");
    }
  });
});
