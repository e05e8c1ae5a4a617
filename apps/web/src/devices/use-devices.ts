import { useQuery, type UseQueryResult } from "@tanstack/react-query";
import type { daemon } from "@lattice/proto";
import { lattice } from "../connection/lattice.ts";
import { queryClient } from "../data/query-client.ts";

const KEY = ["devices"];
const POLL_MS = 2_000;

/** Works only on the node's own machine. */
export function useDevices(): UseQueryResult<daemon.ListDevicesReply> {
  return useQuery({
    queryKey: KEY,
    queryFn: ({ signal }) => lattice.node.listDevices({}, { signal }),
    // Polling after a first failure would replace the error with "Loading" again and again.
    refetchInterval: ({ state }) => state.data !== undefined && POLL_MS,
  });
}

export async function reloadDevices(): Promise<void> {
  await queryClient.invalidateQueries({ queryKey: KEY });
}
