/** Keeps a data directory out of git. It has secret keys, and often lies among the files of a project. */
import { readdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";

export const IGNORE_FILE = ".gitignore";
const TEXT = "# This is a data directory of Lattice, with private keys.\n*\n";

/** Does nothing in a directory with other content, because git must still see that. `isOwn` names the caller's files. */
export function ignoreIfEmpty(directory: string, isOwn: (name: string) => boolean = () => false): void {
  if (readdirSync(directory).every((name) => isOwn(name) || ignoresItself(join(directory, name))))
    writeFileSync(join(directory, IGNORE_FILE), TEXT, { mode: 0o600 });
}

/** One data directory may lie in another, as the keeper's does during the development of an app. */
function ignoresItself(path: string): boolean {
  try {
    return readFileSync(join(path, IGNORE_FILE), "utf8") === TEXT;
  } catch {
    // Anything that cannot be read counts as other content.
    return false;
  }
}
