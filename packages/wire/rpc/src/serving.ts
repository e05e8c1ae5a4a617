/** Implements and calls handlers without a transport. Runs in browsers. */
export { ExportWriter } from "./backup/export-file.ts";
export { callStream, callUnary, implementService, type AnyServiceHandlers } from "./server/handlers.ts";
