/**
 * The packages and data of the releases. `LATTICE_RELEASED` names the command of release 0.1; the others are beside it. Default:
 * in `../shared/released`, beside the checkout. Without them, their tests are skipped.
 */
import { execFileSync, spawnSync } from "node:child_process";
import { existsSync, mkdirSync, renameSync, rmSync } from "node:fs";
import { dirname, join, resolve } from "node:path";

const root = join(import.meta.dirname, "../../..");
const first = resolve(root, process.env["LATTICE_RELEASED"] ?? "../shared/released/lattice-cli-0.1.0.tgz");

/** Release 0.2 calls itself 0.1.0 too, so later releases are in folders with the names of their commits. */
const TARBALLS = {
  "0.1": () => first,
  "0.2": (name: string) => join(dirname(first), `a12e7a6/lattice-${name}-0.1.0.tgz`),
  "0.3": (name: string) => join(dirname(first), `6060278/lattice-${name}-0.3.0.tgz`),
  "0.4": (name: string) => join(dirname(first), `091333b8/lattice-${name}-0.4.0.tgz`),
};

export type Release = keyof typeof TARBALLS;

/** Oldest first. */
export const RELEASES = Object.keys(TARBALLS) as readonly Release[];

export const isReleasedMissing = !Object.values(TARBALLS).every((tarball) => existsSync(tarball("cli")));

/** Unpacks the directories, exports and snapshots that a release has written. */
export function unpackReleasedData(release: Release, directory: string): void {
  const archive = join(dirname(first), `data-${RELEASES.indexOf(release) + 1}.tar.xz`);
  execFileSync("tar", ["-xJf", archive, "-C", directory]);
}

/** The path of the command's program, for `node`. */
export function releasedCommand(release: Release): string {
  return join(releasedPackages(release, ["cli"]), "node_modules/@lattice/cli/dist/lattice.js");
}

/** The path of the bundle of `@lattice/browser`. */
export function releasedPages(release: Exclude<Release, "0.1">): string {
  return join(releasedPackages(release, ["browser"]), "node_modules/@lattice/browser/dist/index.js");
}

/** Installs packages such as `["app", "browser"]` together, once per checkout. Returns the folder with their `node_modules`. */
export function releasedPackages(release: Release, names: readonly string[]): string {
  const folder = join(root, "node_modules/.cache", ["lattice", ...names, release].join("-"));
  if (!existsSync(folder)) install(names.map(TARBALLS[release]), folder);
  return folder;
}

function install(tarballs: readonly string[], folder: string): void {
  // A temporary folder, so that an interrupted run leaves nothing that looks complete.
  const fresh = `${folder}.${process.pid}`;
  mkdirSync(fresh, { recursive: true });
  const quiet = ["--no-audit", "--no-fund", "--no-package-lock", "--loglevel=error"];
  // Without a network, npm uses its cache or fails quickly.
  const flags = [...quiet, "--prefer-offline", "--fetch-retries=0"];
  const { status, stderr } = spawnSync("npm", ["install", ...flags, "--prefix", fresh, ...tarballs], {
    cwd: fresh,
    encoding: "utf8",
  });
  if (status !== 0) throw new Error(`cannot install ${tarballs.join(", ")}: ${stderr}`);
  try {
    renameSync(fresh, folder);
  } catch (error) {
    // Another test file was faster.
    rmSync(fresh, { recursive: true, force: true });
    if (!existsSync(folder)) throw error;
  }
}
