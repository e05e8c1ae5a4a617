/** Applies store requests from the log within a transaction. Deterministic. */
import { LatticeError, utf8, type Hlc, type IntentionId } from "@lattice/model";
import type { Table } from "@lattice/storage";
import { allTables, type StoreType } from "@lattice/store";
import { applyOp } from "./apply-op.ts";
import { sequenceOp, type SequencedOp } from "./compose-op.ts";
import { RAISING_VERSION, requireLayout } from "./known-types.ts";
import { OPS_KEPT_MAX, STORE_COUNT_MAX } from "./limits.ts";
import { ScopedTable } from "./scoped-table.ts";
import {
  encodeOpRow,
  encodeStoreRow,
  OP_IDS_TABLE,
  opIdKey,
  opKey,
  OPS_TABLE,
  readStore,
  rowPrefix,
  ROWS_TABLE,
  STORES_TABLE,
  decodeOpRow,
  type StoreRow,
  FIRST_LAYOUT,
} from "./store-rows.ts";
import type { CreateStore, StoreOp, StoreOutcome, StoreRequest } from "./store-request.ts";

export type StoreTypes = ReadonlyMap<string, StoreType>;

/** The effect of an op, for those who follow the store. */
export interface StoreChange {
  readonly store: string;
  readonly seq: number;
  /** The id of the op. */
  readonly id: IntentionId;
  readonly events: readonly unknown[];
}

export interface StoreBatch {
  readonly table: (name: string) => Table;
  /** The types that this member knows. */
  readonly types: StoreTypes;
  /** Changes are appended here. */
  readonly changes: StoreChange[];
  /** The cluster version in force. */
  readonly version: number;
}

/**
 * Throws `failed-precondition` for an op of an unknown type: the member cannot continue without applying it.
 */
export function applyStoreRequest(batch: StoreBatch, request: StoreRequest): StoreOutcome {
  return request.kind === "create" ? create(batch, request) : apply(batch, request);
}

/** If the name is taken, this changes nothing, and the caller finds the existing store. */
function create({ table, version }: StoreBatch, request: CreateStore): StoreOutcome {
  const { name, type, id, schema } = request;
  const stores = table(STORES_TABLE);
  const number = stores.count() + 1;
  if (readStore(stores, name) !== undefined || number > STORE_COUNT_MAX) return { kind: "created" };
  const layout = version < RAISING_VERSION ? FIRST_LAYOUT : request.layout;
  const row = { name, id, type, number, schema, seq: 0, firstSeq: 1, timestamp: 0n as Hlc, layout };
  stores.put(utf8(name), encodeStoreRow(row));
  return { kind: "created" };
}

function apply(batch: StoreBatch, request: StoreOp): StoreOutcome {
  const { table, types, changes } = batch;
  const stores = table(STORES_TABLE);
  const row = readStore(stores, request.store);
  if (row === undefined) return { kind: "no-such-store" };
  if (!isNext(table, { row, request })) return { kind: "overtaken", seq: row.seq };
  const type = types.get(row.type);
  if (type === undefined || request.schema > type.schema)
    throw unknownType(row, { schema: request.schema, isOlder: type !== undefined });
  requireLayout(row, type);
  const timestamp = (request.timestamp > row.timestamp ? request.timestamp : row.timestamp + 1n) as Hlc;
  const op = sequenceOp(row.id, { ...request, timestamp });
  const undo: (() => void)[] = [];
  const events = applyOp({
    type,
    op,
    tx: {
      table: (name) => new ScopedTable(table(ROWS_TABLE), rowPrefix(row.number, declared(type, name)), undo),
    },
    takeBack: () => {
      for (const step of undo.toReversed()) step();
    },
  });
  const firstSeq = keepOp(table, { row, op });
  // A member with an older module then refuses to use a state that it would misread.
  const schema = batch.version < RAISING_VERSION ? row.schema : Math.max(row.schema, op.schema);
  stores.put(utf8(row.name), encodeStoreRow({ ...row, schema, seq: op.seq, firstSeq, timestamp }));
  changes.push({ store: row.name, seq: op.seq, id: op.id, events });
  return { kind: "applied" };
}

/** The id of an op covers its position, so it is enough that the op before is known. */
function isNext(table: StoreBatch["table"], { row, request }: { row: StoreRow; request: StoreOp }): boolean {
  const { seq, after } = request;
  if (seq !== row.seq + 1) return false;
  return after === undefined || table(OP_IDS_TABLE).get(opIdKey(row.number, after)) !== undefined;
}

/** Returns the number of the oldest op that is kept. */
function keepOp(table: StoreBatch["table"], { row, op }: { row: StoreRow; op: SequencedOp }): number {
  const ops = table(OPS_TABLE);
  const ids = table(OP_IDS_TABLE);
  ops.put(opKey(row.number, op.seq), encodeOpRow(op));
  ids.put(opIdKey(row.number, op.id), opKey(row.number, op.seq).subarray(4));
  const firstSeq = Math.max(row.firstSeq, op.seq - OPS_KEPT_MAX + 1);
  for (let seq = row.firstSeq; seq < firstSeq; seq++) {
    const key = opKey(row.number, seq);
    ids.delete(opIdKey(row.number, decodeOpRow(ops.get(key)!).id));
    ops.delete(key);
  }
  return firstSeq;
}

function declared(type: StoreType, name: string): string {
  if (allTables(type).includes(name)) return name;
  throw new LatticeError("internal", `${type.type} has not declared a table ${name}`);
}

function unknownType(
  { name, type }: StoreRow,
  { schema, isOlder }: { schema: number; isOlder: boolean },
): LatticeError {
  const advice = isOlder
    ? "start it with a later module (--types)"
    : `start it with --store ${type}, and with --types if the type comes from a module`;
  return new LatticeError(
    "failed-precondition",
    `the cluster has written to the store "${name}" of type ${type} (version ${schema}), which this member does not know: ${advice}`,
  );
}
