export type { BlobStorage } from "./blob-storage.ts";
export { Files, isLost, type FilesHost } from "./files.ts";
export type { FetchMode } from "./notes.ts";
export type { FilesStatus, FileStatus, StoreFiles } from "./store-files.ts";
