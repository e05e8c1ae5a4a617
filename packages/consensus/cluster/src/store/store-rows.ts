/**
 * Storage of typed stores in the replicated state.
 *
 *   stores         name                                 → id, type, number, schema, seq, first kept seq, time of the last op,
 *                                                         and the layout of its rows if it is not 1
 *   store-ops      number u32 ‖ seq u64                 → an applied op
 *   store-op-ids   number u32 ‖ id of the op            → seq u64
 *   store-rows     number u32 ‖ table ‖ 00 ‖ key        → value, in the tables that the type declares
 */
import {
  assert,
  concatBytes,
  LatticeError,
  readSeqBe,
  u64be,
  utf8,
  type Hash,
  type Hlc,
  type IntentionId,
  type PubKey,
} from "@lattice/model";
import { PackReader, PackWriter } from "@lattice/raft";
import { VALUE_BYTES_MAX, type TableReader } from "@lattice/storage";
import { ROW_KEY_BYTES_MAX, TABLE_NAME_BYTES_MAX } from "./limits.ts";

export const STORES_TABLE = "stores";
/** Not a valid type name, because nothing precedes the colon. */
export const VERSION_TYPE = ":version";
export const OPS_TABLE = "store-ops";
export const OP_IDS_TABLE = "store-op-ids";
export const ROWS_TABLE = "store-rows";
/** The tables that a storage needs for stores. */
export const STORE_TABLES: readonly string[] = [STORES_TABLE, OPS_TABLE, OP_IDS_TABLE, ROWS_TABLE];

/** The layout of older stores, and of types without one. */
export const FIRST_LAYOUT = 1;

export interface StoreRow {
  readonly name: string;
  /** 16 bytes. */
  readonly id: Uint8Array;
  readonly type: string;
  readonly number: number;
  /** The highest schema that an op needed, or else that of the member that created the store. */
  readonly schema: number;
  /** The number of applied ops. */
  readonly seq: number;
  /** The oldest op that is kept, or `seq + 1` if there is none. */
  readonly firstSeq: number;
  readonly timestamp: Hlc;
  /** The layout of the rows. A cluster cannot rebuild them: see `StoreDefinition`. */
  readonly layout: number;
}

export interface OpRow {
  readonly id: IntentionId;
  readonly hash: Hash;
  readonly author: PubKey;
  readonly timestamp: Hlc;
  readonly schema: number;
  readonly payload: Uint8Array;
}

const writer = new PackWriter();

export function encodeStoreRow(row: StoreRow): Uint8Array {
  writer.clear();
  writer.bin(row.id);
  writer.bin(utf8(row.type));
  for (const each of [row.number, row.schema, row.seq, row.firstSeq]) writer.uint(each);
  writer.bin(u64be(row.timestamp));
  // Rows from before cluster version 2 end here.
  if (row.layout !== FIRST_LAYOUT) writer.uint(row.layout);
  return writer.written;
}

function decodeStoreRow(key: Uint8Array, bytes: Uint8Array): StoreRow {
  const reader = new PackReader(bytes);
  return {
    name: text(key),
    id: reader.bin(),
    type: text(reader.bin()),
    number: reader.uint(),
    schema: reader.uint(),
    seq: reader.uint(),
    firstSeq: reader.uint(),
    timestamp: timestampOf(reader.bin()),
    layout: reader.isAtEnd ? FIRST_LAYOUT : reader.uint(),
  };
}

export function encodeOpRow(row: OpRow): Uint8Array {
  writer.clear();
  for (const each of [row.id, row.hash, row.author, u64be(row.timestamp)]) writer.bin(each);
  writer.uint(row.schema);
  writer.bin(row.payload);
  return writer.written;
}

export function decodeOpRow(bytes: Uint8Array): OpRow {
  const reader = new PackReader(bytes);
  return {
    id: reader.bin() as IntentionId,
    hash: reader.bin() as Hash,
    author: reader.bin() as PubKey,
    timestamp: timestampOf(reader.bin()),
    schema: reader.uint(),
    payload: reader.bin(),
  };
}

function timestampOf(bytes: Uint8Array): Hlc {
  return Buffer.from(bytes).readBigUInt64BE() as Hlc;
}

/** Leaves out the row with the cluster version (`../machine/version-row.ts`). */
export function readStores(stores: TableReader): StoreRow[] {
  const rows = Array.from(stores.range(), ([key, row]) => decodeStoreRow(key, row));
  return rows.filter(({ type }) => type !== VERSION_TYPE);
}

export function readStore(stores: TableReader, name: string): StoreRow | undefined {
  const key = utf8(name);
  const row = stores.get(key);
  return row && decodeStoreRow(key, row);
}

export function opKey(number: number, seq: number): Uint8Array {
  return concatBytes(u32be(number), u64be(seq));
}

export function opIdKey(number: number, id: Uint8Array): Uint8Array {
  return concatBytes(u32be(number), id);
}

/** The prefix of all keys in a table of the store. */
export function rowPrefix(number: number, table: string): Uint8Array {
  return concatBytes(u32be(number), utf8(table), Uint8Array.of(0));
}

export function seqOfOpKey(key: Uint8Array): number {
  return readSeqBe(key, 4);
}

function u32be(value: number): Uint8Array {
  const bytes = new Uint8Array(4);
  new DataView(bytes.buffer).setUint32(0, value);
  return bytes;
}

function text(bytes: Uint8Array): string {
  return Buffer.from(bytes).toString("utf8");
}

/** Table names must not contain a zero byte, which ends their prefix. */
export function assertTableNames(type: string, tables: readonly string[]): void {
  for (const name of tables) {
    assert(name.length > 0 && !name.includes("\0"), `${type} has a table without a name`);
    if (utf8(name).length <= TABLE_NAME_BYTES_MAX) continue;
    throw new LatticeError(
      "invalid-argument",
      `${type} has a table whose name is over ${TABLE_NAME_BYTES_MAX} bytes: "${name}"`,
    );
  }
}

/** Throws if a storage would not accept the row. The op that writes it is then refused. */
export function checkStateRow(key: Uint8Array, value: Uint8Array): void {
  if (key.length === 0) throw new LatticeError("invalid-argument", "a row has an empty key");
  if (key.length > ROW_KEY_BYTES_MAX) {
    throw new LatticeError("too-large", `a key has ${key.length} bytes, more than ${ROW_KEY_BYTES_MAX}`);
  }
  if (value.length > VALUE_BYTES_MAX) {
    throw new LatticeError("too-large", `a value has ${value.length} bytes, more than ${VALUE_BYTES_MAX}`);
  }
}
