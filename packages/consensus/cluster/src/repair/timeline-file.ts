/** `log/timelines`: how far each member has got. It is in the log's directory, so that it is moved and copied with it. */
import { readFile, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { LatticeError } from "@lattice/model";
import type { TimelineFile } from "@lattice/raft-node";
import { syncInBackground } from "@lattice/storage";
import { system } from "@lattice/system";

const NAME = "timelines";

export function timelineFile(logDirectory: string, isInPlace: () => boolean = () => true): TimelineFile {
  const path = join(logDirectory, NAME);
  return {
    read: () =>
      readFile(path).catch((error: NodeJS.ErrnoException) => {
        if (error.code !== "ENOENT") throw LatticeError.from(error);
        return undefined;
      }),
    async write(bytes) {
      // Newer timelines would hide that an old copy has replaced the directory.
      if (!isInPlace()) throw new LatticeError("failed-precondition", `${logDirectory} was replaced`);
      await writeFile(`${path}.new`, bytes, { mode: 0o600, flush: true });
      await system.renameInBackground(`${path}.new`, path);
      await syncInBackground(logDirectory);
    },
  };
}

export function timelineDamageText(logDirectory: string, copies: "one" | "both"): string {
  const outcome =
    copies === "one"
      ? "is repaired from its second copy"
      : "cannot be repaired, so the others may take this member for a restored one";
  return `${join(logDirectory, NAME)} is damaged, and ${outcome}: check the disk of this machine`;
}
