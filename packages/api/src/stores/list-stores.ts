/** Implements `StoreService.List`. Users know a team as one store, and their account as none. */
import { idText, reason } from "@lattice/model";
import type { Entry, NodeCore } from "@lattice/node";
import type { daemon } from "@lattice/proto";
import type { WithReasons } from "@lattice/rpc";
import { pageOf } from "../list-page.ts";
import { toStore } from "./store-message.ts";

export function listStores(
  node: NodeCore,
  { rootsOnly, inner, ...paging }: daemon.ListStoresRequest,
): WithReasons<daemon.ListStoresReply> {
  const entries = (inner === true ? node.entries() : listedEntries(node)).filter(
    ({ row }) => rootsOnly !== true || row.parentHash === undefined,
  );
  const { items, next } = pageOf(entries, ({ row }) => row.id, paging);
  return { stores: items.map((entry) => (inner === true ? toStore : toListedStore)(node, entry)), next };
}

/** An account has no team to report its problem, so a broken one is listed. */
export function listedEntries(node: NodeCore): Entry[] {
  const isHiddenAccount = (entry: Entry): boolean =>
    entry.row.parentHash === undefined && node.isOfAccount(entry) && problemOf(node, entry) === "";
  return node
    .entries()
    .filter((entry) => node.teamOfData(entry.row.id) === undefined && !isHiddenAccount(entry));
}

/** Like `toStore`, but a team has the problem and the children of its data child. */
export function toListedStore(node: NodeCore, entry: Entry): ReturnType<typeof toStore> {
  const store = toStore(node, entry);
  const parentId = node.teamOfData(store.parentId)?.row.id ?? store.parentId;
  return { ...store, parentId, problem: entry.problem || problemOf(node, entry) };
}

function problemOf(node: NodeCore, entry: Entry): Entry["problem"] {
  const data = node.dataChildOf(entry) ?? entry;
  // A store that is opening, or switching to a checkpoint, is not broken.
  if (data.problem === "" || node.isStarting || node.whenReopened(idText(data.row.id)) !== undefined)
    return "";
  return data === entry ? data.problem : reason`its data is not open: ${data.problem}`;
}
