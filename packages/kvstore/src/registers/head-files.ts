/**
 * The index of the heads that are files. Core; no I/O.
 *
 *   files  file [40] ‖ id ‖ SHA-256(key) → key
 */
import { concatBytes, decodeFileRef, encodeFileRef, sha256, type FileRef } from "@lattice/model";
import type { StateTable, StateTableReader } from "@lattice/store";
import type { Head } from "./head.ts";

/** Ignores other heads, and then does not open the table. */
export function addHeadFile(tables: { readonly files: StateTable }, key: Uint8Array, head: Head): void {
  if (head.file !== undefined) tables.files.put(indexKey(key, head), key);
}

export function removeHeadFile(tables: { readonly files: StateTable }, key: Uint8Array, head: Head): void {
  if (head.file !== undefined) tables.files.delete(indexKey(key, head));
}

export function* headFiles(files: StateTableReader): Iterable<FileRef & { readonly name: Uint8Array }> {
  for (const [at, name] of files.range()) yield { ...decodeFileRef(at), name };
}

function indexKey(key: Uint8Array, { file, id }: Head): Uint8Array {
  return concatBytes(encodeFileRef(file!), id, sha256(key));
}
