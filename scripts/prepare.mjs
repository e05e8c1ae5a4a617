// Builds the command when npm or pnpm installs this repository from its git URL. They then pack it as package.json says.
// An install in a checkout does nothing here. Plain JavaScript, for every version of Node.
import { spawnSync } from "node:child_process";
import { cpSync, existsSync, mkdirSync, readFileSync, realpathSync, rmSync, unlinkSync } from "node:fs";
import { join, resolve } from "node:path";
import { fetchPnpm } from "./fetch-pnpm.mjs";

const { env } = process;
const isWindows = process.platform === "win32";
const manifest = JSON.parse(readFileSync("package.json", "utf8"));

// pnpm installs the workspace and runs `prepack`. npm runs `prepare` twice: in an inner install, then before it packs.
if (env.npm_lifecycle_event === "prepack") {
  build();
} else if (env._PACOTE_NO_PREPARE_) {
  await install();
  build();
} else if (/[/\\]git-clone[^/\\]+$/.test(process.cwd())) {
  replaceGlobalLink();
}

async function install() {
  rmSync("node_modules", { recursive: true, force: true });
  // The lock file comes from the same commit as this script. The hashes of the packages are still checked.
  const flags = ["--frozen-lockfile", "--trust-lockfile", "--ignore-scripts"];
  const filters = [
    `--filter=${manifest.name}`,
    "--filter-prod=@lattice/cli...",
    "--filter-prod=@lattice/web...",
  ];
  run(await fetchPnpm(), ["install", ...flags, ...filters]);
}

/** On Linux, `node` is now the one in node_modules. */
function build() {
  run("node", ["--import", "./scripts/need-node.mjs", "scripts/build-from-git.ts"]);
}

/**
 * npm passes `--global` on to its inner install, which replaces the package's folder with a link to this temporary
 * clone. That would leave no command. This restores the folder, with the native code that npm had put there.
 */
function replaceGlobalLink() {
  const folder = join(
    env.npm_config_global_prefix ?? "",
    isWindows ? "" : "lib",
    "node_modules",
    manifest.name,
  );
  if (!existsSync(folder) || realpathSync(folder) !== realpathSync(".")) return;
  unlinkSync(folder);
  mkdirSync(folder);
  for (const name of Object.keys(manifest.optionalDependencies)) {
    const from = resolve("node_modules", name);
    if (existsSync(from)) cpSync(realpathSync(from), join(folder, "node_modules", name), { recursive: true });
  }
}

function run(program, args) {
  const { status, error } = spawnSync(program, args, {
    stdio: "inherit",
    env: { ...env, CI: "true" },
  });
  if (error !== undefined) console.error(`cannot run ${program}: ${error.message}`);
  if (status !== 0) process.exit(1);
}
