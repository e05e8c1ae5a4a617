export { LatticeError, type FileRef } from "@lattice/model";
export type { Methods } from "@lattice/store";
export { nodeHandlers } from "./node-handlers.ts";
export type { DeviceAccess, ProcessFacts } from "./node-service.ts";
export {
  callStream,
  callUnary,
  connect,
  decodeMessage,
  describeService,
  downloadFile,
  Health,
  HTTP_STATUS_OF_CODE,
  idText,
  inProcessClient,
  messageTypesOf,
  methodsOfStore,
  serveGrpc,
  tracedHandlers,
  uploadFile,
  type AnyServiceHandlers,
  type ClusterView,
  type DownloadOptions,
  type GrpcServer,
  type Handlers,
  type LatticeClient,
  type LatticeHandlers,
  type ServeGrpcOptions,
  type Span,
  type SpanFacts,
  type StoreOfType,
  type Tracing,
  type UploadOptions,
} from "@lattice/rpc";
