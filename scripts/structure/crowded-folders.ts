/** Finds folders with more source files than a person takes in at a glance. */
import { posix } from "node:path";

const FILE_COUNT_MAX = 24;

export function findCrowdedFolders(files: readonly string[]): string[] {
  return [...Map.groupBy(files, (file) => posix.dirname(file))]
    .filter(([, { length }]) => length > FILE_COUNT_MAX)
    .map(
      ([folder, { length }]) =>
        `${folder}: has ${length} files; sort them into folders of at most ${FILE_COUNT_MAX}`,
    );
}
