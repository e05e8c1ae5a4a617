/** `#ed25519` in browsers. It uses the library that libp2p brings to a page anyway. */
import { ed25519 } from "@noble/curves/ed25519.js";
import type { KeyPair } from "./key-pair.ts";

export function keyPair(seed: Uint8Array): KeyPair {
  const own = new Uint8Array(seed);
  return { publicKey: ed25519.getPublicKey(own), sign: (message) => ed25519.sign(message, own) };
}

export function verifyZip215(key: Uint8Array, message: Uint8Array, signature: Uint8Array): boolean {
  return ed25519.verify(signature, message, key, { zip215: true });
}

export function isSmallOrder(key: Uint8Array): boolean {
  return ed25519.Point.fromBytes(key, false).isSmallOrder();
}
