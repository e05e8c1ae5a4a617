/** Replaces a file with a copy that has no unused pages. */
import { rmSync, statSync } from "node:fs";
import { rm } from "node:fs/promises";
import { dirname } from "node:path";
import { setImmediate } from "node:timers/promises";
import { LatticeError } from "@lattice/model";
import { copyInBackground } from "./background-merge.ts";
import { noRoom } from "./fault.ts";
import type { LmdbFile } from "./lmdb-file.ts";
import { MERGE_BYTES_MIN } from "./merger.ts";
import { syncInBackground } from "./journal/sync-in-background.ts";

/** A file is rewritten only if it has this much unused space. */
const DEFRAGMENTED_BYTES_MIN = 64 << 10;

export interface FileReaders {
  readonly hasViews: () => boolean;
  /** Resolves when a verification has closed its view; undefined if there is none. */
  readonly verified: () => Promise<void> | undefined;
}

/** There must be no merge in the meantime, so that the copy stays up to date. */
export async function defragmentFile(file: LmdbFile, { hasViews, verified }: FileReaders): Promise<void> {
  const { path } = file;
  const to = `${path}.copy`;
  rmSync(to, { force: true });
  const used = file.bytesUsed;
  if (file.bytes - used < DEFRAGMENTED_BYTES_MIN) return;
  if (file.bytesFree < used + MERGE_BYTES_MIN) throw noRoom(path);
  try {
    await file.lend((stamp) => copyInBackground({ path, stamp, tables: [...file.tables.keys()], to }));
    // The unused part of the file may be reserved space, or smaller than what the copy needed.
    if (statSync(to).size >= file.bytes) return;
    await verified();
    while (!hasViews() && !file.replaceBy(to)) await setImmediate();
    if (hasViews()) throw new LatticeError("in-use", `${path} is being read by a view`);
    await syncInBackground(dirname(path));
  } finally {
    await rm(to, { force: true });
  }
}
