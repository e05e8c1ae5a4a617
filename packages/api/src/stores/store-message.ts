import type { Store } from "@lattice/kernel";
import { blockReason } from "@lattice/kernel/internal";
import { storeIdOf } from "@lattice/model";
import type { Entry, NodeCore } from "@lattice/node";
import type { daemon } from "@lattice/proto";
import type { WithReasons } from "@lattice/rpc";

const NONE = new Uint8Array(0);

type StoreSummary = WithReasons<daemon.Store> & Pick<daemon.Store, "name" | "type" | "status">;

export function toStore(node: NodeCore, entry: Entry): StoreSummary {
  const { row, problem } = entry;
  const block = node.lifecycle.blockOf(entry);
  const departure = entry.store && node.departures.stateOf(entry.store);
  const data = node.dataChildOf(entry);
  return {
    id: row.id,
    name: node.storeName(entry),
    type: row.type,
    parentId: row.parentHash === undefined ? NONE : storeIdOf(row.parentHash),
    genesisHash: row.genesisHash,
    problem,
    status:
      block === undefined ? (departure?.kind ?? "") : block.cause === "destroyed" ? "destroyed" : "archived",
    statusText: block === undefined ? (departure?.text ?? "") : blockReason(block),
    warnings: [],
    ...(row.isEncrypted === true && { encrypted: true }),
    ...(data && { dataId: data.row.id }),
    ...(departure && { outside: true }),
    ...(node.isOfAccount(entry) && { ofAccount: true }),
    ...(entry.store && isLocked(node.rootOf(entry.store)) && { locked: true }),
  };
}

/** The block names the authors whose writes this node cannot read. It names none if the node has no key at all. */
export function isLocked(root: Store): boolean {
  return root.gate.find("locked")?.authors.length === 0;
}
