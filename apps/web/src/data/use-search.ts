/**
 * Searches all that a paged query of a store lists. It reads one page after the other and keeps only the matches, so
 * neither the node nor the page is busy for long, and the first matches show at once.
 */
import { useInfiniteQuery } from "@tanstack/react-query";
import { useEffect, useMemo, useState } from "react";
import { foldForSearch } from "@lattice/model/internal/fold-for-search";
import { queryClient } from "./query-client.ts";
import type { PagedQuery } from "./use-pages.ts";

/** The search rests when it has this many further matches. */
const MATCH_COUNT_STEP = 100;
const POLL_MS_PER_PAGE = 3_000;

interface SearchOptions<Reply, Item> extends PagedQuery {
  /** Nothing is searched while it is blank. */
  readonly text: string;
  readonly itemsOf: (reply: Reply) => readonly Item[];
  readonly textsOf: (item: Item) => readonly string[];
}

export interface Search<Item> {
  /** In the order of the query. */
  readonly matches: readonly Item[];
  readonly searchedCount: number;
  readonly state: "running" | "resting" | "done";
  readonly error: unknown;
  readonly stop: () => void;
  readonly goOn: () => void;
}

export function useSearch<Reply extends { readonly next: Uint8Array }, Item>(
  options: SearchOptions<Reply, Item>,
): Search<Item> | undefined {
  const { id, methods, method, request, text, itemsOf, textsOf } = options;
  const isOn = text.trim() !== "";
  const queryKey = ["search", id, method, request, text.trim()];
  const name = JSON.stringify(queryKey);
  const start = { name, wantedCount: MATCH_COUNT_STEP, isStopped: false };
  const [chosen, choose] = useState(start);
  if (chosen.name !== name) choose(start);
  const { wantedCount, isStopped } = chosen.name === name ? chosen : start;
  const { data, error, hasNextPage, isFetching, fetchNextPage } = useInfiniteQuery({
    queryKey,
    queryFn: async ({ pageParam, signal }) => {
      const reply = await methods.call<Reply>(method, { ...request, ...pageParam }, { signal });
      const items = itemsOf(reply);
      return { matches: matching(items, text, textsOf), count: items.length, next: reply.next };
    },
    initialPageParam: {},
    getNextPageParam: ({ next }) => (next.length > 0 ? { cursor: next } : undefined),
    enabled: isOn && !isStopped,
    refetchInterval: ({ state }) => POLL_MS_PER_PAGE * Math.max(1, state.data?.pages.length ?? 0),
    refetchOnWindowFocus: false,
    gcTime: 0,
  });
  const found = useMemo(() => data?.pages.flatMap(({ matches }) => matches) ?? [], [data]);
  const matches = useMemo(() => found.slice(0, wantedCount), [found, wantedCount]);
  const hasMore = data === undefined || hasNextPage;
  const isRunning = isOn && !isStopped && error === null && hasMore && found.length < wantedCount;
  useEffect(() => {
    if (isRunning && !isFetching && data !== undefined) void fetchNextPage();
  }, [isRunning, isFetching, data, fetchNextPage]);
  if (!isOn) return undefined;
  return {
    matches,
    searchedCount: data?.pages.reduce((sum, { count }) => sum + count, 0) ?? 0,
    state: isRunning ? "running" : hasMore || found.length > wantedCount ? "resting" : "done",
    error,
    stop: () => {
      choose({ name, wantedCount, isStopped: true });
      void queryClient.cancelQueries({ queryKey });
    },
    goOn: () => choose({ name, wantedCount: matches.length + MATCH_COUNT_STEP, isStopped: false }),
  };
}

export function matching<Item>(
  items: readonly Item[],
  text: string,
  textsOf: (item: Item) => readonly string[],
): Item[] {
  const wanted = foldForSearch(text.trim());
  return items.filter((item) => textsOf(item).some((each) => foldForSearch(each).includes(wanted)));
}

/** A search can take long, so nothing waits for it. */
export function repeatSearches(): void {
  void queryClient.invalidateQueries({ queryKey: ["search"] });
}
