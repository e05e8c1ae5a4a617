/** `#sealing` in Node: scrypt and ChaCha20-Poly1305. browser.ts has the same exports. */
import { createCipheriv, createDecipheriv, scryptSync } from "node:crypto";
import type { CipherParameters, ScryptParameters } from "./parameters.ts";

const CIPHER = "chacha20-poly1305";
const TAG_BYTES = 16;

export function scrypt(passphrase: string, salt: Uint8Array, parameters: ScryptParameters): Uint8Array {
  return scryptSync(passphrase, salt, parameters.dkLen, parameters);
}

export function encrypt(plain: Uint8Array, { key, nonce, head }: CipherParameters): Uint8Array {
  const cipher = createCipheriv(CIPHER, key, nonce, { authTagLength: TAG_BYTES });
  cipher.setAAD(head, { plaintextLength: plain.length });
  return Buffer.concat([cipher.update(plain), cipher.final(), cipher.getAuthTag()]);
}

/** Returns undefined if the tag does not match. */
export function decrypt(box: Uint8Array, { key, nonce, head }: CipherParameters): Uint8Array | undefined {
  const plaintextLength = box.length - TAG_BYTES;
  const decipher = createDecipheriv(CIPHER, key, nonce, { authTagLength: TAG_BYTES });
  decipher.setAAD(head, { plaintextLength }).setAuthTag(box.subarray(plaintextLength));
  const plain = new Uint8Array(decipher.update(box.subarray(0, plaintextLength)));
  try {
    decipher.final();
    return plain;
  } catch {
    return undefined;
  }
}
