import type { Entry, Node } from "@lattice/node";
import { storeSummary, type StoreSummary } from "./store-summary.ts";

export function toStore(node: Node, entry: Entry): StoreSummary {
  return { ...storeSummary(node, entry), ...(entry.row.isEncrypted === true && { encrypted: true }) };
}
