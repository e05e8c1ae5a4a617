/**
 * Finds the packed packages of a release. `pnpm released` builds them from the release's commit, unless the folder
 * `../shared/released` beside the checkout has them.
 */
import { existsSync } from "node:fs";
import { join } from "node:path";
import { root } from "../../../scripts/run.ts";
import { RELEASE_SOURCES, type Release, type ReleaseSource } from "./releases.ts";

const SHARED = join(root, "../shared/released");

/** Returns the path of a package such as `cli`, or throws if the release is not built. */
export function releasedTarball(release: Release, name: string): string {
  const { packages }: ReleaseSource = RELEASE_SOURCES[release];
  // The shared folder has further packages. A test that used one would fail only in a checkout without that folder.
  if (!packages.includes(name))
    throw new Error(`release ${release} is built without "${name}": add it to RELEASE_SOURCES`);

  const folder = tarballFolder(release);
  if (folder === undefined) throw new Error(`release ${release} is not built: run "npm run released"`);
  return join(folder, tarballName(release, name));
}

/** The folder that has all packages of a release, if there is one. */
export function tarballFolder(release: Release): string | undefined {
  const { commit, packages } = RELEASE_SOURCES[release];
  // That folder has the first release at its top, and each later one under its commit.
  const shared = release === "0.1" ? SHARED : join(SHARED, commit);
  const isComplete = (folder: string): boolean =>
    packages.every((name) => existsSync(join(folder, tarballName(release, name))));
  return [shared, builtFolder(release)].find(isComplete);
}

/** Where `pnpm released` keeps the packages that it has built. */
export function builtFolder(release: Release): string {
  return join(root, "node_modules/.cache/released", RELEASE_SOURCES[release].commit);
}

export function tarballName(release: Release, name: string): string {
  return `lattice-${name}-${RELEASE_SOURCES[release].version}.tgz`;
}
