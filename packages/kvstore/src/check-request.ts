/** Size limits of requests. */
import { isFileRef, LatticeError, type FileRef } from "@lattice/model";
import { formatBytes } from "./format-bytes.ts";
import type { KvWrite } from "./gen/lattice/kvstore/v1/kvstore.ts";
import {
  BATCH_BYTES_MAX,
  FILE_FIELD_BYTES,
  KEY_BYTES_MAX,
  SUPERSEDED_BYTES,
  VALUE_BYTES_MAX,
  WRITE_OVERHEAD_BYTES,
} from "./limits.ts";

export function checkKey(key: Uint8Array): void {
  if (key.length === 0) throw new LatticeError("invalid-argument", "the key is empty");
  checkKeyBound("key", key);
}

/** For a prefix, a bound or a cursor, which may be empty. */
export function checkKeyBound(what: string, bytes: Uint8Array): void {
  if (bytes.length > KEY_BYTES_MAX) {
    throw new LatticeError(
      "too-large",
      `the ${what} has ${bytes.length} bytes; at most ${KEY_BYTES_MAX} are allowed`,
    );
  }
}

export function checkValue(key: Uint8Array, value: Uint8Array): void {
  if (value.length > VALUE_BYTES_MAX) {
    throw new LatticeError(
      "too-large",
      `the value of ${formatBytes(key)} has ${value.length} bytes; at most ${VALUE_BYTES_MAX} (512 KiB) are allowed`,
    );
  }
}

export function checkFile(key: Uint8Array, { value, file }: { value: Uint8Array; file?: FileRef }): void {
  if (file === undefined) return;
  if (value.length > 0)
    throw new LatticeError("invalid-argument", `give ${formatBytes(key)} either a value or a file, not both`);
  if (!isFileRef(file))
    throw new LatticeError("invalid-argument", "a file needs a hash of 32 bytes and a size of at most 1 GiB");
}

export function checkWrites(writes: readonly KvWrite[]): void {
  let bytes = 0;
  for (const write of writes) bytes += writeBytes(write);
  if (bytes > BATCH_BYTES_MAX) {
    throw new LatticeError(
      "too-large",
      `the batch has ${bytes} bytes; at most ${BATCH_BYTES_MAX} (1 MiB) are allowed: split it`,
    );
  }
}

/** An upper bound for the size of the encoded write. */
export function writeBytes({ key, value, file, supersedes }: KvWrite): number {
  const content = (value?.length ?? 0) + (file === undefined ? 0 : FILE_FIELD_BYTES);
  return key.length + content + supersedes.length * SUPERSEDED_BYTES + WRITE_OVERHEAD_BYTES;
}
