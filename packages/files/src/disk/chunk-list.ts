/**
 * The chunk list of a file (docs/internals/formats.md). Core.
 *
 *   "lattice/file/1" ‖ size u64, big-endian ‖ SHA-256 of each chunk
 *
 * The size of a file fixes the size of its list and of each chunk, so a reference bounds what is fetched for it.
 */
import {
  CHUNK_BYTES,
  concatBytes,
  equalBytes,
  HASH_BYTES,
  LatticeError,
  toHex,
  u64be,
  utf8,
  type FileRef,
} from "@lattice/model";

/** A chunk or a chunk list, named by its content. */
export interface BlobRef {
  /** SHA-256, in hex. */
  readonly name: string;
  readonly bytes: number;
}

const CONTEXT = utf8("lattice/file/1");
const HEAD_BYTES = CONTEXT.length + 8;
/** A new string would be hashed again for each lookup, and a wait looks up thousands of files in each round. */
const keys = new WeakMap<FileRef, string>();

export function chunkCountOf(size: bigint): number {
  return Math.ceil(Number(size) / CHUNK_BYTES);
}

export function listOf({ size, hash }: FileRef): BlobRef {
  return { name: toHex(hash), bytes: HEAD_BYTES + chunkCountOf(size) * HASH_BYTES };
}

/** Includes the size, because a hostile reference can give a true hash with a wrong size. */
export function keyOf(file: FileRef): string {
  let key = keys.get(file);
  if (key === undefined) keys.set(file, (key = `${toHex(file.hash)}-${file.size}`));
  return key;
}

export function encodeList(size: bigint, hashes: readonly Uint8Array[]): Uint8Array {
  return concatBytes(CONTEXT, u64be(size), ...hashes);
}

/** Returns the chunks in order. Throws `corrupt` if this is not the list of a file of that size. See `ChunkCipher` for `extraBytes`. */
export function decodeList(list: Uint8Array, size: bigint, extraBytes = 0): BlobRef[] {
  const count = chunkCountOf(size);
  const isList =
    list.length === HEAD_BYTES + count * HASH_BYTES &&
    equalBytes(list.subarray(0, HEAD_BYTES), encodeList(size, []));
  if (!isList) throw invalidFile();
  return Array.from({ length: count }, (_, index) => ({
    name: toHex(list.subarray(HEAD_BYTES + index * HASH_BYTES, HEAD_BYTES + (index + 1) * HASH_BYTES)),
    bytes: Math.min(CHUNK_BYTES, Number(size) - index * CHUNK_BYTES) + extraBytes,
  }));
}

export function invalidFile(): LatticeError {
  return new LatticeError("corrupt", "the reference does not describe a valid file: put the file again");
}
