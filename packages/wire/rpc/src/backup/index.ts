/** Checks and imports the files that `StoreService.Export` writes. */
export { EXPORT_MAGIC, readExport, verifyExport } from "./export-file.ts";
export { importExport, type Imported, type ImportOptions } from "./import-export.ts";
