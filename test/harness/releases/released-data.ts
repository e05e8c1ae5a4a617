/** The data that each release has written. All of it must keep opening. */
import { execFileSync } from "node:child_process";
import { join } from "node:path";

/** Oldest first. */
export const RELEASES = ["0.1", "0.2", "0.3", "0.4", "0.5", "0.6"] as const;

export type Release = (typeof RELEASES)[number];

/** The release `first` and all later ones. */
export function releasesFrom(first: Release): readonly Release[] {
  return RELEASES.slice(RELEASES.indexOf(first));
}

/** The README in `test/released/data` says what each archive holds. */
type Archive = Release | `pages-${Release}` | `fleet-${Release}` | `${Release}-to-${Release}`;

export function unpackReleasedData(name: Archive, directory: string): void {
  const archive = join(import.meta.dirname, `../../released/data/${name}.tar.xz`);
  execFileSync("tar", ["-xJf", archive, "-C", directory]);
}
