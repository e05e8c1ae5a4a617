/**
 * Takes back the writes from an id on, and applies them again in the order of their ids. Core.
 * Its cost depends only on those writes, never on earlier ones.
 *
 * A replay can stop after any row, and continue in a later transaction. The table `replay` says where it is:
 *
 *   "from"   the writes from this key on have yet to be applied
 *   "until"  the state has the changes whose rows in `before` are below this key; without this row, it has all
 *
 * It first takes changes back until both keys are equal, and then moves both forward. A write that arrives meanwhile only
 * lowers "from". The rows of `before` and `refused` beyond "until" are outdated, and are replaced on the way forward.
 */
import { bytesKey, compareBytes, concatBytes, copyBytes, u64be, utf8 } from "@lattice/model";
import type { ReplayBudget } from "../../ordering.ts";
import type { StateTable, StateTx } from "../../state.ts";
import type { EngineOptions } from "../engine-options.ts";
import { TABLE } from "../engine.ts";
import { BEFORE, decodeEntry, decodeImage, encodeImage, OPS, REPLAY, type Image } from "./journal.ts";
import { reducerOn, restore } from "./reduce.ts";
import { encodeRefusal, refusedTable } from "./refusals.ts";
import { Rewrite, rowsFrom } from "./rewrite.ts";

const FROM = /* @__PURE__ */ utf8("from");
const UNTIL = /* @__PURE__ */ utf8("until");
/** After an id, this byte gives a key that follows all rows of that write and precedes the next id. */
const PAST_ID = /* @__PURE__ */ Uint8Array.of(0xff);
/** A call of the reducer counts as a row of this size, besides the rows that it uses. */
const CALL_BYTES = 1 << 10;
const NO_LIMIT: ReplayBudget = { isSpent: false, spendOnRow: () => undefined };

interface SettleOptions {
  readonly onFault?: ((error: unknown) => void) | undefined;
  readonly budget?: ReplayBudget | undefined;
}

/** Notes that the next `settle` must begin at this id, or earlier. */
export function replayFrom(tx: StateTx, id: Uint8Array): void {
  const from = tx.table(REPLAY).get(FROM);
  if (from === undefined || compareBytes(id, from) < 0) tx.table(REPLAY).put(FROM, id);
}

/** See `Ordering.settle`. */
export function settle(tx: StateTx, options: EngineOptions, how: SettleOptions): boolean {
  const { onFault, budget = NO_LIMIT } = how;
  const position = tx.table(REPLAY);
  const row = position.get(FROM);
  if (row === undefined) return false;
  const from = copyBytes(row);
  const until = rewind(tx, { from, until: position.get(UNTIL) }, budget);
  if (until !== undefined) {
    position.put(UNTIL, until);
    return true;
  }
  const next = applyFrom(tx, from, { options, onFault, budget });
  for (const key of [FROM, UNTIL]) {
    if (next === undefined) position.delete(key);
    else position.put(key, next);
  }
  return next !== undefined;
}

/** Takes changes back, the latest first. Returns the key of the last one if others are left. */
function rewind(
  tx: StateTx,
  { from, until }: { from: Uint8Array; until: Uint8Array | undefined },
  budget: ReplayBudget,
): Uint8Array | undefined {
  // Only the oldest image of each key is written.
  const oldest = new Map<string, Image>();
  let stop: Uint8Array | undefined;
  for (const [key, row] of tx
    .table(BEFORE)
    .range({ gte: from, ...(until && { lt: until }), reverse: true })) {
    const image = decodeImage(copyBytes(row));
    oldest.set(bytesKey(image[0]), image);
    budget.spendOnRow(row.length);
    if (!budget.isSpent) continue;
    stop = copyBytes(key);
    break;
  }
  for (const image of oldest.values()) restore(tx.table(TABLE), image);
  return stop;
}

/** Applies writes to a state that lacks all from this key on. Returns where to continue if work is left. */
function applyFrom(
  tx: StateTx,
  from: Uint8Array,
  { options, onFault, budget }: SettleOptions & { options: EngineOptions; budget: ReplayBudget },
): Uint8Array | undefined {
  const reduce = reducerOn(metered(tx.table(TABLE), budget), options, onFault);
  const before = new Rewrite(tx.table(BEFORE), from);
  const refused = new Rewrite(refusedTable(tx), from);
  const dropBelow = (key: Uint8Array | undefined, limit: ReplayBudget): boolean =>
    before.dropBelow(key, limit) && refused.dropBelow(key, limit);
  let next = from;
  for (const [id, value] of rowsFrom(tx.table(OPS), from)) {
    // Cut writes have left rows between those of the others.
    if (!dropBelow(id, budget) || budget.isSpent) return next;
    budget.spendOnRow(CALL_BYTES + value.length);
    const entry = decodeEntry(id, value);
    const { images, reason } = reduce(entry);
    for (const [index, image] of images.entries())
      before.put(concatBytes(id, u64be(index)), encodeImage(image));
    if (reason !== undefined) refused.put(id, encodeRefusal(entry, reason));
    next = concatBytes(id, PAST_ID);
    dropBelow(next, NO_LIMIT);
  }
  return dropBelow(undefined, budget) ? undefined : next;
}

/** A reducer may use any number of rows, so a slice counts them. */
function metered(table: StateTable, budget: ReplayBudget): StateTable {
  return {
    has: (key) => table.has(key),
    count: () => table.count(),
    get(key) {
      const value = table.get(key);
      budget.spendOnRow(value?.length ?? 0);
      return value;
    },
    *range(range) {
      for (const row of table.range(range)) {
        budget.spendOnRow(row[1].length);
        yield row;
      }
    },
    put(key, value) {
      budget.spendOnRow(value.length);
      table.put(key, value);
    },
    delete: (key) => table.delete(key),
  };
}
