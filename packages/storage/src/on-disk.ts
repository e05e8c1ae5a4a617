/** `#on-disk` in Node: the exports that need files. */
export { claimDirectory, directoryError, type ClaimedDirectory } from "./claim-directory.ts";
export { refuseOthersDirectory } from "./directory-owner.ts";
export { createLmdbStorage, startMergeThread } from "./lmdb/background-merge.ts";
export { LmdbLoader } from "./lmdb/lmdb-loader.ts";
export { salvageLmdbStorage } from "./lmdb/damage/salvage.ts";
export {
  assertLmdbInPlace,
  copyLmdbStorage,
  openLmdbStorage,
  removeLmdbJournal,
  removeLmdbStorage,
  verifyLmdbStorage,
} from "./lmdb/lmdb-storage.ts";
export type { LmdbStorage, LmdbStorageOptions } from "./lmdb/lmdb-storage-options.ts";
export { makeDirectory, renameDurably, replaceFile, writePrivateFile } from "./durable-files.ts";
export { IGNORE_FILE, ignoreIfEmpty } from "./ignore-file.ts";
export { syncInBackground } from "./lmdb/journal/sync-in-background.ts";
export { refuseMissingMount } from "./mounts/missing-mount.ts";
export { realPath } from "./real-path.ts";
export { copyFiles as copyLmdbFiles } from "./lmdb/copy-files.ts";
