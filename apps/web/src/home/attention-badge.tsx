import type { ReactNode } from "react";
import { toHex } from "../text/hex.ts";
import { useAttention } from "./use-attention.ts";

/** Counts what needs a person, in one store or in all. Shows nothing if there is nothing. */
export function AttentionBadge({ store }: { readonly store?: string }): ReactNode {
  const count = (useAttention().data?.concerns ?? []).filter(
    ({ verdict, storeId }) =>
      (verdict === "problem" || verdict === "warning") && (store === undefined || toHex(storeId) === store),
  ).length;
  return count === 0 ? null : <span className="badge badge-warn">{count}</span>;
}
