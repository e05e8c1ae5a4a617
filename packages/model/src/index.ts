import "./need-node.ts";
export { assert, defined, InvariantError } from "./assert.ts";
export { BoundedCache } from "./collections/bounded-cache.ts";
export { Broadcast } from "./collections/broadcast.ts";
export * from "./bytes.ts";
export {
  checkArguments,
  checkCalls,
  checkOptions,
  kindOf,
  unknownName,
  type CallRules,
  type OptionRules,
} from "./check-arguments.ts";
export { signConnection, verifyConnection } from "./connection-signature.ts";
export { counted } from "./text/counted.ts";
export { didYouMean, nearest } from "./text/did-you-mean.ts";
export { cutText } from "./text/cut-text.ts";
export { durationText } from "./text/duration-text.ts";
export * from "./errors.ts";
export * from "./file-ref.ts";
export * from "./hash.ts";
export * from "./hlc.ts";
export { idBytes, idText } from "./text/id-text.ts";
export * from "./intention.ts";
export { prefersWebCrypto } from "#ed25519";
export { confirmIntention, signIntention, verifyIntention } from "./intention-signature.ts";
export * from "./keys.ts";
export * from "./limits.ts";
export * from "./ports.ts";
export { raceSignal } from "./waiting/race-signal.ts";
export { retryableImport } from "./waiting/retryable-import.ts";
export * from "./set-sum.ts";
export { Needle } from "./text/needle.ts";
export { sizeText } from "./text/size-text.ts";
export * from "./store-id.ts";
export { systemClock, systemRandom } from "./system-ports.ts";
export { isOutOfRoom, systemErrorName } from "./system-error.ts";
export { decodeText, decodeTextParts, isText, MarkingDecoder } from "./text/text-input.ts";
export { TransientMap } from "./collections/transient-map.ts";
export type * from "./verdict.ts";
export { versioned } from "./collections/versioned.ts";
export { nextAbort, withTimeout } from "./waiting/with-timeout.ts";
