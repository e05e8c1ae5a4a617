/** `#primitives` in Node. noble.ts has the same exports. */
import { Buffer } from "node:buffer";
import {
  createCipheriv,
  createDecipheriv,
  createPrivateKey,
  createPublicKey,
  createSecretKey,
  diffieHellman,
  getCiphers,
  type DecipherChaCha20Poly1305,
  type KeyObject,
} from "node:crypto";
import { concatBytes, LatticeError } from "@lattice/model";
import * as noble from "./noble.ts";
import { TAG_BYTES, type Aead, type KeyPair } from "./primitives.ts";

const CIPHER = "chacha20-poly1305";
/** Bun and Electron lack it. */
const HAS_CIPHER = getCiphers().includes(CIPHER);
const OPTIONS = { authTagLength: TAG_BYTES };
/** Between other work, starting a native cipher takes longer than encrypting this much in JavaScript. */
const SMALL_BYTES_MAX = 512;
const CURVE = { kty: "OKP", crv: "X25519" };
/** PKCS #8 for an X25519 key, up to its 32 bytes (RFC 8410). A JWK would need the public key. */
const SECRET_PREFIX = Buffer.from("302e020100300506032b656e04220420", "hex");
/** With plain bytes as its key, a cipher takes several times as long to start. */
const keyObjects = new WeakMap<Uint8Array, KeyObject>();

export function x25519(secretKey: Uint8Array): KeyPair {
  const privateKey = createPrivateKey({
    key: Buffer.concat([SECRET_PREFIX, secretKey]),
    format: "der",
    type: "pkcs8",
  });
  return {
    publicKey: new Uint8Array(Buffer.from(privateKey.export({ format: "jwk" }).x!, "base64url")),
    agree(other) {
      const publicKey = createPublicKey({
        key: { ...CURVE, x: Buffer.from(other).toString("base64url") },
        format: "jwk",
      });
      return new Uint8Array(diffieHellman({ privateKey, publicKey }));
    },
  };
}

/** Returns the ciphertext, followed by its tag. */
export function encrypt({ key, nonce, aad }: Aead, plain: Uint8Array): Uint8Array {
  if (!HAS_CIPHER || plain.length <= SMALL_BYTES_MAX) return noble.encrypt({ key, nonce, aad }, plain);
  const cipher = createCipheriv(CIPHER, objectOf(key), nonce, OPTIONS);
  if (aad !== undefined) cipher.setAAD(aad, { plaintextLength: plain.length });
  return concatBytes(cipher.update(plain), cipher.final(), cipher.getAuthTag());
}

/** Undefined if the bytes are for another key, or were changed. */
export function decrypt({ key, nonce, aad }: Aead, sealed: Uint8Array): Uint8Array | undefined {
  if (!HAS_CIPHER) return noble.decrypt({ key, nonce, aad }, sealed);
  const length = sealed.length - TAG_BYTES;
  if (length < 0) return undefined;
  const cipher = decipherFor({ key, nonce });
  if (aad !== undefined) cipher.setAAD(aad, { plaintextLength: length });
  cipher.setAuthTag(sealed.subarray(length));
  const plain = cipher.update(sealed.subarray(0, length));
  try {
    cipher.final();
  } catch {
    return undefined;
  }
  return new Uint8Array(plain.buffer, plain.byteOffset, plain.length);
}

function decipherFor({ key, nonce }: Aead): DecipherChaCha20Poly1305 {
  try {
    return createDecipheriv(CIPHER, objectOf(key), nonce, OPTIONS);
  } catch (cause) {
    const text = `this program cannot decrypt the store (${LatticeError.from(cause).message}): run it with Node`;
    throw new LatticeError("internal", text, { cause, details: { cipher: CIPHER } });
  }
}

function objectOf(key: Uint8Array): KeyObject {
  if (!keyObjects.has(key)) keyObjects.set(key, createSecretKey(key));
  return keyObjects.get(key)!;
}
