/** Installs the packages of the previous release at their first use, as its users did. */
import { spawnSync } from "node:child_process";
import { existsSync, mkdirSync, renameSync, rmSync } from "node:fs";
import { join } from "node:path";
import { root } from "../../../scripts/run.ts";
import { PREVIOUS_RELEASE, type PreviousPackage } from "./previous-release.ts";
import { previousTarball } from "./tarballs.ts";

/** The path of the command's program, for `node`. */
export function previousCommand(): string {
  return join(previousPackages(["cli"]), "node_modules/@lattice/cli/dist/lattice.js");
}

/** Installs packages such as `["app", "runtime"]` together, once per checkout. Returns the folder with their `node_modules`. */
export function previousPackages(names: readonly PreviousPackage[]): string {
  const folder = join(root, "node_modules/.cache", ["lattice", ...names, PREVIOUS_RELEASE.commit].join("-"));
  if (existsSync(folder)) return folder;
  installTarballs(names.map(previousTarball), folder);
  return folder;
}

export function installTarballs(tarballs: readonly string[], folder: string): void {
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
  if (status !== 0) {
    rmSync(fresh, { recursive: true, force: true });
    const advice = 'if a file is damaged, delete it, and run "npm run released"';
    throw new Error(`cannot install ${tarballs.join(", ")}: ${advice}\n${stderr}`);
  }
  try {
    renameSync(fresh, folder);
  } catch (error) {
    // Another test file was faster.
    rmSync(fresh, { recursive: true, force: true });
    if (!existsSync(folder)) throw error;
  }
}
