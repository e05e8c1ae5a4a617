// Re-exported from model, so that a store type needs no other package of Lattice.
export {
  advice,
  checkOptions,
  compareBytes,
  concatBytes,
  equalBytes,
  ID_BYTES,
  isFileRef,
  LatticeError,
  reason,
  type ErrorCode,
  type FileRef,
  type Hash,
  type Hlc,
  type IntentionId,
  type PubKey,
} from "@lattice/model";
export { Caches, type Cache, type CacheSource } from "./cache.ts";
export type * from "./cache-saving.ts";
export type * from "./contest.ts";
export type * from "./context.ts";
export { damagedState } from "./damaged-state.ts";
export { defineStore, type StoreDefinition } from "./define-store.ts";
export type { Effect } from "./effect.ts";
export type { FileUse } from "./file-use.ts";
export { allTables, type StoreIndexes } from "./indexes.ts";
export { interleave } from "./interleave.ts";
export { defineJsonStore } from "./json/define-json-store.ts";
export { isJsonStoreType, type JsonStoreDefinition, type JsonStoreType } from "./json/json-definition.ts";
export type { JsonWrite } from "./json/engine-options.ts";
export { jsonClient, type JsonReceipt, type TypedJsonClient } from "./json/json-client.ts";
export type { RefusalFilter, RefusedOp } from "./json/engine.ts";
export type { JsonQueries, QueriesOf } from "./json/json-queries.ts";
export type { JsonClient } from "./json/json-service.ts";
export type { JsonState, JsonStateReader } from "./json/json-state.ts";
export { defineOrderedStore } from "./json/ordered/define-ordered-store.ts";
export { typesAmong } from "./json/types-among.ts";
export { mayCall, neededRole, type MemberRole } from "./method-role.ts";
export {
  checkingRequests,
  serviceInfoOf,
  type CallOptions,
  type Methods,
  type ServiceClass,
} from "./methods.ts";
export type * from "./move.ts";
export type { PastQuery, PastUse, RestoredItem, RestoreTask, RevertTask } from "./past-use.ts";
export {
  checkPresence,
  PRESENCE_KEYS_MAX,
  PRESENCE_LIFE_MS,
  PRESENCE_VALUE_BYTES_MAX,
  type Presence,
  type PresenceEntry,
} from "./presence.ts";
export type { PruningHooks, StateRow } from "./pruning.ts";
export {
  Refusal,
  type AppliedOp,
  type Authority,
  type AuthorRole,
  type Op,
  type Seeing,
  type StateRange,
  type StateReader,
  type StateTable,
  type StateTableReader,
  type StateTx,
} from "./state.ts";
export { isStoreType, type StoreMethod, type StoreType, type TeamCopy } from "./store-type.ts";
export { ORDERED_LAYOUT_BASE } from "./ordering.ts";
