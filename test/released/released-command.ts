/**
 * The packages of the releases. `LATTICE_RELEASED` names the command of release 0.1; the others are beside it. Default:
 * in `../shared/released`, beside the checkout. Without them, these tests are skipped.
 */
import { spawnSync } from "node:child_process";
import { existsSync, mkdirSync, renameSync, rmSync } from "node:fs";
import { dirname, join, resolve } from "node:path";

const root = join(import.meta.dirname, "../..");
const first = resolve(root, process.env["LATTICE_RELEASED"] ?? "../shared/released/lattice-cli-0.1.0.tgz");
/** Both releases call themselves 0.1.0, so release 0.2 is in a folder with the name of its commit. */
const of02 = (name: string): string => join(dirname(first), `a12e7a6/lattice-${name}-0.1.0.tgz`);
const commands = { "0.1": first, "0.2": of02("cli") };

export const isReleasedMissing = ![...Object.values(commands), of02("browser")].every(existsSync);

/** Installs the package once per checkout. Returns the path of its program for `node`. */
export function releasedCommand(release: keyof typeof commands): string {
  return installed(commands[release], `lattice-${release}`);
}

/** The same for `@lattice/browser` of release 0.2. Returns the path of its bundle. */
export function releasedPages(): string {
  return installed(of02("browser"), "lattice-browser-0.2", "browser/dist/index.js");
}

function installed(file: string, name: string, entry = "cli/dist/lattice.js"): string {
  const folder = join(root, "node_modules/.cache", name);
  const program = join(folder, "node_modules/@lattice", entry);
  if (existsSync(program)) return program;
  // A temporary folder, so that an interrupted run leaves nothing that looks complete.
  const fresh = `${folder}.${process.pid}`;
  mkdirSync(fresh, { recursive: true });
  const quiet = ["--no-audit", "--no-fund", "--no-package-lock", "--loglevel=error"];
  // Without a network, npm uses its cache or fails quickly.
  const flags = [...quiet, "--prefer-offline", "--fetch-retries=0"];
  const { status, stderr } = spawnSync("npm", ["install", ...flags, "--prefix", fresh, file], {
    cwd: fresh,
    encoding: "utf8",
  });
  if (status !== 0) throw new Error(`the released command cannot be installed: ${stderr}`);
  try {
    renameSync(fresh, folder);
  } catch (error) {
    // Another test file was faster.
    rmSync(fresh, { recursive: true, force: true });
    if (!existsSync(program)) throw error;
  }
  return program;
}
