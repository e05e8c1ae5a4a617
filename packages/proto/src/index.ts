export { binaryExcess } from "./bounds/binary-excess.ts";
export { jsonExcess } from "./bounds/json-excess.ts";
export { messageFromJson } from "./bounds/message-from-json.ts";
export { decodeBounded } from "./decode-bounded.ts";
export { ELEMENT_COUNT_MAX } from "./limits.ts";
export * as weaver from "./gen/lattice/weaver/v1/weaver.ts";
export * as checkpoint from "./gen/lattice/weaver/v1/checkpoint.ts";
export * as keys from "./gen/lattice/weaver/v1/key.ts";
export * as keepers from "./gen/lattice/weaver/v1/keeper.ts";
export * as account from "./gen/lattice/weaver/v1/account.ts";
export * as sync from "./gen/lattice/sync/v1/sync.ts";
export * as daemon from "./gen/lattice/daemon/v1/daemon.ts";
export * as health from "./gen/grpc/health/v1/health.ts";
export * as reflection from "./gen/grpc/reflection/v1/reflection.ts";
export * as descriptor from "./gen/google/protobuf/descriptor.ts";
export {
  NodeServiceClient,
  StoreServiceClient,
  DynamicStoreServiceClient,
} from "./gen/lattice/daemon/v1/daemon.client.ts";
export { NodeService, StoreService, DynamicStoreService } from "./gen/lattice/daemon/v1/daemon.ts";
