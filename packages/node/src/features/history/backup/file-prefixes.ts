/** An export names the files that it or its predecessors contain by the start of their hashes (`ExportedStore.files`). */
import { bytesKey, type FileRef } from "@lattice/model";

export const FILE_PREFIX_BYTES = 16;

/** The key under which the result of `filePrefixes` would have this file. */
export function filePrefix({ hash }: FileRef): string {
  return bytesKey(hash.subarray(0, FILE_PREFIX_BYTES));
}

export function filePrefixes(joined: Uint8Array): Set<string> {
  const prefixes = new Set<string>();
  for (let at = 0; at < joined.length; at += FILE_PREFIX_BYTES)
    prefixes.add(bytesKey(joined.subarray(at, at + FILE_PREFIX_BYTES)));
  return prefixes;
}
