/** Finds Lattice's packages if they are files, and not in a registry. */
import { existsSync, readFileSync } from "node:fs";
import { dirname, join, resolve, sep } from "node:path";

/** `home` is where this package is installed. npx and its kin note in a package.json where they got it from. */
export function ownTarballFolder(home: string): string | undefined {
  const project = home.slice(0, Math.max(0, home.indexOf(`${sep}node_modules${sep}`)));
  const path = join(project, "package.json");
  if (project === "" || !existsSync(path)) return undefined;
  const { dependencies, devDependencies } = JSON.parse(readFileSync(path, "utf8")) as Record<
    string,
    Record<string, string> | undefined
  >;
  const source = { ...dependencies, ...devDependencies }["@lattice/create"];
  return source?.startsWith("file:") ? dirname(resolve(project, source.slice("file:".length))) : undefined;
}

export function findTarball(folder: string, name: string, version: string): string {
  const path = join(folder, `${name.slice(1).replace("/", "-")}-${version}.tgz`);
  if (!existsSync(path))
    throw new Error(`${path} is missing: pack all packages, as docs/start/app.md of Lattice shows`);
  return path;
}
