/** Checks and writes the changes of an import in batches, in the same way for tables, keys and logs. */
import { LatticeError, worded } from "@lattice/model/errors";
import { textOf } from "../cells/json.ts";
import type { Fault } from "../options.ts";
import type { Change, Checked, CheckOptions, Revivals, Written } from "./target.ts";

/** Every member applies a batch in one step, and answers nobody meanwhile. These limits keep that step short. */
const BATCH_COUNT_MAX = 400;
const BATCH_SIZE_MAX = 256 << 10;

/** What a store does with one batch. */
export interface BatchTaker {
  /** Throws if the store would refuse one of the changes. */
  checkBatch(changes: readonly Change[], options: CheckOptions): Promise<Revivals>;
  /** Calls `settle` for each change as soon as its fate is known, so that an error does not hide what is written. */
  writeBatch(changes: readonly Change[], settle: Settle): Promise<void>;
}

export type Settle = (change: Change, fate: keyof Written) => void;

export async function checkChanges(
  store: BatchTaker,
  changes: readonly Change[],
  options: CheckOptions,
): Promise<Checked> {
  const faults: Fault[] = [];
  const parts: Revivals[] = [];
  const check = async (some: readonly Change[]): Promise<void> => {
    try {
      parts.push(await store.checkBatch(some, options));
    } catch (error) {
      throw worded(error, options.wording);
    }
  };
  for (const batch of batchesOf(changes, sizeOf))
    await sendHalving(batch, check, ({ line }, error) => {
      if (line === undefined) throw error;
      faults.push({ line, text: error.message.replace(/^row 1: /, "") });
    });
  return {
    faults,
    revivedCount: parts.reduce((sum, { revivedCount }) => sum + revivedCount, 0),
    revived: parts.flatMap(({ revived }) => revived),
    lostFields: [...new Set(parts.flatMap(({ lostFields }) => lostFields))],
  };
}

export async function* writeChanges(store: BatchTaker, changes: readonly Change[]): AsyncGenerator<Written> {
  for (const batch of batchesOf(changes, sizeOf)) {
    const written = { done: [] as Change[], overtaken: [] as Change[] };
    try {
      await store.writeBatch(batch, (change, fate) => written[fate].push(change));
    } catch (cause) {
      yield written;
      const { code, message, details } = LatticeError.from(cause);
      const line = batch[written.done.length + written.overtaken.length]?.line;
      const place = line === undefined ? "" : `line ${line}: `;
      throw new LatticeError(code, `${place}${message}; repeat the import to complete it`, {
        cause,
        details,
      });
    }
    yield written;
  }
}

export function* batchesOf<Item>(
  items: Iterable<Item>,
  sizeOfItem: (item: Item) => number,
): Generator<Item[]> {
  let batch: Item[] = [];
  let size = 0;
  for (const item of items) {
    batch.push(item);
    size += sizeOfItem(item);
    if (batch.length < BATCH_COUNT_MAX && size < BATCH_SIZE_MAX) continue;
    yield batch;
    batch = [];
    size = 0;
  }
  if (batch.length > 0) yield batch;
}

/** Only the store knows its limits. If it refuses a batch because of an item, halving finds that item. */
export async function sendHalving<Item>(
  items: readonly Item[],
  send: (items: readonly Item[]) => Promise<unknown>,
  refused: (item: Item, error: LatticeError) => void,
): Promise<void> {
  try {
    await send(items);
  } catch (cause) {
    const error = LatticeError.from(cause);
    if (!isCausedByItem(error)) throw cause;
    if (items.length === 1) return refused(items[0]!, error);
    await sendHalving(items.slice(0, items.length >>> 1), send, refused);
    await sendHalving(items.slice(items.length >>> 1), send, refused);
  }
}

/** A table's write rule can forbid a single row, and the error then names it. Otherwise, no write is allowed at all. */
function isCausedByItem({ code, details }: LatticeError): boolean {
  const isForbiddenRow = code === "permission-denied" && details["row"] !== undefined;
  return code === "too-large" || code === "invalid-argument" || isForbiddenRow;
}

function sizeOf({ id, set }: Change): number {
  let size = id.length;
  for (const [name, value] of set) size += name.length + textOf(value).length;
  return size;
}
