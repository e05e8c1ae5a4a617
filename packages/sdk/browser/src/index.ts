export { LatticeError, type FileRef } from "@lattice/model";
export type { MapChange, MapConflict, MapRange, MapValue } from "@lattice/kvstore";
export {
  exportIdentity,
  importIdentity,
  publicKey,
  signOut,
  type IdentityOptions,
  type SignOutOptions,
} from "./identity.ts";
export { peekInvite, takeInvite } from "./invite-link.ts";
export {
  create,
  join,
  listStores,
  newPhrase,
  open,
  type CreateOptions,
  type JoinOptions,
  type OpenOptions,
} from "./join.ts";
export type {
  Holding,
  InviteOptions,
  JoinProgress,
  KeeperInfo,
  KeeperOptions,
  MemberInfo,
  PersonInfo,
  PersonWithDevices,
  PhraseOptions,
  PruneOptions,
  RemoveDeviceOptions,
  SyncedOptions,
  RestoreOptions,
  RestoreResult,
  Role,
  SignalOptions,
  StoreInfo,
  StoreStatus,
} from "@lattice/handle";
export type { ChildOptions, PageMap, PageStore, StoreOf } from "./page-store.ts";
export type { SiteOptions } from "./site-options.ts";
