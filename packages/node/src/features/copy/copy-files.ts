/** Gives a copy of a store the content of its files, and finds those that no member online has. */
import { isUnavailable, type FileStatus, type StoreFiles } from "@lattice/files";
import { toHex, type FileRef } from "@lattice/model";

interface Fetching {
  readonly signal: AbortSignal;
  readonly isPassive: boolean;
}

/** Fetches the files that the original lacks. Returns the names of those that it cannot get. */
export async function fetchFiles(source: StoreFiles, signal: AbortSignal): Promise<string[]> {
  const absent = (await source.status()).files.filter(({ isHere }) => !isHere);
  return await namesOfLost(absent, signal, (file, how) => source.fetcher.fetch(file, how));
}

/** Returns the names of the files that the copy refers to and has not got. */
export async function copyFiles(
  { source, target }: { readonly source: StoreFiles; readonly target: StoreFiles },
  signal: AbortSignal,
): Promise<string[]> {
  const lost = await namesOfLost((await target.status()).files, signal, async (file, how) => {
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
      if (names.length === 0) lost.push(toHex(file.hash).slice(0, 8));
    }
  }
  return lost.sort();
}
