/** The files of one store that go into an export. */
import { isLost, type Reference } from "@lattice/files";
import { bytesKey, type FileRef } from "@lattice/model";
import { riskText, type ExportedPart } from "@lattice/node";

/** An export names the files that it or its predecessors contain by this much of their hashes. */
const PREFIX_BYTES = 16;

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
  const earlier = new Set<string>();
  for (let at = 0; at < prefixesBefore.length; at += PREFIX_BYTES)
    earlier.add(bytesKey(prefixesBefore.subarray(at, at + PREFIX_BYTES)));
  const files: FileRef[] = [];
  const lost: Reference[] = [];
  const prefixes = new Uint8Array(references.length * PREFIX_BYTES);
  let keptCount = 0;
  for (const reference of references) {
    const { file } = reference;
    const prefix = file.hash.subarray(0, PREFIX_BYTES);
    try {
      if (!earlier.has(bytesKey(prefix))) {
        for await (const _ of all!.fetcher.blobsOf(file, { signal, isPassive: lost.length > 0 }));
        files.push(file);
      }
      prefixes.set(prefix, keptCount++ * PREFIX_BYTES);
    } catch (error) {
      if (!isLost(error)) throw error;
      lost.push(reference);
    }
  }
  async function* blobs(): AsyncIterable<Uint8Array> {
    for (const file of files) yield* all!.fetcher.blobsOf(file, { signal });
  }
  const text = `the content of ${riskText({ path, kind: "files", files: lost })}, which no member online has`;
  return {
    blobs: blobs(),
    prefixes: prefixes.subarray(0, keptCount * PREFIX_BYTES),
    missing: lost.length > 0 ? [text] : [],
  };
}
