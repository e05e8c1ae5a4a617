/** The built-in store types and the loader of others, without the node, for programs such as a cluster member. */
export { loadStoreTypes } from "./load-store-types.ts";
export { clusterStoreTypes, shippedStoreTypes } from "./store-types.ts";
