/**
 * The cursor of a change feed. Bots save it, so it is a released format. Core; no I/O.
 *
 *   version u8 ‖ hash of the subject's name [8] ‖ hash of the store's id [8] ‖ digest [16] ‖ clocks ‖ tips
 *   tip, one for each clock:  seq u32 ‖ start of an id [12]
 */
import { concatBytes, equalBytes, LatticeError, sha256, utf8 } from "@lattice/model";
import { decodeClocks, encodeClocks, type Clocks } from "./clocks.ts";

/** What a feed is about. Its cursors work for nothing else. */
export interface FeedSubject {
  /** Unique within the store. */
  readonly name: string;
  readonly kind: "table" | "log";
  /** Names it in errors. */
  readonly label: string;
}

/** Where a device's chain ended when its clock in a cursor was set. */
export interface CursorTip {
  /** The caller has got none of the device's writes beyond this place, on any branch. */
  readonly seq: number;
  /**
   * Names the latest write, to any table. Its clock would not do: a device that is restored, copied or redated can give
   * the same clock to another write.
   */
  readonly idStart: Uint8Array;
}

export interface FeedCursor {
  /** See `storeTagOf`. */
  readonly store: Uint8Array;
  /** Covers the writes of the items that the caller has got. */
  readonly clocks: Clocks;
  /** For each device of `clocks`. */
  readonly tips: ReadonlyMap<string, CursorTip>;
  /** Of all that can change an item without a write beyond these clocks: the store's past, and a table's hidden rows. */
  readonly digest: Uint8Array;
}

const VERSION = 1;
const STORE_AT = 9;
const DIGEST_AT = 17;
const CLOCKS_AT = 33;
const CLOCK_BYTES = 16;
const SEQ_BYTES = 4;
/** The clock, and four bytes of the hash. */
export const ID_START_BYTES = 12;
const TIP_BYTES = SEQ_BYTES + ID_START_BYTES;
export const DIGEST_BYTES = CLOCKS_AT - DIGEST_AT;

export function storeTagOf(storeId: Uint8Array): Uint8Array {
  return sha256(storeId).subarray(0, DIGEST_AT - STORE_AT);
}

/** All items of a copy are new writes. So a cursor that was copied with them would add each item again. */
export function assertSameStore({ store }: FeedCursor, tag: Uint8Array): void {
  if (equalBytes(store, tag)) return;
  throw new LatticeError(
    "invalid-argument",
    "the cursor belongs to another team or store, as after a copy: discard it, and start from now, or from the beginning",
  );
}

export function encodeFeedCursor(name: string, { store, digest, clocks, tips }: FeedCursor): Uint8Array {
  const tipBytes = new Uint8Array(clocks.size * TIP_BYTES);
  const view = new DataView(tipBytes.buffer);
  for (const [index, device] of [...clocks.keys()].sort().entries()) {
    const { seq, idStart } = tips.get(device)!;
    view.setUint32(index * TIP_BYTES, seq);
    tipBytes.set(idStart, index * TIP_BYTES + SEQ_BYTES);
  }
  return concatBytes(startFor(name), store, digest, encodeClocks(clocks), tipBytes);
}

/** Throws `invalid-argument`. */
export function decodeFeedCursor({ name, kind, label }: FeedSubject, bytes: Uint8Array): FeedCursor {
  const invalid = (problem: string): LatticeError =>
    new LatticeError(
      "invalid-argument",
      `${problem}: pass one from this ${kind}'s changes unchanged, or none`,
    );
  const count = (bytes.length - CLOCKS_AT) / (CLOCK_BYTES + TIP_BYTES);
  if (bytes[0] !== VERSION || count < 0 || !Number.isInteger(count)) throw invalid("invalid cursor");
  if (!equalBytes(bytes.subarray(0, STORE_AT), startFor(name)))
    throw invalid(`the cursor belongs to another ${kind} than ${label}`);
  const tipsAt = CLOCKS_AT + count * CLOCK_BYTES;
  const clocks = decodeClocks(bytes.subarray(CLOCKS_AT, tipsAt));
  const view = new DataView(bytes.buffer, bytes.byteOffset);
  const tips = new Map<string, CursorTip>();
  for (const [index, device] of [...clocks.keys()].entries()) {
    const at = tipsAt + index * TIP_BYTES;
    tips.set(device, { seq: view.getUint32(at), idStart: bytes.slice(at + SEQ_BYTES, at + TIP_BYTES) });
  }
  return { store: bytes.slice(STORE_AT, DIGEST_AT), digest: bytes.slice(DIGEST_AT, CLOCKS_AT), clocks, tips };
}

function startFor(name: string): Uint8Array {
  return concatBytes(Uint8Array.of(VERSION), sha256(utf8(name)).subarray(0, STORE_AT - 1));
}
