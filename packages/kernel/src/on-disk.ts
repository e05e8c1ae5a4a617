/** `#on-disk` in Node: the exports that need files. */
export { loadIdentity, loadIdentitySeed, placeIdentitySeed, readIdentitySeed } from "./embed/identity.ts";
export { directoryPlace, storePaths } from "./embed/directory-place.ts";
export { beginCopy, openStore } from "./embed/open-store-in-directory.ts";
export { exportStore } from "./embed/backup/export-store.ts";
export { restoreStore } from "./embed/backup/restore-store.ts";
export { assertNoRestoreWait, resumeWrites } from "./embed/backup/restore-wait.ts";
export { recreateStore } from "./embed/recreate-store.ts";
export { assertNoUnfinishedCopy } from "./embed/unfinished-copy.ts";
