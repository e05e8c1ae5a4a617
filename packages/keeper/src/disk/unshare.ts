import { existsSync } from "node:fs";
import { copyFile, readdir, stat } from "node:fs/promises";
import { dirname, join } from "node:path";
import { system } from "@lattice/system";
import { DATABASE } from "./layout.ts";

/** A generation of a backup shares its files with the others, and a keeper changes databases in place. */
export async function unshare(directory: string): Promise<void> {
  for (const entry of existsSync(directory) ? await readdir(directory, { withFileTypes: true }) : []) {
    const path = join(directory, entry.name);
    if (entry.isDirectory() && entry.name !== "files") await unshare(path);
    if (
      !/\.(db|journal)$/.test(entry.name) ||
      (await stat(path)).nlink === 1 ||
      (await isBeingArchived(path))
    )
      continue;
    await copyFile(path, `${path}.partial`);
    await system.syncInBackground(`${path}.partial`);
    await system.renameInBackground(`${path}.partial`, path);
  }
}

/** After a crash in a switch, the log and the newest archive are one file. The store finds that by their inodes. */
async function isBeingArchived(path: string): Promise<boolean> {
  const names = (await readdir(dirname(path))).filter((name) => DATABASE.test(name));
  const inodes = await Promise.all(
    names.map(async (name) => (await stat(join(dirname(path), name), { bigint: true })).ino),
  );
  return new Set(inodes).size < inodes.length;
}
