/**
 * An identity as text that a person can keep or move to another machine, either in plain text or encrypted
 * with a passphrase:
 *
 *     lattice identity 1                      lattice identity 1
 *     public key: <64 hex digits>             public key: <64 hex digits>
 *     seed: <64 hex digits>                   scrypt: ln=17,r=8,p=1 salt=<32 hex digits>
 *                                             sealed seed: <96 hex digits>
 *
 * The cipher is ChaCha20-Poly1305, with a key that scrypt derives from the passphrase. It also authenticates
 * the lines above the seed.
 *
 * Invariants
 *  1. A decoded seed always matches the public key, even if the text was changed.
 *  2. The scrypt parameters of a text cost at most `PASSPHRASE_COST_MAX`.
 */
import {
  decodeText,
  equalBytes,
  fromHex,
  LatticeError,
  signerFromSeed,
  toHex,
  utf8,
  type PubKey,
  type Random,
} from "@lattice/model";
import { scrypt } from "#sealing";
import { decrypt, encrypt } from "./sealing/cipher.ts";
import { PASSPHRASE_COST, PASSPHRASE_COST_MAX } from "../base/limits.ts";

const CLEAR = /^lattice identity 1\npublic key: ([0-9a-f]{64})\nseed: ([0-9a-f]{64})$/;
const SEALED =
  /^(lattice identity 1\npublic key: ([0-9a-f]{64})\nscrypt: ln=([1-9]\d?),r=8,p=1 salt=([0-9a-f]{32})\n)sealed seed: ([0-9a-f]{96})$/;

const KEY_BYTES = 32;
const SALT_BYTES = 16;
const BLOCK_SIZE = 8;
/** A constant nonce is safe because every text has its own salt, so each key encrypts only one seed. */
const NONCE = new Uint8Array(12);

/** A decoded identity, with either the seed itself or what `unsealSeed` needs to decrypt it. */
export type ExportedIdentity = ClearIdentity | SealedIdentity;

interface ClearIdentity {
  readonly publicKey: PubKey;
  readonly seed: Uint8Array;
}

export interface SealedIdentity {
  readonly publicKey: PubKey;
  /** The lines above the sealed seed. */
  readonly head: string;
  /** Base-2 logarithm of scrypt's N. */
  readonly cost: number;
  readonly salt: Uint8Array;
  /** The encrypted seed and its authentication tag. */
  readonly box: Uint8Array;
}

interface Sealing {
  readonly passphrase: string;
  readonly random: Random;
  /** Default: `PASSPHRASE_COST`. */
  readonly cost?: number;
}

/** Returns the text of an identity, in plain text unless `sealing` gives a passphrase. */
export function encodeIdentity(seed: Uint8Array, sealing?: Sealing): string {
  const head = `lattice identity 1\npublic key: ${toHex(signerFromSeed(seed).publicKey)}\n`;
  return sealing === undefined ? `${head}seed: ${toHex(seed)}\n` : sealed(head, seed, sealing);
}

function sealed(above: string, seed: Uint8Array, sealing: Sealing): string {
  const { passphrase, random, cost = PASSPHRASE_COST } = sealing;
  const salt = random.bytes(SALT_BYTES);
  const head = `${above}scrypt: ln=${cost},r=${BLOCK_SIZE},p=1 salt=${toHex(salt)}\n`;
  const key = keyOf(passphrase, { cost, salt });
  const box = encrypt(seed, { key, nonce: NONCE, head: utf8(head) });
  return `${head}sealed seed: ${toHex(box)}\n`;
}

/** Decodes the text of either form. Throws `invalid-argument`, `unsupported-schema`, `corrupt` or `too-large`. */
export function decodeIdentity(bytes: Uint8Array): ExportedIdentity {
  // Mail programs, clipboards and other systems change line endings and add spaces.
  const text = (decodeText(bytes) ?? "")
    .split(/\r\n?|\n/)
    .map((line) => line.trim())
    .join("\n")
    .trim();
  const clear = CLEAR.exec(text);
  if (clear !== null) {
    const [, publicKey = "", seed = ""] = clear;
    return whole({ publicKey: bytesOf(publicKey) as PubKey, seed: bytesOf(seed) });
  }
  const match = SEALED.exec(text);
  if (match === null) throw notOne(text);
  const [, head = "", publicKey = "", cost = "", salt = "", box = ""] = match;
  if (Number(cost) > PASSPHRASE_COST_MAX) {
    throw new LatticeError("too-large", `it needs too much memory to decrypt (ln=${cost}): export it again`);
  }
  return {
    publicKey: bytesOf(publicKey) as PubKey,
    head,
    cost: Number(cost),
    salt: bytesOf(salt),
    box: bytesOf(box),
  };
}

/** Decrypts the seed. Throws `unauthenticated` if the passphrase is wrong or the text was changed. */
export function unsealSeed(identity: SealedIdentity, passphrase: string): Uint8Array {
  const { publicKey, head, box } = identity;
  const key = keyOf(passphrase, identity);
  const seed = decrypt(box, { key, nonce: NONCE, head: utf8(head) });
  if (seed === undefined)
    throw new LatticeError("unauthenticated", "the passphrase is wrong, or the file is damaged");
  return whole({ publicKey, seed }).seed;
}

function whole(identity: ClearIdentity): ClearIdentity {
  if (equalBytes(signerFromSeed(identity.seed).publicKey, identity.publicKey)) return identity;
  throw new LatticeError("corrupt", "it is damaged: the private and public keys do not match");
}

function notOne(text: string): LatticeError {
  const version = /^lattice identity (\d{1,9})$/.exec(text.split("\n", 1)[0]!)?.[1];
  if (version === undefined) return new LatticeError("invalid-argument", "it is not an exported identity");
  if (version === "1") return new LatticeError("corrupt", "it is damaged: use another copy");
  return new LatticeError("unsupported-schema", `it has version ${version}: update Lattice to read it`);
}

function keyOf(passphrase: string, { cost, salt }: Pick<SealedIdentity, "cost" | "salt">): Uint8Array {
  const N = 2 ** cost;
  // scrypt needs 128 * N * r bytes, and this is twice that.
  const options = { N, r: BLOCK_SIZE, p: 1, dkLen: KEY_BYTES, maxmem: 256 * (N + 2) * BLOCK_SIZE };
  // Keyboards and systems encode the same letter differently.
  return scrypt(passphrase.normalize("NFKC"), salt, options);
}

function bytesOf(hex: string): Uint8Array {
  return fromHex(hex)!;
}
