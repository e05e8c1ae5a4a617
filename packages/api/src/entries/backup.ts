/** Checks and imports the files that `StoreService.Export` writes. */
export { importExport, verifyExport, type Imported } from "@lattice/rpc/backup";
