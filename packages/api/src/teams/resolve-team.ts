/**
 * A team keeps its members in a root store, and its data in a child, because only a child can have a window. Callers know
 * both by the name or the id of the root, and this file says which store a call then reaches. Pages run it too.
 */
import type { Store } from "@lattice/kernel";
import { advice, idText, LatticeError, reason, storeIdOf } from "@lattice/model";
import { dataChildName, type Entry, type NodeCore } from "@lattice/node";
import { weaver } from "@lattice/proto";

/** For a plain store, and for a child that is named by its own id or path, both are that store. */
export interface Team {
  /** The store that the text names. */
  readonly root: Entry;
  /** If the root lists a data child that this node lacks, this entry is not open, and its problem says so. */
  readonly data: Entry;
}

/** Finds a team by its name, its id or the start of its id. Throws `not-found` or `ambiguous`. */
export function resolveTeam(node: NodeCore, text: string): Team {
  return teamOf(node, node.resolve(text));
}

/** Like `resolveTeam`, for a store that is already found. */
export function teamOf(node: NodeCore, root: Entry): Team {
  return { root, data: node.dataChildOf(root) ?? absentDataOf(node, root) ?? root };
}

/** Like `NodeCore.open`, for the store that has the data. `untilData` says when that can succeed. */
export function openData(node: NodeCore, text: string): Store {
  return dataStoreOf(resolveTeam(node, text));
}

export function dataStoreOf({ root, data }: Team): Store {
  if (data.store !== undefined) return data.store;
  const what = data === root ? "the store" : "the team's data";
  throw new LatticeError("failed-precondition", reason`${what} is not open: ${data.problem}`);
}

/** Like `NodeCore.open`, and also returns the data child of a team if that is open. */
export function openBoth(node: NodeCore, text: string): [root: Store] | [root: Store, data: Store] {
  const root = node.open(text);
  const data = node.dataChildOf(node.entryOf(root))?.store;
  return data === undefined ? [root] : [root, data];
}

/** Waits while the data child is being created, opened or switched. Undefined if there is no need to wait. */
export function untilData(node: NodeCore, text: string): Promise<void> | undefined {
  return readyData(node, text) === undefined ? waitForData(node, text) : undefined;
}

/** The store with the data, if a call can use it at once. */
export function readyData(node: NodeCore, text: string): Store | undefined {
  const isSteady = !node.isStarting && node.whenAllSwitched() === undefined;
  return isSteady ? resolveTeam(node, text).data.store : undefined;
}

async function waitForData(node: NodeCore, text: string): Promise<void> {
  await node.whenOpen(text);
  await node.whenSwitched(text);
  const { root, data } = resolveTeam(node, text);
  if (data === root) return;
  if (data.store === undefined && root.store !== undefined) await node.adoptChildren(root.store);
  await node.whenOpen(idText(data.row.id));
  await node.whenSwitched(idText(data.row.id));
}

/** A root lists its data child a moment before this node has created it. A call must not fall to the root meanwhile. */
function absentDataOf(node: NodeCore, root: Entry): Entry | undefined {
  if (!node.hasDataChild(root)) return undefined;
  const { row } = root;
  const { system } = root.store!;
  const { genesisHash } = system
    .childrenNamed(dataChildName(row.type))
    .find((child) => system.statusOf(child.genesisHash)?.status !== weaver.Status.DESTROYED)!;
  return {
    row: { ...row, id: storeIdOf(genesisHash), genesisHash, parentHash: row.genesisHash },
    store: undefined,
    problem: reason`it is not on this node yet, so ${advice("retry", "try again")}`,
  };
}
