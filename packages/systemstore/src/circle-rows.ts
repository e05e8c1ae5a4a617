/**
 * Recognizes the stored op of a circle's note without decoding it (circles.md §1). Core.
 *
 * A root can have thousands, and none of them affects the system table. So the fold and the readers of ops skip them.
 */
import { PUBKEY_BYTES } from "@lattice/model";

/** An `OpRow` begins with its author, and then has the tag of its op. */
const OP_LENGTH_AT = 2 + PUBKEY_BYTES + 1;
/** The field `schema` with the value 1, and the tag of field 19. */
const NOTE_START = [0x08, 0x01, 0x9a, 0x01];

/** False if the op has any other field, which other readers must see, or if the fold has yet to judge it. */
export function isCircleNoteRow(stored: Uint8Array): boolean {
  const op = spanAt(stored, OP_LENGTH_AT);
  if (!NOTE_START.every((byte, at) => stored[op.start + at] === byte)) return false;
  const note = spanAt(stored, op.start + NOTE_START.length);
  return note.end === op.end && op.end < stored.length;
}

/** The bytes of a field whose length is written at this position. */
function spanAt(bytes: Uint8Array, lengthAt: number): { start: number; end: number } {
  let start = lengthAt;
  let length = 0;
  for (let weight = 1, byte = 0x80; byte >= 0x80; weight *= 0x80) {
    byte = bytes[start++] ?? 0;
    length += (byte & 0x7f) * weight;
  }
  return { start, end: start + length };
}
