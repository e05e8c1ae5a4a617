/**
 * The floors of `packages/node/src`: which of its folders may import which. `pnpm layers` checks them.
 *
 * A file may import files of its own folder, which includes the subfolders, and those of lower floors. Folders on the same floor do
 * not import each other. Type imports and dynamic imports count too, so a reader can understand a floor without those above it.
 */
import { globSync } from "node:fs";
import { join, posix, sep } from "node:path";
import { readSourceOnce } from "./read-source.ts";

const SOURCE = "packages/node/src";
const THIS_FILE = "scripts/structure/node-floors.ts";

/** Stands for the folder `assembly`, and for the files directly in `src` that put a node together or export it. */
const ASSEMBLY = "assembly";
const ASSEMBLY_FILES = /^(node|node-core|node-parts|index|internal-\w+|on-disk|no-disk)\.ts$/;
/** Stands for all other files directly in `src`, such as `feature.ts` and `limits.ts`. */
const BASICS = "basics";

type Floors = readonly (readonly string[])[];

/** From top to bottom. */
const NODE_FLOORS: Floors = [
  [ASSEMBLY],

  // Features that are built on a person's account.
  ["features/membership/lockout"],
  ["features/membership/account"],

  // Features that bring a whole team to a node.
  ["features/membership/joining", "features/history/copy", "features/secrecy/circles"],
  ["features/membership/admitting"],
  ["features/secrecy/encryption", "features/history/backup"],

  // Features that depend on who is a member.
  [
    "features/membership/retirements",
    "features/membership/lifecycle",
    "features/history/pruning",
    "features/secrecy/keepers",
    "features/health/diagnosis",
  ],
  ["features/membership/members", "features/membership/passkeys"],

  // Features that need little more than stores and sessions.
  [
    "features/copies/files",
    "features/copies/custody",
    "features/history/recovery",
    "features/membership/people",
    "features/secrecy/notices",
  ],
  ["features/copies/receipts", "features/health/upgrade", "features/health/clocks"],

  // The base, which knows no feature.
  ["reach"],
  ["sessions"],
  ["stores"],
  [BASICS],
];

/** Returns all violations. `root` is the folder of the workspace. */
export function checkNodeFloors(root: string, floors: Floors = NODE_FLOORS): string[] {
  const files = globSync("**/*.ts", { cwd: join(root, SOURCE) })
    .map((file) => file.replaceAll(sep, "/"))
    .sort();
  return [
    ...checkTable(floors, new Set(files.map(folderOf))),
    ...files.flatMap((file) => checkImports(root, file, floors)),
  ];
}

function checkTable(floors: Floors, folders: ReadonlySet<string>): string[] {
  const listed = floors.flat();
  const missing = [...folders].filter((folder) => !listed.includes(folder));
  const gone = listed.filter((folder) => !folders.has(folder));
  return [
    ...missing.map(
      (folder) => `${SOURCE}/${folder}: is on no floor; add it to ${THIS_FILE}, above all that it imports`,
    ),
    ...gone.map((folder) => `${THIS_FILE}: ${folder} has no source files; remove it from the table`),
  ];
}

function checkImports(root: string, file: string, floors: Floors): string[] {
  const { imports } = readSourceOnce(root, `${SOURCE}/${file}`);
  const relative = new Set(imports.filter((specifier) => specifier.startsWith(".")));
  return [...relative].flatMap((specifier) => {
    const importer = folderOf(file);
    const imported = folderOf(posix.join(posix.dirname(file), specifier));
    const place = forbiddenPlace(floors, importer, imported);
    if (place === undefined) return [];
    return (
      `${SOURCE}/${file}: ${importer} may not import "${specifier}", because ${imported} is on ${place} floor; ` +
      `declare the small interface that it needs and pass that in, or move the shared code down (see ${THIS_FILE})`
    );
  });
}

/** Says where the imported folder is, or returns undefined if the import is allowed. */
function forbiddenPlace(floors: Floors, importer: string, imported: string): string | undefined {
  const importerRow = floors.findIndex((floor) => floor.includes(importer));
  const importedRow = floors.findIndex((floor) => floor.includes(imported));
  // `checkTable` reports a folder that is missing, once and not for each import.
  const areListed = importerRow >= 0 && importedRow >= 0;
  if (!areListed || importer === imported || importedRow > importerRow) return undefined;
  return importedRow === importerRow ? "the same" : "a higher";
}

/** The name under which the table lists a file, whose path is relative to `src`. */
function folderOf(file: string): string {
  const folders = file.split("/").slice(0, -1);
  if (folders.length === 0) return ASSEMBLY_FILES.test(file) ? ASSEMBLY : BASICS;
  // A feature is two levels further down, in `features/TOPIC/NAME`.
  return folders.slice(0, folders[0] === "features" ? 3 : 1).join("/");
}
