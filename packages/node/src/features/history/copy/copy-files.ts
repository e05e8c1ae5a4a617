/** Gives a copy of a store the content of its files, and finds those that no member online has. */
import { isUnavailable, type FileStatus, type StoreFiles } from "@lattice/files";
import { bytesKey, HASH_BYTES, LatticeError, type FileRef } from "@lattice/model";
import { shortForm } from "@lattice/model/internal/short-form";
import type { Rewrite } from "@lattice/kernel/internal/copy-content";

interface Pair {
  readonly source: StoreFiles;
  readonly target: StoreFiles;
}

export type NewHashes = ReadonlyMap<string, Uint8Array>;

interface Fetching {
  readonly signal: AbortSignal;
  readonly isPassive: boolean;
}

/** Fetches the files that the original lacks. Returns the names of those that it cannot get. */
export async function fetchFiles(source: StoreFiles, signal: AbortSignal): Promise<string[]> {
  const absent = (await source.status()).files.filter(({ isHere }) => !isHere);
  return await namesOfLost(absent, signal, (file, how) => source.fetcher.fetch(file, how));
}

/**
 * For a copy that has other keys, or none. The files then get other hashes, so they come before the writes. Returns the function that
 * puts the new hashes into a payload.
 */
export async function recodeFiles(pair: Pair, signal: AbortSignal): Promise<Rewrite> {
  return rewriteOf(await recodeEach(pair, (await pair.source.status()).files, signal));
}

/** Returns the new hash of each file that was available, by the `bytesKey` of its old one. */
export async function recodeEach(
  { source, target }: Pair,
  files: readonly FileStatus[],
  signal: AbortSignal,
): Promise<NewHashes> {
  const newHashes = new Map<string, Uint8Array>();
  await namesOfLost(files, signal, async (file, how) => {
    const hashes: Uint8Array[] = [];
    for await (const chunk of source.fetcher.read(file, how)) hashes.push(await target.addChunk(chunk));
    newHashes.set(bytesKey(file.hash), (await target.addFile(file.size, hashes)).hash);
  });
  return newHashes;
}

export function rewriteOf(newHashes: NewHashes): Rewrite {
  const rewrite = (value: unknown): unknown => {
    if (value instanceof Uint8Array)
      return (value.length === HASH_BYTES && newHashes.get(bytesKey(value))) || value;
    if (typeof value !== "object" || value === null) return value;
    if (Array.isArray(value)) return value.map(rewrite);
    return Object.fromEntries(Object.entries(value).map(([name, each]) => [name, rewrite(each)]));
  };
  return (payload) => (newHashes.size === 0 ? payload : (rewrite(payload) as object));
}

/** Returns the names of the files that the copy refers to and has not got. */
export async function copyFiles(
  { source, target }: Pair,
  signal: AbortSignal,
  { isRecoded }: { readonly isRecoded: boolean },
): Promise<string[]> {
  const absent = (await target.status()).files.filter(({ isHere }) => !isHere);
  const lost = await namesOfLost(absent, signal, async (file, how) => {
    if (isRecoded) throw new LatticeError("unavailable", "the file was not there when the copy began");
    for await (const blob of source.fetcher.blobsOf(file, how)) await target.addBlob(blob);
  });
  await target.flush();
  return lost;
}

async function namesOfLost(
  files: readonly FileStatus[],
  signal: AbortSignal,
  get: (file: FileRef, how: Fetching) => Promise<void>,
): Promise<string[]> {
  const lost: string[] = [];
  for (const { file, names } of files) {
    try {
      // After one failure, members that are offline are not dialled again.
      await get(file, { signal, isPassive: lost.length > 0 });
    } catch (error) {
      if (!isUnavailable(error)) throw error;
      for (const name of names) lost.push(new TextDecoder().decode(name));
      if (names.length === 0) lost.push(shortForm(file.hash));
    }
  }
  return lost.sort();
}
