import { useEffect, useState } from "react";
import { useNodeStatus } from "../data/queries.ts";
import { queryClient } from "../data/query-client.ts";
import { useNow } from "../parts/use-now.ts";
import { ATTENTION_KEY, useAttention, type Attention } from "./use-attention.ts";

/** A node that hangs causes no error, so an answer also expires. */
const FRESH_MS = 7_000;

export interface FreshAttention {
  /** The latest answer, which may be old. */
  readonly attention: Attention | undefined;
  /** `fresh` if the node gave that answer a moment ago, and after this view was opened. Only then may the view say "in sync". */
  readonly state: "fresh" | "checking" | "silent";
}

export function useFreshAttention(): FreshAttention {
  const { data: attention, error, dataUpdatedAt, isFetchedAfterMount } = useAttention();
  const isAway = useNodeStatus().error !== null;
  const [openedMs] = useState(Date.now);
  // The user may have written something just before.
  useEffect(() => void queryClient.invalidateQueries({ queryKey: ATTENTION_KEY }), []);
  const isLate = useNow() - Math.max(dataUpdatedAt, openedMs) > FRESH_MS;
  if (error !== null || isAway || isLate) return { attention, state: "silent" };
  return { attention, state: isFetchedAfterMount ? "fresh" : "checking" };
}
