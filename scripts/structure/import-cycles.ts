/**
 * Finds files that import each other in a circle. Type imports and dynamic imports count too: they load fine, but a reader
 * still cannot understand one of the files without all the others. The layers already rule out circles between packages.
 */
import { posix } from "node:path";
import { readSourceOnce } from "./read-source.ts";

/** Returns one line for each import that closes a circle. */
export function findImportCycles(root: string, files: readonly string[]): string[] {
  const unvisited = new Set(files);
  const path: string[] = [];
  const errors: string[] = [];
  const visit = (file: string): void => {
    if (path.includes(file)) {
      const circle = [...path.slice(path.indexOf(file) + 1), file];
      const names = circle.map((each) => posix.relative(posix.dirname(file), each));
      errors.push(`${file}: imports itself through ${names.join(" -> ")}`);
    }
    if (!unvisited.delete(file)) return;
    path.push(file);
    for (const specifier of new Set(readSourceOnce(root, file).imports)) {
      if (specifier.startsWith(".")) visit(posix.join(posix.dirname(file), specifier));
    }
    path.pop();
  };
  for (const file of files) visit(file);
  return errors;
}
