/** One secret key of a root store, and everything that is encrypted with it (encryption.md §1). Core. */
import {
  BoundedCache,
  bytesKey,
  concatBytes,
  equalBytes,
  hmacSha256,
  utf8,
  type Hash,
  type Random,
} from "@lattice/model";
import type { Origin } from "@lattice/kernel/internal";
import { hkdf } from "@noble/hashes/hkdf.js";
import { sha256 } from "@noble/hashes/sha2.js";
import { decrypt, encrypt } from "#primitives";
import { KEY_BYTES, NONCE_BYTES, OLDER_COUNT_MAX } from "./limits.ts";
import { TAG_BYTES } from "./primitives/primitives.ts";

type Purpose =
  | "id"
  | "payload"
  | "nonce"
  | "older"
  | "wrap"
  | "child"
  | "mark"
  | NonNullable<Origin["purpose"]>;

const NOTHING = new Uint8Array(0);
const HEAD_BYTES = KEY_BYTES + NONCE_BYTES;
const SUBKEYS_CACHED_MAX = 256;

export class StoreKey {
  readonly #subkeys = new BoundedCache<Uint8Array>(SUBKEYS_CACHED_MAX);
  readonly bytes: Uint8Array;
  /** The genesis hash of the root. */
  readonly root: Hash;
  /** It follows from the key, so that nobody can give two members different keys under one id. */
  readonly id: Uint8Array;

  constructor(bytes: Uint8Array, root: Hash) {
    this.bytes = bytes;
    this.root = root;
    this.id = this.derive("id");
  }

  derive(purpose: Purpose, context: Uint8Array = NOTHING): Uint8Array {
    return hkdf(
      sha256,
      this.bytes,
      this.root,
      concatBytes(utf8(`lattice/key/${purpose}/1`), context),
      KEY_BYTES,
    );
  }

  /** The nonce is random, because a restored backup would repeat a counter. */
  seal(plain: Uint8Array, origin: Origin, random: Random): Uint8Array {
    return this.#seal(plain, origin, random.bytes(NONCE_BYTES));
  }

  /** Copies of one log must get the same bytes, in however many steps they correct a time. */
  reseal(sealed: Uint8Array, plain: Uint8Array, origin: Origin): Uint8Array {
    return equalBytes(this.open(sealed, origin)!, plain) ? sealed : this.sealRepeatably(plain, origin);
  }

  /** The nonce follows from the content, so the same arguments give the same bytes. */
  sealRepeatably(plain: Uint8Array, origin: Origin): Uint8Array {
    const mac = hmacSha256(this.derive("nonce", bytesOf(origin)), plain);
    return this.#seal(plain, origin, mac.subarray(0, NONCE_BYTES));
  }

  open(sealed: Uint8Array, origin: Origin): Uint8Array | undefined {
    if (!equalBytes(keyIdIn(sealed) ?? NOTHING, this.id)) return undefined;
    return decrypt({ key: this.#payloadKey(origin), nonce: nonceIn(sealed) }, sealed.subarray(HEAD_BYTES));
  }

  /** Encrypts other keys with this one. */
  enclose(older: readonly StoreKey[], random: Random): Uint8Array {
    const nonce = random.bytes(NONCE_BYTES);
    const plain = concatBytes(...older.map(({ bytes }) => bytes));
    return concatBytes(nonce, encrypt({ key: this.derive("older"), nonce }, plain));
  }

  /** The opposite of `enclose`. Invalid bytes enclose nothing. */
  enclosedIn(sealed: Uint8Array): StoreKey[] {
    const count = (sealed.length - NONCE_BYTES - TAG_BYTES) / KEY_BYTES;
    if (!Number.isInteger(count) || count < 1 || count > OLDER_COUNT_MAX) return [];
    const aead = { key: this.derive("older"), nonce: sealed.subarray(0, NONCE_BYTES) };
    const plain = decrypt(aead, sealed.subarray(NONCE_BYTES));
    if (plain === undefined) return [];
    return Array.from(
      { length: count },
      (_, at) => new StoreKey(plain.slice(at * KEY_BYTES, (at + 1) * KEY_BYTES), this.root),
    );
  }

  #seal(plain: Uint8Array, origin: Origin, nonce: Uint8Array): Uint8Array {
    return concatBytes(this.id, nonce, encrypt({ key: this.#payloadKey(origin), nonce }, plain));
  }

  /** With one for each author and store, nobody can pass a payload off as its own, or move it. */
  #payloadKey(origin: Origin): Uint8Array {
    const context = bytesOf(origin);
    const { purpose = "payload" } = origin;
    return this.#subkeys.getOrCompute(purpose + bytesKey(context), () => this.derive(purpose, context));
  }
}

/** Undefined if the bytes are too short for a payload. */
export function keyIdIn(sealed: Uint8Array): Uint8Array | undefined {
  return sealed.length < HEAD_BYTES + TAG_BYTES ? undefined : sealed.subarray(0, KEY_BYTES);
}

export function isSameOrigin(a: Origin, b: Origin): boolean {
  return (
    a.purpose === b.purpose &&
    equalBytes(a.storeId, b.storeId) &&
    equalBytes(a.author ?? NOTHING, b.author ?? NOTHING)
  );
}

function nonceIn(sealed: Uint8Array): Uint8Array {
  return sealed.subarray(KEY_BYTES, HEAD_BYTES);
}

function bytesOf({ storeId, author = NOTHING }: Origin): Uint8Array {
  return concatBytes(storeId, author);
}
