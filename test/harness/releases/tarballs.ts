/**
 * Finds the packed packages of the previous release. `pnpm released` builds them from its commit, unless
 * `LATTICE_PREVIOUS_RELEASE` names a folder that has them.
 */
import { existsSync } from "node:fs";
import { join, resolve } from "node:path";
import { root } from "../../../scripts/run.ts";
import { PREVIOUS_RELEASE, type PreviousPackage } from "./previous-release.ts";

const { commit, version, packages } = PREVIOUS_RELEASE;
const READY_FOLDER = process.env["LATTICE_PREVIOUS_RELEASE"];

/** Where `pnpm released` keeps the packages that it has built. */
export const BUILT_FOLDER = join(root, "node_modules/.cache/released", commit);

export function needsBuild(): boolean {
  return !READY_FOLDER && !packages.every((name) => existsSync(join(BUILT_FOLDER, tarballName(name))));
}

/** Returns the path of a package, or throws if it is missing. */
export function previousTarball(name: PreviousPackage): string {
  const path = resolve(root, READY_FOLDER || BUILT_FOLDER, tarballName(name));
  if (existsSync(path)) return path;
  throw new Error(
    READY_FOLDER
      ? `${path} does not exist: correct LATTICE_PREVIOUS_RELEASE, or unset it and run "npm run released"`
      : `release ${version} is not built: run "npm run released"`,
  );
}

export function tarballName(name: PreviousPackage): string {
  return `lattice-${name}-${version}.tgz`;
}
