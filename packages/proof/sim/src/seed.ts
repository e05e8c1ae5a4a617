/** Seeds. People write a number or a commit hash; internally a seed is 16 hex digits. */
import { LatticeError } from "@lattice/model";

const SEED_DIGITS = 16;

/** Throws `invalid-argument`. */
export function parseSeed(text: string): string {
  // A search prints its seeds in hex, and some of those have no letter.
  const isDecimal = text.length !== SEED_DIGITS && /^\d{1,20}$/.test(text);
  if (isDecimal && BigInt(text) < 2n ** 64n) return seedOf(BigInt(text));
  if (/^(0x)?[0-9a-f]{1,40}$/i.test(text)) {
    return text.toLowerCase().replace(/^0x/, "").slice(0, SEED_DIGITS).padStart(SEED_DIGITS, "0");
  }
  throw new LatticeError("invalid-argument", `invalid seed "${text}": use a number or a commit hash`);
}

export function seedOf(number: bigint): string {
  return BigInt.asUintN(64, number).toString(16).padStart(SEED_DIGITS, "0");
}

/** Returns `count` consecutive seeds, beginning with `first`. */
export function* seedsFrom(first: string, count: number): Iterable<string> {
  const start = BigInt(`0x${first}`);
  for (let n = 0; n < count; n++) yield seedOf(start + BigInt(n));
}
