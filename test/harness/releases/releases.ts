/** The earlier releases, whose programs and data must keep working. */
import { execFileSync } from "node:child_process";
import { join } from "node:path";
import { effort } from "../effort.ts";

export interface ReleaseSource {
  readonly commit: string;
  /** The version in its manifests. Release 0.2 calls itself 0.1.0 too. */
  readonly version: string;
  /** The packages that tests install, without `@lattice/`. */
  readonly packages: readonly string[];
}

const FOR_APPS = ["app", "browser", "cli", "runtime"];

export const RELEASE_SOURCES = {
  "0.1": { commit: "7dd3041", version: "0.1.0", packages: ["cli"] },
  "0.2": { commit: "a12e7a6", version: "0.1.0", packages: ["browser", "cli"] },
  "0.3": { commit: "6060278", version: "0.3.0", packages: FOR_APPS },
  "0.4": { commit: "091333b8", version: "0.4.0", packages: [...FOR_APPS, "bindings"] },
  "0.5": { commit: "219056ba", version: "0.5.0", packages: [...FOR_APPS, "bindings", "create"] },
} as const satisfies Record<string, ReleaseSource>;

export type Release = keyof typeof RELEASE_SOURCES;

/** Oldest first. */
export const RELEASES = Object.keys(RELEASE_SOURCES) as readonly Release[];

/** Any release after the first, which had only the command. */
export type LaterRelease = Exclude<Release, "0.1">;

export const LATEST_RELEASE = RELEASES.at(-1) as LaterRelease;

/** The release `first` and all later ones, oldest first. */
export function releasesFrom(first: LaterRelease): readonly LaterRelease[] {
  return RELEASES.slice(RELEASES.indexOf(first)) as LaterRelease[];
}

export function isBefore(release: Release, other: Release): boolean {
  return RELEASES.indexOf(release) < RELEASES.indexOf(other);
}

/**
 * Chooses the releases for a test that repeats one story. Soak runs all. Other runs take the latest one, and those
 * that differ from it in the subject of the test.
 */
export function sampleOf<Some extends Release>(
  releases: readonly Some[],
  differing: readonly NoInfer<Some>[] = [],
): readonly Some[] {
  const usual = releases.filter((release) => release === LATEST_RELEASE || differing.includes(release));
  return effort(usual, releases);
}

/** Unpacks the directories, exports and snapshots that a release has written. */
export function unpackReleasedData(release: Release, directory: string): void {
  const archive = join(import.meta.dirname, `../../released/data/${release}.tar.xz`);
  execFileSync("tar", ["-xJf", archive, "-C", directory]);
}
