/** Computes the checksums of a file that has none, or that release 0.1 or 0.2 has written to. */
import { CheckedRows, sumOf, SUMS_PREFIX } from "./checked-rows.ts";
import { copyRows } from "../copy-rows.ts";
import { openRoot, type RootOptions } from "../databases.ts";
import { NOTES, Notes } from "../notes.ts";
import { PlainRows, type Root } from "../rows.ts";
import { databaseNames } from "./verify-file.ts";

/** The file must be closed. The checksums count from the last transaction on, so a crash does no harm. */
export function addChecksums(options: RootOptions, bytes: number): void {
  // Other programs may have made more tables than this one opens.
  const tables = databaseNames(options.path).filter((name) => !name.startsWith(SUMS_PREFIX));
  const root = openRoot({ ...options, tables }, bytes);
  try {
    const rows = new PlainRows(root, NOTES);
    const notes = new Notes(rows);
    const generation = notes.read("generation");
    root.transactionSync(() => notes.writeGeneration(generation, { isChecked: false }));
    for (const name of tables.filter((each) => each !== NOTES)) {
      const rowBytes = addTo(root, name);
      root.transactionSync(() => notes.write(`bytes/${name}`, rowBytes));
    }
    addTo(root, NOTES);
    const checked = new Notes(new CheckedRows(rows, new PlainRows(root, SUMS_PREFIX + NOTES)));
    root.transactionSync(() => checked.writeGeneration(generation, { isChecked: true }));
  } finally {
    void root.close();
  }
}

/** Returns the size of all keys and values. */
function addTo(root: Root, name: string): number {
  const sums = new PlainRows(root, SUMS_PREFIX + name);
  sums.clear();
  let bytes = 0;
  copyRows(new PlainRows(root, name), root, ({ key, value }) => {
    sums.append(key, sumOf(value));
    bytes += key.length + value.length;
  });
  return bytes;
}
