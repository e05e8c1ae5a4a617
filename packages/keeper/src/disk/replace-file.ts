import { mkdir, open, rename } from "node:fs/promises";
import { dirname } from "node:path";
import { isOutOfRoom, LatticeError } from "@lattice/model";

/** Replaces a file atomically and durably, and creates its directory if necessary. Throws `disk-full`. */
export async function replaceFile(path: string, text: string): Promise<void> {
  const directory = dirname(path);
  try {
    const created = await mkdir(directory, { recursive: true, mode: 0o700 });
    {
      await using file = await open(`${path}.partial`, "w", 0o600);
      await file.writeFile(text);
      await file.datasync();
    }
    await rename(`${path}.partial`, path);
    await syncPath(directory);
    if (created !== undefined) await syncPath(dirname(directory));
  } catch (cause) {
    throw isOutOfRoom(cause)
      ? new LatticeError("disk-full", "the disk is full: free some space", { cause })
      : cause;
  }
}

export async function syncPath(path: string): Promise<void> {
  await using file = await open(path);
  await file.sync();
}
