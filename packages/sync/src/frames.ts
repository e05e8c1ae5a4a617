/**
 * Encodes and decodes the frames of a session, and checks the shape of those that every session has. An extension that adds
 * a frame checks it itself.
 */
import {
  HASH_BYTES,
  ID_BYTES,
  LatticeError,
  PUBKEY_BYTES,
  SET_SUM_BYTES,
  SIGNATURE_BYTES,
} from "@lattice/model";
import { decodeBounded, sync } from "@lattice/proto";
import { encodeMessage, type Offered } from "@lattice/kernel";
import { ADDRESS_CHARS_MAX, ADDRESSES_COUNT_MAX, FETCH_COUNT_MAX, FRAME_FIELD_COUNT_MAX } from "./limits.ts";

export type Frame = sync.Frame["frame"];

/** The message of each kind of frame. */
export type Messages = {
  [Each in Frame as NonNullable<Each["oneofKind"]>]: Each[Exclude<keyof Each, "oneofKind">];
};

export function encodeFrame(frame: Frame): Uint8Array {
  return encodeMessage(sync.Frame, { frame });
}

/** Throws `invalid-argument` if `bytes` are not a well-formed frame. */
export function decodeFrame(bytes: Uint8Array): Frame {
  let frame: Frame;
  try {
    frame = decodeBounded(sync.Frame, bytes, FRAME_FIELD_COUNT_MAX).frame;
  } catch (cause) {
    throw new LatticeError("invalid-argument", "the peer sent bytes that are no frame", { cause });
  }
  checkShape(frame.oneofKind, isWellFormed(frame));
  return frame;
}

/** Throws `invalid-argument`, which ends the session as the peer's fault. */
export function checkShape(kind: Frame["oneofKind"], isValid: boolean): void {
  if (!isValid) throw new LatticeError("invalid-argument", `the peer sent a malformed ${kind}`);
}

function isWellFormed(frame: Frame): boolean {
  switch (frame.oneofKind) {
    case "hello":
      return (
        frame.hello.genesisHash.length === HASH_BYTES &&
        frame.hello.fingerprint.length === SET_SUM_BYTES &&
        frame.hello.frontierDigest.length === HASH_BYTES &&
        (frame.hello.appeal === undefined || isBatch(frame.hello.appeal))
      );
    case "frontier":
      return frame.frontier.tips.every(isTip);
    case "batch":
      return isBatch(frame.batch);
    case "fingerprint":
      return frame.fingerprint.fingerprint.length === SET_SUM_BYTES;
    case "fetch":
      return isList(frame.fetch.ids, FETCH_COUNT_MAX, ID_BYTES);
    case "addresses":
      return (
        frame.addresses.peers.length <= ADDRESSES_COUNT_MAX && frame.addresses.peers.every(isAddressBook)
      );
    case "digest":
      return (
        frame.digest.fingerprint.length === SET_SUM_BYTES && frame.digest.stateDigest.length === HASH_BYTES
      );
    default:
      return frame.oneofKind !== undefined;
  }
}

export function isBatch({ bodies, signatures }: sync.Batch): boolean {
  return (
    bodies.length === signatures.length &&
    signatures.every(({ length }) => length === 0 || length === SIGNATURE_BYTES)
  );
}

export function isTip({ author, id, seq }: sync.Tip): boolean {
  return author.length === PUBKEY_BYTES && id.length === ID_BYTES && Number.isSafeInteger(seq);
}

export function isList(items: readonly Uint8Array[], countMax: number, itemBytes: number): boolean {
  return items.length <= countMax && items.every(({ length }) => length === itemBytes);
}

export function isAddressBook({ peer, addresses }: sync.PeerAddresses): boolean {
  return (
    peer.length === PUBKEY_BYTES &&
    addresses.length <= ADDRESSES_COUNT_MAX &&
    addresses.every(({ length }) => length <= ADDRESS_CHARS_MAX)
  );
}

const NONE = new Uint8Array(0);

export function toBatchFrame(items: readonly Offered[]): Frame {
  return { oneofKind: "batch", batch: toBatchMessage(items) };
}

export function toBatchMessage(items: readonly Offered[]): sync.Batch {
  return {
    bodies: items.map(({ body }) => body),
    signatures: items.map(({ signature }) => signature ?? NONE),
  };
}

export function fromBatchFrame({ bodies, signatures }: sync.Batch): Offered[] {
  return bodies.map((body, at) => {
    const signature = signatures[at]!;
    return { body, signature: signature.length === 0 ? undefined : signature };
  });
}
