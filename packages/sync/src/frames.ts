/**
 * Encodes and decodes the frames of a session. This is the only place that checks the shape of a peer's
 * frames.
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
import {
  ADDRESS_CHARS_FIRST_RELEASE,
  ADDRESS_CHARS_MAX,
  ADDRESSES_COUNT_MAX,
  FETCH_COUNT_MAX,
  FRAME_FIELD_COUNT_MAX,
  HAVE_COUNT_MAX,
  PRESENCE_COUNT_MAX,
  PRESENCE_NOTE_BYTES_MAX,
  REACH_MEMBERS_MAX,
  REACH_RECORDS_MAX,
  RECEIPTS_COUNT_MAX,
  RECEIPTS_WANTED_MAX,
  VIEW_BYTES,
} from "./limits.ts";

export type Frame = sync.Frame["frame"];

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
  if (!isWellFormed(frame))
    throw new LatticeError("invalid-argument", `the peer sent a malformed ${frame.oneofKind}`);
  return frame;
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
    case "graft":
      return frame.graft.tips.every(isTip);
    case "prune":
      return frame.prune.view.length === VIEW_BYTES;
    case "have":
      return isList(frame.have.ids, HAVE_COUNT_MAX, ID_BYTES);
    case "reach":
      return (
        isList(frame.reach.wanted, REACH_MEMBERS_MAX, PUBKEY_BYTES) &&
        isList(frame.reach.connected, REACH_MEMBERS_MAX, PUBKEY_BYTES) &&
        frame.reach.records.length <= REACH_RECORDS_MAX &&
        frame.reach.observed.length <= ADDRESS_CHARS_MAX
      );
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
    case "receipts":
      return (
        frame.receipts.receipts.length <= RECEIPTS_COUNT_MAX &&
        isList(frame.receipts.wanted, RECEIPTS_WANTED_MAX, PUBKEY_BYTES)
      );
    case "presence":
      return frame.presence.notes.length <= PRESENCE_COUNT_MAX && frame.presence.notes.every(isPresence);
    case "leave":
      return frame.leave.signature.length === SIGNATURE_BYTES;
    case "claim":
    case "drained":
    case "reconcile":
    case "reconciled":
    case "digestRequest":
    case "refused":
      return true;
    case undefined:
      return false;
  }
}

function isBatch({ bodies, signatures }: sync.Batch): boolean {
  return (
    bodies.length === signatures.length &&
    signatures.every(({ length }) => length === 0 || length === SIGNATURE_BYTES)
  );
}

function isPresence({ body, signature }: sync.SignedPresence): boolean {
  return body.length <= PRESENCE_NOTE_BYTES_MAX && signature.length === SIGNATURE_BYTES;
}

function isTip({ author, id, seq }: sync.Tip): boolean {
  return author.length === PUBKEY_BYTES && id.length === ID_BYTES && Number.isSafeInteger(seq);
}

function isList(items: readonly Uint8Array[], countMax: number, itemBytes: number): boolean {
  return items.length <= countMax && items.every(({ length }) => length === itemBytes);
}

export function isAddressBook({ peer, addresses }: sync.PeerAddresses): boolean {
  return (
    peer.length === PUBKEY_BYTES &&
    addresses.length <= ADDRESSES_COUNT_MAX &&
    addresses.every(({ length }) => length <= ADDRESS_CHARS_MAX)
  );
}

/**
 * Removes the addresses that a peer of this level cannot read. The first release sends no level, which reads
 * as 0.
 */
export function readableAddresses(peers: readonly sync.PeerAddresses[], level: number): sync.PeerAddresses[] {
  if (level > 0) return [...peers];
  return peers
    .map(({ peer, addresses }) => ({ peer, addresses: shortAddresses(addresses) }))
    .filter(({ addresses }) => addresses.length > 0);
}

export function shortAddresses(addresses: readonly string[]): string[] {
  return addresses.filter(({ length }) => length <= ADDRESS_CHARS_FIRST_RELEASE);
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
