/** `log/timelines`: how far each member has got. It is in the log's directory, so that it is moved and copied with it. */
import { readFile, rename, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { LatticeError } from "@lattice/model";
import type { TimelineFile } from "@lattice/raft-node";
import { syncInBackground } from "@lattice/storage";

export function timelineFile(logDirectory: string): TimelineFile {
  const path = join(logDirectory, "timelines");
  return {
    read: () =>
      readFile(path).catch((error: NodeJS.ErrnoException) => {
        if (error.code !== "ENOENT") throw LatticeError.from(error);
        return undefined;
      }),
    async write(bytes) {
      await writeFile(`${path}.new`, bytes, { mode: 0o600, flush: true });
      await rename(`${path}.new`, path);
      await syncInBackground(logDirectory);
    },
  };
}
