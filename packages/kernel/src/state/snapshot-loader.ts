/**
 * Fills an empty state with the rows of the log's snapshot, one part in each step (pruning.md §3). Core.
 *
 * This is the second half of projecting the genesis. So every rebuild of the store type's part starts from the snapshot.
 * A part is read in place if that is possible, and copied otherwise. Its rows enter the digest either way.
 * `meta` has the number of the next part for as long as one is left.
 */
import { ID_BYTES, LatticeError, readSeqBe, u64be, utf8 } from "@lattice/model";
import type { Table, TableReader } from "@lattice/storage";
import type { StateTx, StoreType } from "@lattice/store";
import { appTable, META_TABLE, SEEN_TABLE, SYSTEM_OPS_TABLE } from "../base/tables.ts";
import type { Sealable } from "../base/cipher.ts";
import { newestLayout } from "../base/layout.ts";
import type { OpenPart, Snapshot } from "../log/snapshot.ts";
import { AppTx } from "./app-tx.ts";
import { DigestTable, rowHash } from "./digest-table.ts";
import type { LayeredStorage } from "./in-place/layered-storage.ts";
import { MissingType } from "./missing-type.ts";
import type { PendingSums } from "./pending-sums.ts";

const NEXT_KEY = utf8("loading");

/** Throws `failed-precondition` unless this code can read the rows. */
export function assertReadable({ manifest }: Snapshot, type: StoreType): void {
  if (type instanceof MissingType) return;
  const schema = type.schema;
  const layout = newestLayout(type);
  if (manifest.schema > schema || manifest.layout > layout)
    throw new LatticeError(
      "failed-precondition",
      `the snapshot was written by a newer version of ${type.type}: update it on this node`,
    );
  if (manifest.layout < layout && type.convertRow === undefined)
    throw new LatticeError(
      "failed-precondition",
      `the snapshot has layout ${manifest.layout} of ${type.type}, and this version has layout ${layout}: it needs the hook convertRow`,
    );
}

export function isLoading(meta: TableReader): boolean {
  return meta.has(NEXT_KEY);
}

export function beginLoading(meta: Table): void {
  meta.put(NEXT_KEY, u64be(1));
}

/** The system's part needs them once, and at once. */
export function loadSystemOps(snapshot: Snapshot, system: StateTx): void {
  const ops = system.table(SYSTEM_OPS_TABLE);
  for (const [id, row] of snapshot.rowsOf(SYSTEM_OPS_TABLE)) ops.put(id, row);
}

/** Undefined for a plain store. The function throws `unavailable` if this node lacks the key. */
export function partOpener({ cipher }: Sealable, storeId: Uint8Array): OpenPart | undefined {
  return (
    cipher &&
    ((part) => {
      if (!cipher.isLocked(part)) return cipher.open(part, { storeId, purpose: "snapshot" });
      throw new LatticeError(
        "unavailable",
        "this node lacks the key of the snapshot: sync the root store, or recover with a phrase, and try again",
      );
    })
  );
}

interface LoadOptions {
  readonly table: (name: string) => Table;
  readonly sums: PendingSums;
  readonly type: StoreType;
  readonly storeId: Uint8Array;
  /** Of the state. */
  readonly layout: number;
  readonly layered: LayeredStorage | undefined;
}

export function loadNextPart(snapshot: Snapshot, options: LoadOptions): void {
  const { table, sums, type, storeId } = options;
  const open = partOpener(type, storeId);
  const meta = table(META_TABLE);
  const index = readSeqBe(meta.get(NEXT_KEY)!);
  if (index >= snapshot.partCount) return void meta.delete(NEXT_KEY);
  meta.put(NEXT_KEY, u64be(index + 1));
  const { layout, parts } = snapshot.manifest;
  const name = parts[index - 1]!.table;
  if (name === SEEN_TABLE && type.tracksSeen === true)
    for (const [id, row] of snapshot.rowsAt(index, open))
      // Other keys of this table belong to the node alone.
      if (id.length === ID_BYTES) table(SEEN_TABLE).put(id, row);
  if (!name.startsWith(appTable("")) || type instanceof MissingType) return;
  const own = name.slice(appTable("").length);
  if (layout < options.layout) {
    const tx = new AppTx(table, sums, type);
    for (const [key, value] of snapshot.rowsAt(index, open))
      type.convertRow!(tx, { table: own, key, value }, layout);
    return tx.finish();
  }
  if (!type.tables.includes(own))
    throw new LatticeError("corrupt", `the snapshot has a table "${own}", which ${type.type} does not know`);
  const sum = sums.of(name);
  const placed = options.layered?.place(index, name);
  if (placed !== undefined) {
    for (let at = 0; at < placed.count; at++) sum.add(rowHash(placed.key(at), placed.value(at)));
    return;
  }
  const target = new DigestTable(table(name), sum);
  for (const [key, value] of snapshot.rowsAt(index, open)) target.put(key, value);
}
