import { stageCommand } from "./command.ts";
import { LIBRARIES, stageLibrary } from "./library.ts";
import { pack } from "./pack.ts";
import { stageStarter } from "./starter.ts";

const PROGRAMS: Readonly<Record<string, typeof stageCommand>> = { cli: stageCommand, create: stageStarter };

/** All packages that are published, without `@lattice/`. */
export const PACKAGES: readonly string[] = [
  ...Object.keys(PROGRAMS),
  ...LIBRARIES.map(({ folder }) => folder),
];

/** Returns the path of the tarball in `into`. */
export async function packOne(name: string, into: string): Promise<string> {
  const library = LIBRARIES.find(({ folder }) => folder === name);
  return await pack(
    into,
    library === undefined ? PROGRAMS[name]! : (folder) => stageLibrary(library, folder),
  );
}
