/** What the imports of the command and of a node's page share, so that they count, write and advise alike. */
export { CheckedVersions } from "./checked-versions.ts";
export { ImportWrites } from "./import-writes.ts";
export { KeyImport, LISTED_COUNT_MAX, type Comparison, type KeyChange, type Pair } from "./key-import.ts";
