import type { ReactNode } from "react";
import { useAttention } from "./use-attention.ts";

/** Counts what needs a person, in one store or in all. Shows nothing if there is nothing. */
export function AttentionBadge({ store }: { readonly store?: string }): ReactNode {
  const { data } = useAttention();
  const needs = (store === undefined ? data?.needs : data?.needsByStore.get(store)) ?? [];
  if (needs.length === 0) return null;
  return (
    <span className={needs[0]!.verdict === "problem" ? "badge badge-bad" : "badge badge-warn"}>
      {needs.length}
      <span className="hidden-text"> to look at</span>
    </span>
  );
}
