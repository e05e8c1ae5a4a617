import { closeSync } from "node:fs";
import { mkdir, open } from "node:fs/promises";
import { dirname } from "node:path";
import { isOutOfRoom, LatticeError } from "@lattice/model";
import { system } from "@lattice/system";

/** Replaces a file atomically and durably, and creates its directory if necessary. Throws `disk-full`. */
export async function replaceFile(path: string, text: string): Promise<void> {
  const directory = dirname(path);
  try {
    const created = await mkdir(directory, { recursive: true, mode: 0o700 });
    {
      closeSync(system.openPrivate(`${path}.partial`, "w"));
      await using file = await open(`${path}.partial`, "r+");
      await file.writeFile(text);
      await file.datasync();
    }
    await system.renameInBackground(`${path}.partial`, path);
    await system.syncInBackground(directory);
    if (created !== undefined) await system.syncInBackground(dirname(directory));
  } catch (cause) {
    throw isOutOfRoom(cause)
      ? new LatticeError("disk-full", "the disk is full: free some space", { cause })
      : cause;
  }
}
