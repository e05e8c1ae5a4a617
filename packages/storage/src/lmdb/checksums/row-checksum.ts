/** The CRC-32 of a row's value. */
import { crc32 } from "@lattice/model";

/** A native call would first move an array up to this size out of V8's heap, which costs more than this loop. */
const LOOP_BYTES = 64;

/** What each byte adds to a sum without the usual inversions. */
const TABLE = Int32Array.from({ length: 256 }, (_, byte) => ~crc32(Uint8Array.of(byte), 0xffff_ffff));

export function rowChecksum(value: Uint8Array): number {
  const { length } = value;
  if (length > LOOP_BYTES) return crc32(value);
  let sum = -1;
  for (let at = 0; at < length; at++) sum = TABLE[(sum ^ value[at]!) & 0xff]! ^ (sum >>> 8);
  return ~sum >>> 0;
}
