/** `#on-disk` in Node: the exports that need files. */
export { placesIn } from "./stores/places.ts";
export { borrowStore } from "./stores/borrow-store.ts";
export { refuseUnlistedStores } from "./stores/unlisted-stores.ts";
