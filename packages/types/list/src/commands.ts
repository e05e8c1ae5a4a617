/** Turns indexes into ids and positions, and submits the write. An index costs a scan up to it. */
import {
  compareBytes,
  equalBytes,
  LatticeError,
  type CommandContext,
  type StateReader,
  type Submitted,
} from "@lattice/store";
import type {
  AppendRequest,
  InsertReply,
  InsertRequest,
  ListOp,
  MoveRequest,
  RemoveRequest,
  SetRequest,
} from "./gen/lattice/list/v1/list.ts";
import { getItem, idsOf, itemId, listedItem } from "./items.ts";
import { isItemId, problemOf, problemOfName } from "./list-op.ts";
import { positionIn } from "./sort-keys.ts";

type Context = CommandContext<ListOp>;
type Neighbours = readonly [left: Uint8Array | undefined, right: Uint8Array | undefined];

export function append(context: Context, request: AppendRequest): Promise<InsertReply> {
  const [last] = idsOf(context.read, checkedName(request.name), { reverse: true });
  return insertBetween(context, request, [last, undefined]);
}

export function insert(context: Context, request: InsertRequest): Promise<InsertReply> {
  const ids = idsOf(context.read, checkedName(request.name));
  return insertBetween(context, request, neighboursAt(ids, request.index));
}

export async function set(context: Context, request: SetRequest): Promise<object> {
  await submit(context, { oneofKind: "set", set: { id: idOf(context.read, request), value: request.value } });
  return {};
}

export async function move(context: Context, request: MoveRequest): Promise<object> {
  const { read } = context;
  const id = idOf(read, request);
  const position = positionBetween(context, neighboursAt(idsOf(read, request.name), request.to, id));
  await submit(context, { oneofKind: "move", move: { id, position } });
  return {};
}

export async function remove(context: Context, request: RemoveRequest): Promise<object> {
  await submit(context, { oneofKind: "remove", remove: { id: idOf(context.read, request) } });
  return {};
}

export function checkedName(name: string): string {
  const problem = problemOfName(name);
  if (problem !== undefined) throw new LatticeError("invalid-argument", problem);
  return name;
}

async function insertBetween(
  context: Context,
  { name, values }: AppendRequest,
  neighbours: Neighbours,
): Promise<InsertReply> {
  const position = positionBetween(context, neighbours);
  const { id } = await submit(context, { oneofKind: "insert", insert: { name, position, values } });
  return { ids: values.map((_, at) => itemId(id, at)) };
}

function submit(context: Context, change: ListOp["change"]): Promise<Submitted> {
  const problem = problemOf({ change });
  if (problem !== undefined) throw new LatticeError("invalid-argument", problem);
  return context.submit({ change });
}

function idOf(read: StateReader, { name, index, id }: RemoveRequest): Uint8Array {
  checkedName(name);
  if (id.length > 0) {
    if (isItemId(id) && getItem(read, id)?.name === name) return id;
    throw new LatticeError("not-found", `the list "${name}" has no item with this id`);
  }
  if (index === undefined) throw new LatticeError("invalid-argument", "give the index or the id of an item");
  let count = 0;
  for (const each of idsOf(read, name)) if (count++ === index) return each;
  throw new LatticeError(
    "not-found",
    count === 0 ? `the list "${name}" is empty` : `the last index is ${count - 1}, not ${index}`,
  );
}

/** The items before and at an index, in a list without `skipped`. */
function neighboursAt(ids: Iterable<Uint8Array>, index: number, skipped?: Uint8Array): Neighbours {
  let left: Uint8Array | undefined;
  let count = 0;
  for (const id of ids) {
    if (skipped !== undefined && equalBytes(id, skipped)) continue;
    if (count++ === index) return [left, id];
    left = id;
  }
  if (count === index) return [left, undefined];
  throw new LatticeError("invalid-argument", `the index can be at most ${count}, not ${index}`);
}

function positionBetween({ read, author }: Context, neighbours: Neighbours): Uint8Array {
  const [left, right] = neighbours.map((id) => id && listedItem(read, id));
  const isLeftNewer =
    right === undefined || (left !== undefined && compareBytes(left.placeBy, right.placeBy) >= 0);
  return positionIn({ left: left?.place, right: right?.place, near: isLeftNewer ? "left" : "right" }, author);
}
