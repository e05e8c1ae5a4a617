/** `#sealing` in Node. browser.ts has the same export. */
import { scryptSync } from "node:crypto";
import type { ScryptParameters } from "./parameters.ts";

export function scrypt(passphrase: string, salt: Uint8Array, parameters: ScryptParameters): Uint8Array {
  return scryptSync(passphrase, salt, parameters.dkLen, parameters);
}
