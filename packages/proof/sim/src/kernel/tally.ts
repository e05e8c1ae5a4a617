/**
 * A store type that shows what pruning gets wrong: it counts how often each write is applied, and keeps a set in which a
 * removal takes the additions that its author had seen. Its ops have the form of kvstore's.
 *
 *   counts     id → number of times applied, is cut
 *   additions  element ‖ id → value; empty if the addition is cut
 *   removals   id of an addition ‖ id of a removal that counts → nothing
 */
import { kvstore, type kvstoreV1 } from "@lattice/kvstore";
import { concatBytes, ID_BYTES, prefixEnd, type IntentionId } from "@lattice/model";
import type { Op, StateReader, StateTx, StoreType } from "@lattice/store";

type Payload = kvstoreV1.KvOp;

export const tally: StoreType = {
  ...kvstore,
  type: "sim:tally",
  tables: ["counts", "additions", "removals"],
  indexes: undefined,
  files: undefined,
  tracksSeen: true,
  asksSeen: ({ writes }: Payload) => writes[0]!.value === undefined,
  apply: (tx, op) => apply(tx, op, { isCut: false }),
  applyCut: (tx, op) => apply(tx, op, { isCut: true }),
  undo: (tx, { id, payload }, applied) => {
    const { key } = (payload as Payload).writes[0]!;
    uncount(tx, id);
    tx.table("additions").delete(concatBytes(key, id));
    // It asks although it need not, because the answer for a covered addition must not be "never applied".
    for (const added of additionsOf(tx, key))
      if (tx.table("removals").has(concatBytes(added, id)) && applied(added) !== undefined)
        tx.table("removals").delete(concatBytes(added, id));
  },
  idsInState: (read) => Array.from(read.table("additions").range(), ([key]) => key.slice(-ID_BYTES)),
  isObsolete: ({ table, key, value }, read) =>
    table === "removals" || (table === "additions" && !isShown(read, [key, value])),
};

/** The values of the additions that count, and that no removal has taken. */
export function tallyValues(read: StateReader): Uint8Array[] {
  return [...read.table("additions").range()].filter((row) => isShown(read, row)).map(([, value]) => value);
}

function apply(tx: StateTx, op: Op<Payload>, { isCut }: { isCut: boolean }): [] {
  const { key, value } = op.payload.writes[0]!;
  const count = (tx.table("counts").get(op.id)?.[0] ?? 0) + 1;
  tx.table("counts").put(op.id, Uint8Array.of(count, Number(isCut)));
  if (value !== undefined)
    tx.table("additions").put(concatBytes(key, op.id), isCut ? new Uint8Array(0) : value);
  else if (!isCut)
    for (const added of additionsOf(tx, key).filter(op.hasSeen!))
      tx.table("removals").put(concatBytes(added, op.id), new Uint8Array(0));
  return [];
}

/** Takes back one application. A forged snapshot can have a write applied twice, and a replay counts both. */
function uncount(tx: StateTx, id: IntentionId): void {
  const counts = tx.table("counts");
  const [count = 0, isCut = 0] = counts.get(id) ?? [];
  if (count > 1) counts.put(id, Uint8Array.of(count - 1, isCut));
  else counts.delete(id);
}

function additionsOf(read: StateReader, element: Uint8Array): IntentionId[] {
  return rowsAt(read, "additions", element).map(([key]) => key.slice(-ID_BYTES) as IntentionId);
}

function isShown(read: StateReader, [key, value]: readonly [Uint8Array, Uint8Array]): boolean {
  return value.length > 0 && rowsAt(read, "removals", key.slice(-ID_BYTES)).length === 0;
}

function rowsAt(read: StateReader, table: string, prefix: Uint8Array): (readonly [Uint8Array, Uint8Array])[] {
  return [...read.table(table).range({ gte: prefix, lt: prefixEnd(prefix)! })];
}
