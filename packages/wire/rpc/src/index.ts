export type { LatticeClient } from "./client/client.ts";
export {
  callStream,
  callUnary,
  implementService,
  type AnyServiceHandlers,
  type CallContext,
  type Handlers,
  type ServiceHandlers,
} from "./server/handlers.ts";
export type { WithReasons } from "./server/say-reasons.ts";
export { inProcessClient, type LatticeHandlers } from "./client/in-process-client.ts";
export { downloadFile, uploadFile, type DownloadOptions, type UploadOptions } from "./client/files.ts";
export { methodsOfStore, type StoreOfType } from "./client/methods-of-store.ts";
export { connect } from "./client/remote-client.ts";
export { serveGrpc, type GrpcServer, type ServeGrpcOptions } from "./server/grpc-server.ts";
export { Health, healthHandlers } from "./server/health.ts";
export { describeService } from "./descriptors/describe-service.ts";
export { messageTypesOf, type MessageTypes } from "./descriptors/message-types-of.ts";
export { HELP_OPTION, NAMED_OPTION, SUMMARY_OPTION, VALUES_OPTION } from "./descriptors/custom-options.ts";
export { MESSAGE_BYTES_MAX } from "./limits.ts";
export { decodeMessage, encodeMessage } from "./wire/messages.ts";
export { callError, oneLine } from "./wire/call-error.ts";
export { hasPosition, positionOf, setPosition } from "./wire/position.ts";
export { CODE_OF_GRPC_STATUS, GRPC_STATUS_OF_CODE, HTTP_STATUS_OF_CODE } from "./wire/status.ts";
export { tracedHandlers, type Span, type SpanFacts, type Tracing } from "./server/tracing.ts";
export type { ClusterView } from "./client/cluster-view.ts";
/** The text form of an id, which replies contain as bytes. */
export { idText } from "@lattice/model/id-text";
export { ExportWriter } from "./backup/export-file.ts";
