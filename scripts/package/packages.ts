import { join } from "node:path";
import { root } from "../run.ts";
import { packageFolder } from "../workspace.ts";
import { stageCommand } from "./command.ts";
import { LIBRARIES, stageLibrary } from "./library.ts";
import { pack } from "./pack.ts";
import { stageStarter } from "./starter.ts";

const PROGRAMS: Readonly<Record<string, typeof stageCommand>> = { cli: stageCommand, create: stageStarter };

/** All packages that are published, without `@lattice/`. Each comes after those that it needs. */
export const PACKAGES: readonly string[] = [
  ...LIBRARIES.map(({ folder }) => folder),
  ...Object.keys(PROGRAMS),
];

/** The paths of tarballs, by the names of their packages. */
export type Tarballs = ReadonlyMap<string, string>;

/** Packs into `dist`, and prints each path. */
export async function packAll(names: readonly string[]): Promise<Tarballs> {
  const tarballs = new Map<string, string>();
  for (const name of new Set(names)) {
    tarballs.set(name, await packOne(name, join(root, "dist")));
    console.log(tarballs.get(name));
  }
  return tarballs;
}

/** Returns the path of the tarball in `into`. */
export async function packOne(name: string, into: string): Promise<string> {
  const library = LIBRARIES.find(({ folder }) => folder === name);
  if (library === undefined) return await pack(PROGRAMS[name]!, { source: `apps/${name}`, into });
  return await pack((folder) => stageLibrary(library, folder), { source: packageFolder(name), into });
}
