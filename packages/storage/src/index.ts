export * from "#on-disk";
export { KEY_BYTES_MAX, VALUE_BYTES_MAX, VIEW_COUNT_MAX } from "./limits.ts";
export { MemoryStorage, type MemoryStorageOptions } from "./memory-storage.ts";
export type { MemoryRows, RowChange } from "./memory-table.ts";
export { checkRow } from "./row-bounds.ts";
export { SortedMap } from "./sorted-map.ts";
export type { KeyBounds } from "./key-bounds.ts";
export type * from "./storage.ts";
