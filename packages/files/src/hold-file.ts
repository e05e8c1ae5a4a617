import type { FileRef } from "@lattice/model";
import type { StoreFiles } from "./store-files.ts";

/**
 * Resolves when the whole file is here and durable. It treats the content like an upload: that verifies the chunks
 * that are here, and keeps them from being freed before a write names them.
 */
export async function holdFile(
  files: StoreFiles,
  file: FileRef,
  signal: AbortSignal = new AbortController().signal,
): Promise<void> {
  const hashes: Uint8Array[] = [];
  for await (const blob of files.fetcher.blobsOf(file, { signal })) hashes.push(await files.addBlob(blob));
  await files.addFile(file.size, hashes.slice(1));
}
