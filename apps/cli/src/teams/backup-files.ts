/** The directory of a backup has one signed export for each root store. */
import { readdirSync } from "node:fs";
import { basename, join } from "node:path";
import { LatticeError, systemErrorName } from "@lattice/model";
import type { daemon } from "@lattice/proto";
import { storeKey } from "../session/store-key.ts";

/** The name of a team is secret, and can change. */
export function backupFileOf(directory: string, root: daemon.Store): string {
  return join(directory, `${root.ofAccount === true ? "account" : "team"}-${storeKey(root)}.lattice`);
}

/** Returns the id in the name of an account's file; undefined for other files. */
export function accountOfFile(path: string): string | undefined {
  return /^account-([\da-f-]{36})/.exec(basename(path))?.[1];
}

/** Skips hidden files, such as those that macOS adds on a USB stick. */
export function backupFilesIn(directory: string): string[] {
  try {
    const names = readdirSync(directory).filter((name) => /^[^.].*\.lattice$/.test(name));
    return names.sort().map((name) => join(directory, name));
  } catch (cause) {
    const code = systemErrorName(cause);
    if (code === "ENOENT" || code === "ENOTDIR") return [];
    throw new LatticeError(
      "failed-precondition",
      `cannot read ${directory} (${code}): check its permissions`,
      { cause },
    );
  }
}
