// Plain JavaScript, for every version of Node.
import { spawnSync } from "node:child_process";
import { existsSync, mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { fileURLToPath, pathToFileURL } from "node:url";

const root = fileURLToPath(new URL("..", import.meta.url));

/**
 * Returns the path of this checkout's pnpm, which npm downloads the first time. `npx pnpm` is not enough: pnpm puts its
 * program in place with an install script, which npm 12 does not run.
 *
 * @returns {Promise<string>}
 */
export async function fetchPnpm() {
  // The version is not in `packageManager`, which would make a user's pnpm download a second one.
  const { config } = JSON.parse(readFileSync(join(root, "package.json"), "utf8"));
  const folder = join(root, "node_modules/.cache", config.pnpm);
  const mark = join(folder, "complete");
  if (!existsSync(mark)) {
    install(config.pnpm, folder);
    writeFileSync(mark, "");
  }
  const { resolveInstalledBinary } = await import(
    pathToFileURL(join(folder, "node_modules/pnpm/native-binary.mjs")).href
  );
  return (
    resolveInstalledBinary() ??
    fail(`${folder} has no pnpm for ${process.platform} on ${process.arch}: delete it, and try again`)
  );
}

/**
 * @param {string} name
 * @param {string} folder
 */
function install(name, folder) {
  mkdirSync(folder, { recursive: true });
  const flags = "--prefix=. --global=false --include=optional --ignore-scripts --no-audit --loglevel=error";
  // On Windows, npm is a script for the shell.
  const { status } = spawnSync(`npm install ${flags} ${name}`, {
    cwd: folder,
    shell: true,
    stdio: ["ignore", "ignore", "inherit"],
  });
  if (status !== 0) fail(`cannot download ${name}: check that npm reaches its registry, and try again`);
}

/**
 * @param {string} message
 * @returns {never}
 */
function fail(message) {
  console.error(`error: ${message}`);
  process.exit(1);
}
