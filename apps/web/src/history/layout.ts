/**
 * Arranges the DAG of a history: one lane per person, and columns by causal order. Intentions in the same
 * column are concurrent.
 *
 * Invariants
 *  1. A child is to the right of all its loaded parents.
 *  2. The layout depends only on the loaded intentions, not on the order in which pages were loaded.
 *  3. The two logs of a team share no column. They name no parents in each other, so their timestamps order them.
 *  4. The earliest timestamp of a column never decreases from left to right.
 */
import type { daemon } from "@lattice/proto";
import { equalBytes, toHex } from "@lattice/model/internal/bytes";

export interface Lane {
  readonly key: Uint8Array;
  readonly name: string;
}

export interface HistoryLayout {
  /** In the order of their timestamps, oldest first. */
  readonly intentions: readonly daemon.IntentionInfo[];
  readonly indexById: ReadonlyMap<string, number>;
  readonly lanes: readonly Lane[];
  readonly columnCount: number;
  readonly column: Int32Array;
  readonly lane: Int32Array;
  /**
   * Position among intentions of the same person in the same column. Above 0 if several of their devices wrote at once.
   */
  readonly stack: Uint8Array;
  /** Indexes of intentions, sorted by column. */
  readonly byColumn: Int32Array;
  /** Start of each column in `byColumn`, and the end of the last one. */
  readonly columnStart: Int32Array;
  /** Edges lead from `edgeChild[n]` to `edgeParent[n]`. */
  readonly edgeChild: Int32Array;
  readonly edgeParent: Int32Array;
  /** 1 if a parent is older than the loaded history. */
  readonly hasUnloadedParent: Uint8Array;
}

export function layoutHistory(loaded: readonly daemon.IntentionInfo[]): HistoryLayout {
  const intentions = loaded.toSorted((a, b) => Number(a.timestamp - b.timestamp));
  const count = intentions.length;
  const indexById = new Map(intentions.map((intention, at) => [toHex(intention.id), at]));
  const lanes = new LaneTable();
  const column = new Int32Array(count);
  const lane = new Int32Array(count);
  const hasUnloadedParent = new Uint8Array(count);
  const edges: number[] = [];
  let columnCount = 0;
  let firstColumn = 0;
  intentions.forEach((intention, at) => {
    lane[at] = lanes.laneOf(intention);
    if (at > 0 && !equalBytes(intention.storeId, intentions[at - 1]!.storeId)) firstColumn = columnCount;
    let own = firstColumn;
    for (const parent of parentsOf(intention)) {
      const index = indexById.get(parent);
      // An intention is always dated after its parents.
      if (index === undefined || index >= at) hasUnloadedParent[at] = 1;
      else {
        edges.push(at, index);
        own = Math.max(own, column[index]! + 1);
      }
    }
    column[at] = own;
    columnCount = Math.max(columnCount, own + 1);
  });
  const { byColumn, columnStart } = sortByColumn(column, columnCount);
  return {
    intentions,
    indexById,
    lanes: lanes.all,
    columnCount,
    column,
    lane,
    stack: stackOf(byColumn, column, lane),
    byColumn,
    columnStart,
    edgeChild: Int32Array.from({ length: edges.length / 2 }, (_, at) => edges[at * 2]!),
    edgeParent: Int32Array.from({ length: edges.length / 2 }, (_, at) => edges[at * 2 + 1]!),
    hasUnloadedParent,
  };
}

/** Returns ids in hex; none for the first intention of a store. */
export function parentsOf({ storePrev, condition }: daemon.IntentionInfo): readonly string[] {
  const all = [storePrev, ...condition].filter(isId).map(toHex);
  return [...new Set(all)];
}

/** The first intention of an author has zeros or nothing as its predecessor. */
function isId(id: Uint8Array): boolean {
  return id.some((byte) => byte !== 0);
}

class LaneTable {
  readonly #laneByPerson = new Map<string, number>();
  readonly all: Lane[] = [];

  laneOf({ person, personName }: daemon.IntentionInfo): number {
    const hex = toHex(person);
    let lane = this.#laneByPerson.get(hex);
    if (lane === undefined) {
      lane = this.all.push({ key: person, name: personName }) - 1;
      this.#laneByPerson.set(hex, lane);
    }
    return lane;
  }
}

function sortByColumn(
  column: Int32Array,
  columnCount: number,
): { readonly byColumn: Int32Array; readonly columnStart: Int32Array } {
  const columnStart = new Int32Array(columnCount + 1);
  for (const at of column) columnStart[at + 1]!++;
  for (let at = 0; at < columnCount; at++) columnStart[at + 1]! += columnStart[at]!;
  const next = columnStart.slice();
  const byColumn = new Int32Array(column.length);
  column.forEach((at, index) => (byColumn[next[at]!++] = index));
  return { byColumn, columnStart };
}

function stackOf(byColumn: Int32Array, column: Int32Array, lane: Int32Array): Uint8Array {
  const stack = new Uint8Array(column.length);
  const seen = new Map<number, number>();
  let current = -1;
  for (const index of byColumn) {
    if (column[index] !== current) seen.clear();
    current = column[index]!;
    const before = seen.get(lane[index]!) ?? 0;
    stack[index] = before;
    seen.set(lane[index]!, before + 1);
  }
  return stack;
}
