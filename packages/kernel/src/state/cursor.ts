/**
 * How far the projection has come, and which code wrote its rows. It is a row of `meta`:
 *
 *   wseq u64 ‖ system wseq u64 ‖ chain hash [32] ‖ latest op [40] ‖ schema u64 ‖ (system layout u32 ‖ type layout u32 ‖ format u8?)?
 *
 * The row omits the layouts if both are 1 and the state is complete and not guarded, as in release 0.1. That release
 * treats a longer row as damaged and rebuilds the state, which is right, because it cannot continue from rows
 * with other layouts. Likewise, only a state that reads its snapshot in place has the format, which is 2. Releases up to 0.4
 * would miss those rows. A state within a replay has the format 3, because release 0.6 would show it as it is. No state is
 * both, because an ordered type has no snapshot.
 */
import { ID_BYTES, newBytes, readSeqBe, writeU64be, type Hash, type IntentionId } from "@lattice/model";

export interface Cursor {
  readonly wseq: number;
  /** System ops are folded up to here. It is ahead of `wseq` while the store type's part waits or is rebuilt. */
  readonly systemWseq: number;
  /** The chain hash of the log at `systemWseq`. */
  readonly chainHash: Hash;
  /** The greatest id of all projected ops of the store type. */
  readonly latestOp: IntentionId;
  readonly code: Code;
  /** Set if release 0.1 must not continue from this state, because it does not know revocations. */
  readonly isGuarded?: boolean;
  /** Set if some rows are only in the snapshot; see `LayeredStorage`. */
  readonly isLayered?: boolean;
  /** Set if an ordered type has yet to finish a replay; see `Ordering.settle`. */
  readonly isReplaying?: boolean | undefined;
}

/** Identifies the code that wrote the rows. Other code may write different rows for the same ops. */
export interface Code {
  /** The schema of the store type. */
  readonly schema: number;
  readonly systemLayout: number;
  readonly typeLayout: number;
}

const SHORT_BYTES = 8 + 8 + 32 + ID_BYTES + 8;
const LONG_BYTES = SHORT_BYTES + 8;
const LAYERED_FORMAT = 2;
const REPLAYING_FORMAT = 3;

export function encodeCursor(cursor: Cursor): Uint8Array {
  const { wseq, systemWseq, chainHash, latestOp, code, isGuarded = false, isLayered, isReplaying } = cursor;
  const format = isLayered === true ? LAYERED_FORMAT : isReplaying === true ? REPLAYING_FORMAT : 0;
  const isWhole = wseq > 0 || systemWseq === 0;
  const isShort = code.systemLayout === 1 && code.typeLayout === 1 && isWhole && !isGuarded && format === 0;
  const row = newBytes(isShort ? SHORT_BYTES : LONG_BYTES + Number(format > 0));
  writeU64be(row, wseq, 0);
  writeU64be(row, systemWseq, 8);
  row.set(chainHash, 16);
  row.set(latestOp, 48);
  writeU64be(row, code.schema, 48 + ID_BYTES);
  if (isShort) return row;
  const view = new DataView(row.buffer, row.byteOffset, row.byteLength);
  view.setUint32(SHORT_BYTES, code.systemLayout);
  view.setUint32(SHORT_BYTES + 4, code.typeLayout);
  if (format > 0) row[LONG_BYTES] = format;
  return row;
}

/** Returns undefined if the row is not a valid cursor. */
export function decodeCursor(row: Uint8Array): Cursor | undefined {
  const format = row.length === LONG_BYTES + 1 ? row[LONG_BYTES] : undefined;
  const isLayered = format === LAYERED_FORMAT;
  const isReplaying = format === REPLAYING_FORMAT;
  if (row.length !== SHORT_BYTES && row.length !== LONG_BYTES && !isLayered && !isReplaying) return undefined;
  const view = new DataView(row.buffer, row.byteOffset, row.byteLength);
  const layoutAt = (at: number) => (row.length >= LONG_BYTES ? view.getUint32(at) : 1);
  return {
    wseq: readSeqBe(row),
    systemWseq: readSeqBe(row, 8),
    chainHash: row.slice(16, 48) as Hash,
    latestOp: row.slice(48, 48 + ID_BYTES) as IntentionId,
    code: {
      schema: readSeqBe(row, 48 + ID_BYTES),
      systemLayout: layoutAt(SHORT_BYTES),
      typeLayout: layoutAt(SHORT_BYTES + 4),
    },
    ...(row.length === LONG_BYTES && { isGuarded: true }),
    ...(isLayered && { isLayered }),
    ...(isReplaying && { isReplaying }),
  };
}
