/** Packs the previous release from its commit, with the scripts and the lockfile of that commit. */
import { spawnSync } from "node:child_process";
import { copyFileSync, mkdirSync, mkdtempDisposableSync, renameSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { delimiter, join } from "node:path";
import { askGit } from "../../../scripts/package/repository.ts";
import { root } from "../../../scripts/run.ts";
import { PREVIOUS_RELEASE } from "./previous-release.ts";
import { BUILT_FOLDER, tarballName } from "./tarballs.ts";

const { commit, version, packages } = PREVIOUS_RELEASE;

/** It needs `pnpm` on the PATH, where scripts/launch.mjs puts it. */
export function buildRelease(): void {
  // Outside this checkout, so that the release finds none of today's packages in a parent folder.
  using source = mkdtempDisposableSync(join(tmpdir(), "lattice-release-"));
  checkOut(source.path);
  runIn(source.path, ["pnpm", "install", "--frozen-lockfile"]);
  runIn(source.path, ["pnpm", "exec", "node", "scripts/package.ts", ...packages]);
  keepTarballs(join(source.path, "dist"));
}

/** Git runs in this checkout, so that a partial clone fetches the files that it lacks. */
function checkOut(into: string): void {
  const archive = join(into, "source.tar");
  const options = { cwd: root, encoding: "utf8" } as const;
  const { status, error, stderr } = spawnSync("git", ["archive", `--output=${archive}`, commit], options);
  if (status !== 0) {
    const cause = error?.message ?? stderr.split("\n")[0];
    const isShallow = askGit("rev-parse", "--is-shallow-repository") === "true";
    const advice = isShallow ? 'run "git fetch --unshallow"' : "use a clone of your own, with its history";
    throw new Error(`git cannot read commit ${commit} of release ${version} (${cause}): ${advice}`);
  }
  runIn(into, ["tar", "-xf", archive]);
  rmSync(archive);
}

/** The folder gets its name last, so an interrupted run leaves nothing that looks complete. */
function keepTarballs(from: string): void {
  const fresh = `${BUILT_FOLDER}.${process.pid}`;
  mkdirSync(fresh, { recursive: true });
  for (const name of packages) {
    const file = tarballName(name);
    copyFileSync(join(from, file), join(fresh, file));
  }
  rmSync(BUILT_FOLDER, { recursive: true, force: true });
  renameSync(fresh, BUILT_FOLDER);
}

function runIn(folder: string, command: readonly [string, ...string[]]): void {
  const [program, ...args] = command;
  const PATH = [join(folder, "node_modules/.bin"), process.env["PATH"]].join(delimiter);
  const env = { ...process.env, PATH, TURBO_TELEMETRY_DISABLED: "1" };
  const { status, signal, error, stdout, stderr } = spawnSync(program, args, {
    cwd: folder,
    env,
    encoding: "utf8",
  });
  if (signal !== null) throw new Error(`"${command.join(" ")}" was ended by ${signal}`);
  if (status !== 0) throw new Error(`"${command.join(" ")}" failed:\n${error?.message ?? stdout + stderr}`);
}
