export type { FilesCheck } from "./audit.ts";
export type { BlobStorage } from "./blob-storage.ts";
export { isLost } from "./fetcher.ts";
export { Files, type FilesHost } from "./files.ts";
export type { FilesStatus, FileStatus, StoreFiles } from "./store-files.ts";
export type { FetchMode, Reference } from "./store-host.ts";
