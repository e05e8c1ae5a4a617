/**
 * The frames of the file protocol (docs/internals/formats.md). Core. The first frame is the genesis hash of a store. Then the
 * same side sends requests, without waiting, and the other side answers them in order.
 *
 *   get     1 ‖ hash [32] ‖ size u64          → piece* last | no
 *   status  2 ‖ hash [32] ‖ size u64 ‖ flags  → busy* (held | no | full)
 *   stamp   like a status, with the flag `STAMP` → stamp | no
 *
 *   no      0
 *   piece   1 ‖ PIECE_BYTES of the blob
 *   last    2 ‖ the rest of the blob
 *   held    3 ‖ u32, big-endian: how many bytes of the file are there; all of them only if they are durable
 *   full    4: there is no room to keep the file
 *   busy    5: one more part of the file was read
 *   stamp   6 ‖ epoch [16] ‖ version u64
 *
 * Only a sender that sets the flag `NEW_ANSWERS` gets `full` and `busy`. A node that does not know stamps takes that
 * request for the status of a file that it lacks.
 */
import {
  concatBytes,
  decodeFileRef,
  encodeFileRef,
  FILE_REF_BYTES,
  fromHex,
  isFileRef,
  toHex,
  u64be,
  type FileRef,
} from "@lattice/model";
import type { BlobRef } from "../disk/chunk-list.ts";
import { PIECE_BYTES } from "../limits.ts";

export const FILES_PROTOCOL = "/lattice/files/1";

export interface StatusRequest {
  readonly kind: "status";
  readonly file: FileRef;
  /** The sender holds the whole file. */
  readonly holds: boolean;
  /** The sender asks the receiver to fetch it. */
  readonly keep: boolean;
  /** The sender will drop the file if the receiver holds it, so the receiver reads all of it first. */
  readonly attest: boolean;
  /** The sender's software does not know the answers `full` and `busy`. */
  readonly isOld?: boolean;
}

export type FileRequest = ({ readonly kind: "get" } & BlobRef) | StatusRequest | { readonly kind: "stamp" };

/** Says whether a node's earlier answers about its files still hold. */
export interface Stamp {
  /** While this stays the same, the node holds each file that it has reported as held. In hex. */
  readonly epoch: string;
  /** While this stays the same too, it has gained no file. */
  readonly version: bigint;
}

export const EPOCH_BYTES = 16;

export const Answer = { no: 0, piece: 1, last: 2, held: 3, full: 4, busy: 5, stamp: 6 } as const;

const GET = 1;
const STATUS = 2;
const HOLDS = 1;
const KEEP = 2;
const NEW_ANSWERS = 4;
const ATTEST = 8;
const STAMP = 16;

export function encodeRequest(request: FileRequest): Uint8Array {
  if (request.kind === "get")
    return concatBytes(Uint8Array.of(GET), fromHex(request.name)!, u64be(request.bytes));
  if (request.kind === "stamp")
    return concatBytes(Uint8Array.of(STATUS), new Uint8Array(FILE_REF_BYTES), Uint8Array.of(STAMP));
  const flags =
    (request.holds ? HOLDS : 0) | (request.keep ? KEEP : 0) | (request.attest ? ATTEST : 0) | NEW_ANSWERS;
  return concatBytes(Uint8Array.of(STATUS), encodeFileRef(request.file), Uint8Array.of(flags));
}

/** Takes untrusted input. Undefined if the request is invalid or unknown. */
export function decodeRequest(frame: Uint8Array): FileRequest | undefined {
  const body = frame.subarray(1);
  const file = body.length < FILE_REF_BYTES ? undefined : decodeFileRef(body);
  if (file === undefined || !isFileRef(file)) return undefined;
  if (frame[0] === GET) return { kind: "get", name: toHex(file.hash), bytes: Number(file.size) };
  const flags = body[FILE_REF_BYTES];
  if (frame[0] !== STATUS || flags === undefined) return undefined;
  const has = (flag: number): boolean => (flags & flag) !== 0;
  if (has(STAMP)) return { kind: "stamp" };
  return {
    kind: "status",
    file,
    holds: has(HOLDS),
    keep: has(KEEP),
    attest: has(ATTEST),
    isOld: !has(NEW_ANSWERS),
  };
}

/** Each frame is valid only until the next one is taken. */
export function* blobFrames(blob: Uint8Array | undefined): Iterable<Uint8Array> {
  if (blob === undefined) return yield Uint8Array.of(Answer.no);
  const frame = new Uint8Array(1 + Math.min(PIECE_BYTES, blob.length));
  for (let at = 0; at === 0 || at < blob.length; at += PIECE_BYTES) {
    const piece = blob.subarray(at, at + PIECE_BYTES);
    frame[0] = at + PIECE_BYTES < blob.length ? Answer.piece : Answer.last;
    frame.set(piece, 1);
    yield frame.subarray(0, 1 + piece.length);
  }
}

export function heldFrame(bytes: number | undefined): Uint8Array {
  if (bytes === undefined) return Uint8Array.of(Answer.no);
  return Uint8Array.of(Answer.held, bytes >>> 24, bytes >>> 16, bytes >>> 8, bytes);
}

export function stampFrame({ epoch, version }: Stamp): Uint8Array {
  return concatBytes(Uint8Array.of(Answer.stamp), fromHex(epoch)!, u64be(version));
}

/** Undefined if it is another frame. */
export function decodeStamp(frame: Uint8Array): Stamp | undefined {
  const versionAt = 1 + EPOCH_BYTES;
  if (frame[0] !== Answer.stamp || frame.length !== versionAt + 8) return undefined;
  const version = new DataView(frame.buffer, frame.byteOffset).getBigUint64(versionAt);
  return { epoch: toHex(frame.subarray(1, versionAt)), version };
}

/** Undefined if it is another frame. */
export function decodeHeld(frame: Uint8Array): number | undefined {
  if (frame[0] !== Answer.held || frame.length !== 5) return undefined;
  return new DataView(frame.buffer, frame.byteOffset).getUint32(1);
}
