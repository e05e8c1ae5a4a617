import { useQuery, type UseQueryResult } from "@tanstack/react-query";
import type { daemon } from "@lattice/proto";
import { lattice } from "../connection/lattice.ts";

const POLL_MS = 2_000;

/** What is not in sync or needs attention. After a failed call, `data` is old and promises nothing. */
export function useAttention(): UseQueryResult<daemon.AttentionReply> {
  return useQuery({
    // With this prefix, `reloadStores` reloads it too.
    queryKey: ["store", "", "attention"],
    queryFn: ({ signal }) => lattice.node.attention({}, { signal }),
    refetchInterval: POLL_MS,
  });
}
