import { mkdir, statfs, writeFile } from "node:fs/promises";
import { join } from "node:path";

/** The free bytes in the directory of the caches. It is created again if somebody has deleted it. */
export async function cacheRoomBytes(directory: string): Promise<number> {
  try {
    await mkdir(directory, { recursive: true, mode: 0o700 });
    await writeFile(
      join(directory, "README"),
      "The keeper loads these files from its database and its bucket. They need no backup.\n",
    );
    const { bavail, bsize, blocks } = await statfs(directory);
    // Some file systems do not report their size.
    return blocks === 0 ? Infinity : bavail * bsize;
  } catch {
    // A dead disk counts as a full one.
    return 0;
  }
}
