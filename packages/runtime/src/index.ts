export { dataPaths, defaultDataDirectory, socketPath, type DataPaths } from "./data-directory.ts";
export { folderDevice, type FolderDeviceOptions } from "./folder-device.ts";
export type {
  Device,
  Holding,
  InviteInfo,
  InviteOptions,
  JoinProgress,
  KeeperInfo,
  MemberInfo,
  PersonWithDevices,
  RestoreOptions,
  RestoreResult,
  Role,
  StoreHandle,
  StoreInfo,
  StoreStatus,
  TransferOptions,
} from "@lattice/handle";
export type { LatticeClient } from "@lattice/api";
export type { KvStoreClient, Live, MapChange, MapConflict, MapRange, Snapshot } from "@lattice/kvstore";
export { LatticeError, type FileRef } from "@lattice/model";
export type { Methods, StoreType } from "@lattice/store";
export { loadStoreTypes, type LoadStoreTypesOptions } from "./load-store-types.ts";
export { openMap, type OpenMapOptions, type SharedMap } from "./open-map.ts";
export { openRuntime, type Runtime } from "./open-runtime.ts";
export type { RuntimeOptions } from "./runtime-options.ts";
export { openTracing, type OpenTracing } from "./telemetry/open-tracing.ts";
export { shippedStoreTypes } from "./store-types.ts";
export { VERSION } from "@lattice/model/internal/version";
export type { BrowserOptions } from "./network/browser-ports.ts";
export { moveToKeeper, type Moved, type MoveOptions } from "./maps/move-to-keeper.ts";
