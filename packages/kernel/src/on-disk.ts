/** `#on-disk` in Node: the exports that need files. */
export { loadIdentity, loadIdentitySeed, placeIdentitySeed, readIdentitySeed } from "./identity.ts";
export { directoryPlace, storePaths } from "./directory-place.ts";
export { openStore } from "./open-store-in-directory.ts";
