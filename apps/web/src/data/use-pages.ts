/** Reads a query of a store page by page, and keeps the pages fresh. */
import { useInfiniteQuery, type UseInfiniteQueryResult } from "@tanstack/react-query";
import { keys } from "./queries.ts";
import type { StoreMethods } from "./store-methods.ts";

const POLL_MS = 3_000;

export interface PagedQuery {
  readonly id: string;
  readonly methods: StoreMethods;
  readonly method: string;
  readonly request: object;
}

/** The request gets `cursor` from the field `next` of the reply before. */
export function usePages<Reply extends object>(query: PagedQuery): UseInfiniteQueryResult<Reply[]> {
  const { id, methods, method, request } = query;
  return useInfiniteQuery({
    queryKey: [...keys.store(id), "pages", method, request],
    queryFn: ({ pageParam, signal }) => methods.call<Reply>(method, { ...request, ...pageParam }, { signal }),
    initialPageParam: {},
    getNextPageParam: (reply) =>
      "next" in reply && reply.next instanceof Uint8Array && reply.next.length > 0
        ? { cursor: reply.next }
        : undefined,
    select: ({ pages }) => pages,
    refetchInterval: (state) => POLL_MS * Math.max(1, state.state.data?.pages.length ?? 0),
  });
}
