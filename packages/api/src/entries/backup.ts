/** Checks and imports the files that `StoreService.Export` writes. */
export {
  EXPORT_MAGIC,
  importExport,
  verifyExport,
  type Imported,
  type ImportOptions,
} from "@lattice/rpc/backup";
