/** Queries for data of the node. Components that use the same query share one request. */
import { useQuery, type UseQueryResult } from "@tanstack/react-query";
import type { daemon } from "@lattice/proto";
import { toHex } from "@lattice/model/internal/bytes";
import { isOfOlderVersion } from "../connection/call-problem.ts";
import { lattice } from "../connection/lattice.ts";
import { withDevices, type Person } from "../people/people.ts";
import { queryClient } from "./query-client.ts";
import type { StoreMethods } from "./store-methods.ts";

const STATUS_POLL_MS = 2_000;
const PEERS_POLL_MS = 3_000;
const CLUSTER_POLL_MS = 2_000;
/** Polls each store less often if there are many. */
const POLL_MS_PER_STORE = 150;

export const keys = {
  node: ["node"],
  types: ["types"],
  stores: ["stores"],
  account: ["stores", "account"],
  clusters: ["clusters"],
  store: (store: string) => ["store", store],
  status: (store: string) => ["store", store, "status"],
  peers: (store: string) => ["store", store, "peers"],
  invites: (store: string) => ["store", store, "invites"],
  link: (store: string) => ["link", store],
  methods: (store: string) => ["methods", store],
} as const;

/** Reloads the data of all stores, because a change of members or status also concerns the child stores. */
export async function reloadStores(): Promise<void> {
  await queryClient.invalidateQueries({
    predicate: ({ queryKey }) => queryKey[0] === "stores" || queryKey[0] === "store",
  });
}

/** Polls permanently, because this also shows whether the node is reachable. */
export function useNodeStatus(): UseQueryResult<daemon.NodeStatus> {
  return useQuery({
    queryKey: keys.node,
    queryFn: ({ signal }) => lattice.node.getStatus({}, { signal }),
    refetchInterval: STATUS_POLL_MS,
  });
}

/** Polls only while a component uses it. */
export function useClusterStatus(): UseQueryResult<daemon.ClusterStatusReply> {
  return useQuery({
    queryKey: keys.clusters,
    queryFn: ({ signal }) => lattice.node.clusterStatus({}, { signal }),
    refetchInterval: CLUSTER_POLL_MS,
  });
}

export function useStoreTypes(): UseQueryResult<daemon.StoreType[]> {
  return useQuery({
    queryKey: keys.types,
    queryFn: async ({ signal }) => (await lattice.node.listTypes({}, { signal })).types,
    staleTime: Number.POSITIVE_INFINITY,
  });
}

export function useAccount(): UseQueryResult<daemon.Account> {
  return useQuery({
    queryKey: keys.account,
    queryFn: ({ signal }) => lattice.node.getAccount({}, { signal }),
    refetchInterval: PEERS_POLL_MS,
  });
}

/** Parents come before their children. */
export function useStores(): UseQueryResult<daemon.Store[]> {
  return useQuery({
    queryKey: keys.stores,
    queryFn: async ({ signal }) => (await lattice.store.list({}, { signal })).stores,
    refetchInterval: PEERS_POLL_MS,
  });
}

export function useStoreStatus(store: string, storeCount = 1): UseQueryResult<daemon.StoreStatus> {
  return useQuery({
    queryKey: keys.status(store),
    queryFn: ({ signal }) => lattice.store.status({ store }, { signal }),
    refetchInterval: Math.max(STATUS_POLL_MS, storeCount * POLL_MS_PER_STORE),
  });
}

export function usePeers(store: string): UseQueryResult<daemon.Peer[]> {
  return useMemberList(store, ({ peers }) => peers);
}

export function usePeople(store: string): readonly Person[] {
  return useMemberList(store, withDevices).data ?? [];
}

/** Whether no other device is an owner, so that this one cannot leave. */
export function useIsOnlyOwner(store: string): boolean {
  return useMemberList(store, ({ onlyOwner }) => onlyOwner).data === true;
}

export function useFormerMembers(store: string): readonly daemon.FormerMember[] {
  return useMemberList(store, ({ former }) => former).data ?? [];
}

/** The keepers as peers. Unlike `listKeepers`, this does not wait for those that are offline. */
export function useKeeperPeers(store: string): readonly daemon.Peer[] {
  return useMemberList(store, ({ keepers }) => keepers).data ?? [];
}

function useMemberList<Part>(
  store: string,
  select: (reply: daemon.ListPeersReply) => Part,
): UseQueryResult<Part> {
  return useQuery({
    queryKey: keys.peers(store),
    queryFn: ({ signal }) => lattice.store.listPeers({ store }, { signal }),
    select,
    refetchInterval: PEERS_POLL_MS,
  });
}

/** The child stores, and which of them this node fetches. Loads nothing for an empty id. */
export function useChildren(store: string): UseQueryResult<daemon.SyncChildrenReply> {
  return useQuery({
    queryKey: [...keys.store(store), "children"],
    queryFn: ({ signal }) => lattice.store.syncChildren({ store }, { signal }),
    enabled: store !== "",
    refetchInterval: PEERS_POLL_MS,
  });
}

export function useInvites(store: string): UseQueryResult<daemon.InviteInfo[]> {
  return useQuery({
    queryKey: keys.invites(store),
    queryFn: async ({ signal }) => (await lattice.store.listInvites({ store }, { signal })).invites,
    refetchInterval: PEERS_POLL_MS,
  });
}

/** Cached, because a store's type can change only with a restart of the node, which reloads everything. */
export function useStoreMethods(store: string): UseQueryResult<StoreMethods> {
  return useQuery({
    queryKey: keys.methods(store),
    queryFn: async ({ signal }) => {
      // Only stores need the code that reads descriptors, so the page loads it with the first one.
      const { describeMethods } = await import("./store-methods.ts");
      return describeMethods(lattice, store, signal);
    },
    // Trying again would not help, so the boundary of the page offers to reload it.
    throwOnError: (error: Error) => isOfOlderVersion(error),
    staleTime: Number.POSITIVE_INFINITY,
  });
}

/** Returns the names of a store's present and former members by public key in hex. */
export function useMemberNames(store: string): ReadonlyMap<string, string> {
  const { data = [] } = usePeers(store);
  const former = useFormerMembers(store);
  return new Map([...data, ...former].map(({ peer, name }) => [toHex(peer), name]));
}
