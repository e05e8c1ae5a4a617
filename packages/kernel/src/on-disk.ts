/** `#on-disk` in Node: the exports that need files. */
export { loadIdentity, loadIdentitySeed, placeIdentitySeed, readIdentitySeed } from "./identity.ts";
export { directoryPlace, storePaths, type DirectoryPlaceOptions } from "./directory-place.ts";
export { openStore, type OpenStoreOptions } from "./open-store-in-directory.ts";
