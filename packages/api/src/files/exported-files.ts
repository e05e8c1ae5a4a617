/** The files of one store that go into an export. */
import { isUnavailable, type Reference } from "@lattice/files";
import type { FileRef } from "@lattice/model";
import { FILE_PREFIX_BYTES, filePrefix, filePrefixes, riskText, type ExportedPart } from "@lattice/node";

export interface ExportedFiles {
  readonly blobs: AsyncIterable<Uint8Array>;
  /** For `ExportedStore.files`. */
  readonly prefixes: Uint8Array;
  /** For `ExportHeader.missing`. */
  readonly missing: readonly string[];
}

/**
 * Fetches the files that are not here. It leaves out those of `earlier`, and those that nobody online has. It reads each
 * file twice, because the header must name a damaged one before the content begins.
 */
export async function gatherFiles(
  { files: all, references, path }: ExportedPart,
  { earlier: prefixesBefore, signal }: { earlier: Uint8Array; signal: AbortSignal },
): Promise<ExportedFiles> {
  const earlier = filePrefixes(prefixesBefore);
  const files: FileRef[] = [];
  const lost: Reference[] = [];
  const prefixes = new Uint8Array(references.length * FILE_PREFIX_BYTES);
  let keptCount = 0;
  for (const reference of references) {
    const { file } = reference;
    const prefix = file.hash.subarray(0, FILE_PREFIX_BYTES);
    try {
      if (!earlier.has(filePrefix(file))) {
        for await (const _ of all!.fetcher.blobsOf(file, { signal, isPassive: lost.length > 0 }));
        files.push(file);
      }
      prefixes.set(prefix, keptCount++ * FILE_PREFIX_BYTES);
    } catch (error) {
      if (!isUnavailable(error)) throw error;
      lost.push(reference);
    }
  }
  async function* blobs(): AsyncIterable<Uint8Array> {
    for (const file of files) yield* all!.fetcher.blobsOf(file, { signal });
  }
  const text = `the content of ${riskText({ path, kind: "files", files: lost })}, which no member online has`;
  return {
    blobs: blobs(),
    prefixes: prefixes.subarray(0, keptCount * FILE_PREFIX_BYTES),
    missing: lost.length > 0 ? [text] : [],
  };
}
