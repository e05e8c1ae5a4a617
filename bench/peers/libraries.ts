/**
 * Installs and loads the other libraries. They are outside the workspace, so the normal install does not fetch
 * them. Their types are missing for the same reason, so each caller declares the part that it uses.
 */
import { spawnSync } from "node:child_process";
import { existsSync, readFileSync, writeFileSync } from "node:fs";
import { createRequire } from "node:module";
import { join, relative } from "node:path";

export function installLibraries(folder = import.meta.dirname): void {
  const lock = readFileSync(join(folder, "package-lock.json"), "utf8");
  const installed = join(folder, "node_modules", ".installed-lock.json");
  if (existsSync(installed) && readFileSync(installed, "utf8") === lock) return;
  console.error(`Installing the other libraries in ${join(relative(".", folder), "node_modules")}`);
  const { status } = spawnSync("npm ci --ignore-scripts --loglevel=error", {
    cwd: folder,
    shell: true,
    stdio: ["ignore", "ignore", "inherit"],
  });
  if (status !== 0)
    throw new Error("cannot install the other libraries; check that npm reaches its registry");
  writeFileSync(installed, lock);
}

export function importLibrary<T>(name: string): Promise<T> {
  return import(name) as Promise<T>;
}

export function requireLibrary<T>(name: string): T {
  return createRequire(import.meta.url)(name) as T;
}
