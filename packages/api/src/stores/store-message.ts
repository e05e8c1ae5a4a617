import type { Entry, Node } from "@lattice/node";
import { storeSummary, type StoreSummary } from "./store-summary.ts";

export function toStore(node: Node, entry: Entry): StoreSummary {
  const data = node.dataChildOf(entry);
  return {
    ...storeSummary(node, entry),
    ...(entry.row.isEncrypted === true && { encrypted: true }),
    ...(data && { dataId: data.row.id }),
    ...(node.isOfAccount(entry) && { ofAccount: true }),
  };
}
