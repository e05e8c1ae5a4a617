/** The client without the store itself, so that browsers can load it. */
export { KvStoreClient } from "./gen/lattice/kvstore/v1/kvstore.client.ts";
export * as kvstoreV1 from "./gen/lattice/kvstore/v1/kvstore.ts";
export { KvMap, mapOf, type MapChange, type MapConflict, type MapRange } from "./map.ts";
export type { Live, Snapshot } from "@lattice/store/live";
export type { MapValue } from "./map-value.ts";
