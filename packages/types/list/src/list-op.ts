/** Checks and applies the writes of a list. Of concurrent changes or moves of an item, the later one wins. A removal wins over both. */
import { compareBytes, ID_BYTES, Refusal, type Op, type Seeing, type StateTx } from "@lattice/store";
import type { ListOp, ListOp_Insert } from "./gen/lattice/list/v1/list.ts";
import { deleteItem, getItem, itemId, originOf, putItem, type StoredItem } from "./items.ts";
import { ITEM_COUNT_MAX, NAME_BYTES_MAX, POSITION_BYTES_MAX, VALUES_BYTES_MAX } from "./limits.ts";
import { sortKeyOf } from "./sort-keys.ts";

/** An item that a write has added, changed, moved or removed. */
export type Touched = Pick<StoredItem, "name" | "id">;

export function applyListOp(tx: StateTx, op: Op<ListOp> & Seeing): Touched[] {
  const problem = problemOf(op.payload);
  if (problem !== undefined) throw new Refusal(problem);
  const { change } = op.payload;
  if (change.oneofKind === "insert") return insert(tx, op, change.insert);
  const id = targetOf(op.payload)!;
  // An insertion that the author had not seen has arrived on some nodes, and not on others.
  const item = op.hasSeen(originOf(id).writeId) ? getItem(tx, id) : undefined;
  if (item === undefined) return [];
  deleteItem(tx, item);
  if (change.oneofKind !== "remove") putItem(tx, changed(item, op));
  return [{ name: item.name, id }];
}

function insert(tx: StateTx, { id, hash }: Op<ListOp>, { name, position, values }: ListOp_Insert): Touched[] {
  return values.map((value, at) => {
    const place = sortKeyOf(position, hash, at);
    putItem(tx, { id: itemId(id, at), name, value, place, valueBy: id, placeBy: id });
    return { name, id: itemId(id, at) };
  });
}

function changed(item: StoredItem, { id, hash, payload: { change } }: Op<ListOp>): StoredItem {
  if (change.oneofKind === "set" && compareBytes(id, item.valueBy) > 0)
    return { ...item, value: change.set.value, valueBy: id };
  if (change.oneofKind === "move" && compareBytes(id, item.placeBy) > 0)
    return { ...item, place: sortKeyOf(change.move.position, hash, 0), placeBy: id };
  return item;
}

/** Returns undefined if the operation is valid. */
export function problemOf(op: ListOp): string | undefined {
  const { change } = op;
  if (change.oneofKind === "insert") {
    const { name, position, values } = change.insert;
    return problemOfName(name) ?? problemOfValues(values) ?? problemOfPosition(position);
  }
  if (!isItemId(targetOf(op))) return "the change names no item";
  if (change.oneofKind === "set") return problemOfValues([change.set.value]);
  return change.oneofKind === "move" ? problemOfPosition(change.move.position) : undefined;
}

export function problemOfName(name: string): string | undefined {
  const fits = name !== "" && !name.includes("\0") && new TextEncoder().encode(name).length <= NAME_BYTES_MAX;
  return fits ? undefined : `give the name of a list: 1 to ${NAME_BYTES_MAX} bytes, without NUL`;
}

export function isItemId(id: Uint8Array | undefined): boolean {
  return id?.length === ID_BYTES + 2;
}

export function replaceIds(op: ListOp, newIdOf: (id: Uint8Array) => Uint8Array): ListOp {
  const { change } = op;
  const old = targetOf(op);
  if (old === undefined || !isItemId(old)) return op;
  const { writeId, at } = originOf(old);
  const id = itemId(newIdOf(writeId), at);
  if (change.oneofKind === "set") return { change: { ...change, set: { ...change.set, id } } };
  if (change.oneofKind === "move") return { change: { ...change, move: { ...change.move, id } } };
  return { change: { oneofKind: "remove", remove: { id } } };
}

function targetOf({ change }: ListOp): Uint8Array | undefined {
  if (change.oneofKind === "set") return change.set.id;
  if (change.oneofKind === "move") return change.move.id;
  return change.oneofKind === "remove" ? change.remove.id : undefined;
}

function problemOfValues(values: readonly Uint8Array[]): string | undefined {
  if (values.length === 0 || values.length > ITEM_COUNT_MAX) return `give 1 to ${ITEM_COUNT_MAX} values`;
  const bytes = values.reduce((sum, { length }) => sum + length, 0);
  return bytes > VALUES_BYTES_MAX ? `the values of one write can have ${VALUES_BYTES_MAX} bytes` : undefined;
}

function problemOfPosition({ length }: Uint8Array): string | undefined {
  return length > POSITION_BYTES_MAX
    ? "there is no room between these two items: move one of them first"
    : undefined;
}
