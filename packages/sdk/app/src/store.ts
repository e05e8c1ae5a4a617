/** All that a store type of an app needs. It contains no engine, so the app's worker and the command can load it too. */
export {
  damagedState,
  defineJsonStore,
  defineStore,
  LatticeError,
  Refusal,
  type JsonState,
  type JsonStateReader,
  type JsonStoreType,
  type JsonWrite,
  type StateReader,
  type StateTx,
  type StoreType,
} from "@lattice/store";
