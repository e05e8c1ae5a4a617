export type { BlobStorage } from "./disk/blob-storage.ts";
export type { FileGroup } from "./copies/census.ts";
export { isUnavailable } from "./is-unavailable.ts";
export { NodeFiles, type Files, type FilesHost } from "./files.ts";
export { joinNotes, splitNotes } from "./note-entries.ts";
export type { FilesStatus, FileStatus, StoreFiles } from "./store-files.ts";
export { keyOf as fileKeyOf } from "./disk/chunk-list.ts";
export { FILES_PROTOCOL } from "./wire/protocol.ts";
export type { FetchMode, Reference, StoreHost } from "./store-host.ts";
