/**
 * The rows of all lists.
 *
 *   items  id → ItemRow
 *   order  name ‖ 00 ‖ sort key → id
 */
import { concatBytes, damagedState, type StateRange, type StateReader, type StateTx } from "@lattice/store";
import { ItemRow } from "./gen/lattice/list/v1/list.ts";

export const TABLES = ["items", "order"];

const ENCODER = new TextEncoder();
const DECODER = new TextDecoder("utf-8", { ignoreBOM: true });

export interface StoredItem extends ItemRow {
  readonly id: Uint8Array;
}

/**
 * An item's id consists of its number in the inserting write, and that write's id. Its time comes last, so that short
 * forms differ.
 */
export function itemId(writeId: Uint8Array, at: number): Uint8Array {
  return concatBytes(Uint8Array.of(at >> 8, at & 0xff), writeId.toReversed());
}

export function originOf(id: Uint8Array): { writeId: Uint8Array; at: number } {
  return { writeId: id.subarray(2).toReversed(), at: (id[0]! << 8) | id[1]! };
}

/** Yields the ids of the writes that have inserted the present items. */
export function* insertionIds(read: StateReader): Iterable<Uint8Array> {
  for (const [, id] of read.table("order").range()) yield originOf(id).writeId;
}

export function getItem(read: StateReader, id: Uint8Array): StoredItem | undefined {
  const row = read.table("items").get(id);
  try {
    return row && { ...ItemRow.fromBinary(row), id };
  } catch (error) {
    throw damagedState("an item cannot be read", error);
  }
}

export function putItem(tx: StateTx, item: StoredItem): void {
  tx.table("items").put(item.id, ItemRow.toBinary(item));
  tx.table("order").put(orderKey(item.name, item.place), item.id);
}

export function deleteItem(tx: StateTx, item: StoredItem): void {
  tx.table("items").delete(item.id);
  tx.table("order").delete(orderKey(item.name, item.place));
}

/** Yields the ids of a list in order, without reading the values. */
export function* idsOf(
  read: StateReader,
  name: string,
  { after, reverse = false }: { after?: Uint8Array; reverse?: boolean } = {},
): Generator<Uint8Array> {
  const range = { gt: orderKey(name, after ?? new Uint8Array(0)), lt: endOf(name), reverse };
  for (const [, id] of read.table("order").range(range)) yield id;
}

/** For an id from `idsOf`. */
export function listedItem(read: StateReader, id: Uint8Array): StoredItem {
  const item = getItem(read, id);
  if (item === undefined) throw damagedState("a list names an item that is missing");
  return item;
}

export function* namesOf(read: StateReader, after?: string): Generator<string> {
  for (let last = after; ; yield last) {
    const from: StateRange = last === undefined ? {} : { gte: endOf(last) };
    const [row] = read.table("order").range({ ...from, limit: 1 });
    if (row === undefined) return;
    last = DECODER.decode(row[0].subarray(0, row[0].indexOf(0)));
  }
}

function orderKey(name: string, place: Uint8Array): Uint8Array {
  return concatBytes(ENCODER.encode(`${name}\0`), place);
}

function endOf(name: string): Uint8Array {
  return ENCODER.encode(`${name}\x01`);
}
