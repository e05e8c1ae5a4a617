/** Tells which kind of program a directory belongs to, so that no other kind adds its files there. */
import { existsSync } from "node:fs";
import { join } from "node:path";
import { advice, LatticeError, reason } from "@lattice/model";

/** The file that each kind has in its directory. A keeper has `meta.db` only within each team. */
const MARKS = {
  "a node": "meta.db",
  "a keeper": "keeper.key",
  "a cluster member": "cluster.json",
  "a program's store": "intentions/log.db",
} as const;

export type DirectoryOwner = keyof typeof MARKS;

/** Throws if the directory belongs only to others. `mayShareWith` names a kind whose directory `owner` can use. */
export function refuseOthersDirectory(
  directory: string,
  { owner, mayShareWith }: { readonly owner: DirectoryOwner; readonly mayShareWith?: DirectoryOwner },
): void {
  const kinds = Object.keys(MARKS) as DirectoryOwner[];
  const found = kinds.filter((kind) => kind !== mayShareWith && existsSync(join(directory, MARKS[kind])));
  if (found.length === 0 || found.includes(owner)) return;
  throw new LatticeError(
    "failed-precondition",
    reason`${directory} belongs to ${found[0]!}, and ${owner} needs its own: ${advice("other-directory", "choose another directory")}`,
  );
}
