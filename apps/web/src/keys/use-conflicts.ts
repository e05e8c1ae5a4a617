/** Loads keys in conflict page by page. Polls the first page, so that new conflicts appear on their own. */
import { useInfiniteQuery } from "@tanstack/react-query";
import { keys } from "../data/queries.ts";
import type { StoreMethods } from "../data/store-methods.ts";
import { toHex } from "../text/hex.ts";
import { countText } from "../text/numbers.ts";
import type { Conflict } from "../value/kv-messages.ts";
import { readConflicts } from "./read-conflicts.ts";

/** For each call that the first page takes, so that a long search does not keep the node busy. */
const POLL_MS = 3_000;

export interface Conflicts {
  readonly found: readonly Conflict[];
  /** Whether the first page has been loaded. */
  readonly isKnown: boolean;
  readonly hasMore: boolean;
  readonly isReading: boolean;
  readonly error: unknown;
  readonly readMore: () => void;
  readonly retry: () => void;
}

interface ConflictsUse {
  readonly id: string;
  readonly methods: StoreMethods;
  readonly prefix: Uint8Array;
}

export function useConflicts({ id, methods, prefix }: ConflictsUse): Conflicts {
  const { data, error, hasNextPage, isFetchingNextPage, fetchNextPage, refetch } = useInfiniteQuery({
    queryKey: [...keys.store(id), "conflicts", toHex(prefix)],
    queryFn: ({ pageParam, signal }) => readConflicts(methods, { prefix, cursor: pageParam }, signal),
    initialPageParam: new Uint8Array(0),
    getNextPageParam: ({ next }) => (next.length === 0 ? undefined : (next as Uint8Array<ArrayBuffer>)),
    refetchInterval: ({ state }) => POLL_MS * (state.data?.pages[0]?.callCount ?? 1),
  });
  return {
    found: data?.pages.flatMap((page) => page.conflicts) ?? [],
    isKnown: data !== undefined,
    hasMore: hasNextPage,
    isReading: isFetchingNextPage,
    error,
    readMore: () => void fetchNextPage(),
    retry: () => void refetch(),
  };
}

/** Returns `3`, or `100+` if there are more than are loaded. */
export function conflictsText({ found, hasMore }: Pick<Conflicts, "found" | "hasMore">): string {
  return `${countText(found.length)}${hasMore ? "+" : ""}`;
}
