/** The files of one store that go into an export. */
import { isLost, type StoreFiles } from "@lattice/files";
import { bytesKey, counted, type FileRef } from "@lattice/model";

/** An export names the files that it or its predecessors contain by this much of their hashes. */
const PREFIX_BYTES = 16;

export interface ExportedFiles {
  readonly blobs: AsyncIterable<Uint8Array>;
  /** For `ExportedStore.files`. */
  readonly prefixes: Uint8Array;
  readonly warnings: readonly string[];
}

/** Fetches the files that are not here. It leaves out those of `earlier`, and those that nobody online has. */
export async function gatherFiles(
  { fetcher }: StoreFiles,
  wish: { name: string; wanted: readonly FileRef[]; earlier: Uint8Array; signal: AbortSignal },
): Promise<ExportedFiles> {
  const earlier = new Set<string>();
  for (let at = 0; at < wish.earlier.length; at += PREFIX_BYTES)
    earlier.add(bytesKey(wish.earlier.subarray(at, at + PREFIX_BYTES)));
  const files: FileRef[] = [];
  const prefixes = new Uint8Array(wish.wanted.length * PREFIX_BYTES);
  let [keptCount, lostCount] = [0, 0];
  for (const file of wish.wanted) {
    const prefix = file.hash.subarray(0, PREFIX_BYTES);
    try {
      if (!earlier.has(bytesKey(prefix))) {
        await fetcher.fetch(file, { signal: wish.signal, isPassive: lostCount > 0 });
        files.push(file);
      }
      prefixes.set(prefix, keptCount++ * PREFIX_BYTES);
    } catch (error) {
      if (!isLost(error)) throw error;
      lostCount += 1;
    }
  }
  const warning = `the export lacks the content of ${counted(lostCount, "file")} of "${wish.name}" that no member online has: see "store files", and export again later`;
  async function* blobs(): AsyncIterable<Uint8Array> {
    for (const file of files) yield* fetcher.blobsOf(file, { signal: wish.signal });
  }
  return {
    blobs: blobs(),
    prefixes: prefixes.subarray(0, keptCount * PREFIX_BYTES),
    warnings: lostCount > 0 ? [warning] : [],
  };
}
