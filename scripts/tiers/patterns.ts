/** Short ways to write the glob patterns of test files. */

export function testsIn(...folders: readonly string[]): string[] {
  return folders.map((folder) => `${folder}/**/*.test.ts`);
}

/** `names` are paths or patterns below the folder, separated by spaces, and without the ending `.test.ts`. */
export function named(folder: string, names: string): string[] {
  return names.split(" ").map((name) => `${folder}/${name}.test.ts`);
}
