/**
 * A *frame* is a list of changes to the databases of one team. A commit is one frame, and a snapshot is a few large ones.
 *
 *   frame   change… ‖ CRC-32 of all that
 *   change  kind (1 byte) ‖ its fields, each with a length of 4 bytes; numbers are big-endian
 */
import { crc32, LatticeError } from "@lattice/model";

/** A path names a database, and begins at the directory of the team. */
export type Change =
  /** Creates it if necessary. The rows that follow are its own. */
  | readonly [kind: "open", path: string]
  | readonly [kind: "put", table: string, key: Uint8Array, value: Uint8Array]
  | readonly [kind: "delete", table: string, key: Uint8Array]
  /** Replaces the target. */
  | readonly [kind: "rename", path: string, target: string]
  | readonly [kind: "remove", path: string];

/** The position is the number of the kind. A field is a text or bytes. */
const KINDS = [
  ["open", "t"],
  ["put", "tbb"],
  ["delete", "tb"],
  ["rename", "tt"],
  ["remove", "t"],
] as const;
const NUMBER_BYTES = 4;

/** Copies the fields. */
export function encodeChange([kind, ...fields]: Change): Uint8Array {
  const all = fields.map((field) => (typeof field === "string" ? Buffer.from(field) : field));
  const bytes = Buffer.allocUnsafe(all.reduce((sum, { length }) => sum + NUMBER_BYTES + length, 1));
  let at = bytes.writeUInt8(KINDS.findIndex(([name]) => name === kind));
  for (const field of all) {
    bytes.set(field, bytes.writeUInt32BE(field.length, at));
    at += NUMBER_BYTES + field.length;
  }
  return bytes;
}

export function encodeFrame(changes: readonly Uint8Array[]): Uint8Array {
  const frame = Buffer.concat([...changes, Buffer.alloc(NUMBER_BYTES)]);
  frame.writeUInt32BE(crc32(frame.subarray(0, -NUMBER_BYTES)), frame.length - NUMBER_BYTES);
  return frame;
}

/** Throws `corrupt` before it yields anything. */
export function* decodeFrame({ buffer, byteOffset, length }: Uint8Array): Iterable<Change> {
  const frame = Buffer.from(buffer, byteOffset, length);
  const end = length - NUMBER_BYTES;
  if (end < 0 || frame.readUInt32BE(end) !== crc32(frame.subarray(0, end)))
    throw new LatticeError("corrupt", "a checksum is wrong");
  for (let at = 0; at < end;) {
    const [kind, types] = KINDS[frame[at++]!]!;
    const change: unknown[] = [kind];
    for (const type of types) {
      const start = at + NUMBER_BYTES;
      at = start + frame.readUInt32BE(at);
      change.push(
        type === "t"
          ? frame.toString("utf8", start, at)
          : new Uint8Array(buffer, byteOffset + start, at - start),
      );
    }
    yield change as unknown as Change;
  }
}
