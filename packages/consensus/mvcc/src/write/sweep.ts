/**
 * Removes compacted changes in small steps.
 *
 * Each change up to the compacted revision C supersedes the previous change of its key. So a scan of the
 * changes since the previous compaction finds everything to remove: the superseded changes and all deletes,
 * which no read at C or later needs. The changes of C itself are kept until the next compaction, because
 * watches may start there.
 */
import type { Table } from "@lattice/storage";
import type { Change } from "../format/history-block.ts";
import { changesFrom, type HistoryWriter } from "../history.ts";
import { decodeKeyRow } from "../format/key-row.ts";
import { keyOf } from "../format/key-value.ts";
import type { Location } from "../format/location.ts";
import type { State } from "../state.ts";

export interface Sweeping {
  /** `settle` must have been called. */
  readonly history: HistoryWriter;
  readonly keys: Table;
  /** The maximum number of changes to scan. */
  readonly changesMax: number;
  /** Called before a version is removed. See `RemovedVersion`. */
  readonly onRemove?: ((location: Location, until: number) => void) | undefined;
}

type SweepState = Pick<State, "compactRevision" | "isSweeping" | "sweepMain" | "sweepSub">;

export function sweep<T extends SweepState>(state: T, { history, keys, changesMax, onRemove }: Sweeping): T {
  const obsolete: Location[] = [];
  let left = changesMax;
  let next: Change | undefined;
  for (const change of changesFrom(history, { main: state.sweepMain, sub: state.sweepSub })) {
    if (change.main > state.compactRevision) break;
    if (left-- === 0) {
      next = change;
      break;
    }
    if (change.previous !== undefined && change.previous.main < state.compactRevision) {
      onRemove?.(change.previous, change.main);
      obsolete.push(change.previous);
    }
    if (change.isDelete && change.main < state.compactRevision) {
      const { main, sub, block } = change;
      obsolete.push({ main, sub, blockMain: block.main, blockSub: block.sub });
      forgetKey(keys, change);
    }
  }
  history.remove(obsolete);
  if (next === undefined)
    return { ...state, isSweeping: false, sweepMain: state.compactRevision, sweepSub: 0 };
  return { ...state, sweepMain: next.main, sweepSub: next.sub };
}

/** Does nothing if the key was put again. */
function forgetKey(keys: Table, { main, sub, keyValue }: Change): void {
  const key = keyOf(keyValue);
  const row = keys.get(key);
  if (row === undefined) return;
  const { last } = decodeKeyRow(row);
  if (last.main === main && last.sub === sub) keys.delete(key);
}
