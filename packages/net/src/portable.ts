/** What the package exports both on Node and in a browser. */
export { acceptChannel } from "./accept.ts";
export {
  covers,
  formatEndpoint,
  groupedByHost,
  isLoopback,
  parseAddresses,
  parseAnnounced,
  parseEndpoint,
  scopeOf,
  SCOPES,
  type Scope,
} from "./address.ts";
export {
  BROWSER_CARRIERS,
  isForBrowsers,
  parseBrowserEndpoint,
  type BrowserCarrier,
} from "./browser-address.ts";
export { continueChannel } from "./continue-channel.ts";
export { FrameInbox } from "./frame-inbox.ts";
export { checkFrameLength, encodeFrame, FrameDecoder, type FrameViolation } from "./frames.ts";
export { SEND_QUEUE_BYTES_MAX, UNREAD_BYTES_MAX } from "./limits.ts";
export { retryableImport } from "@lattice/model";
export { Room } from "./room.ts";
export type { OpenOptions, Transport, Tunnel } from "./transport.ts";
export type { Channel, Route } from "./channel.ts";
export type { Beacons, Hole, PeerAddress, Traversal } from "./traversal.ts";
export {
  attemptsText,
  failedAttempt,
  UnreachableError,
  type DialAttempt,
  type DialFailure,
  unknownProtocol,
} from "./unreachable-error.ts";
