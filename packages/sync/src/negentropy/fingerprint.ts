import { sha256Parts, type SetSum } from "@lattice/model";
import { FINGERPRINT_BYTES } from "./limits.ts";
import { encodeVarint } from "./varint.ts";

/**
 * Returns the start of SHA-256(sum of the hashes, 32 bytes little-endian ‖ varint of their count).
 *
 * Equal fingerprints count as equal sets. An attacker who chooses the hashes can make different sets look
 * equal (see `SetSum`). That only hides the attacker's own intentions from reconciliation; it never makes a
 * node accept one.
 */
export function fingerprintOf(set: SetSum): Uint8Array {
  return sha256Parts(set.sum(), encodeVarint(set.count)).slice(0, FINGERPRINT_BYTES);
}
