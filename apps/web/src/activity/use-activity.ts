/** Reads the changes of a store that match a filter, and keeps them up to date. */
import { useQuery, type UseQueryResult } from "@tanstack/react-query";
import { LatticeError } from "@lattice/model/errors";
import { DAY_MS, HOUR_MS, MINUTE_MS } from "@lattice/model/internal/time-units";
import type { daemon } from "@lattice/proto";
import { lattice } from "../connection/lattice.ts";
import { keys, useStoreStatus } from "../data/queries.ts";

export interface ActivityFilter {
  /** A member's name or key; empty for everybody. */
  readonly by: string;
  /** The start of a key. */
  readonly key: string;
  /** A duration such as "24h"; empty for all time. */
  readonly since: string;
}

export interface Activity {
  readonly changes: readonly daemon.Change[];
  readonly hasOlder: boolean;
  readonly position: Uint8Array;
}

const PAGE_COUNT = 50;
/** The node reads a limited part of the log for each call. A page that few changes match ends after this many calls. */
const CALLS_PER_PAGE = 10;
const POLL_MS = 2_000;
const UNIT_MS: Readonly<Record<string, number>> = { m: MINUTE_MS, h: HOUR_MS, d: DAY_MS };

export function useActivity(
  store: string,
  filter: ActivityFilter,
  pageCount: number,
): UseQueryResult<Activity> {
  // A revocation can cut changes that are shown, even if the filter hides the revocation itself.
  const cutCount = useStoreStatus(store).data?.cutCount ?? 0;
  return useQuery({
    queryKey: [...keys.store(store), "activity", filter, pageCount, cutCount],
    queryFn: async ({ client, queryKey, signal }): Promise<Activity> => {
      const request = { store, ...requestOf(filter) };
      const known = client.getQueryData<Activity>(queryKey);
      const same = known && (await ifUnchanged(known, request, signal));
      return same ?? readPages(request, pageCount, signal);
    },
    placeholderData: (previous) => previous,
    refetchInterval: POLL_MS,
    gcTime: 0,
  });
}

type Request = Partial<daemon.ActivityRequest>;

function requestOf({ by, key, since }: ActivityFilter): Request {
  const [, count = "0", unit = ""] = /^(\d{1,4})([mhd])$/.exec(since) ?? [];
  const agoMs = Number(count) * (UNIT_MS[unit] ?? 0);
  const sinceMs = agoMs === 0 ? 0 : Math.max(0, Date.now() - agoMs);
  return { member: by, prefix: new TextEncoder().encode(key), sinceMs: BigInt(sinceMs) };
}

/** Asks only for what has arrived, which is far cheaper than reading all pages again. */
async function ifUnchanged(
  known: Activity,
  request: Request,
  signal: AbortSignal,
): Promise<Activity | undefined> {
  try {
    const reply = await lattice.store.activity({ ...request, since: known.position, limit: 1 }, { signal });
    const isSame = reply.changes.length === 0 && reply.next.length === 0;
    return isSame ? { ...known, position: reply.position } : undefined;
  } catch (error) {
    if (error instanceof LatticeError && error.code === "failed-precondition") return undefined;
    throw error;
  }
}

async function readPages(request: Request, pageCount: number, signal: AbortSignal): Promise<Activity> {
  const changes: daemon.Change[] = [];
  const wanted = pageCount * PAGE_COUNT;
  let cursor: Uint8Array = new Uint8Array(0);
  for (let calls = 1; ; calls++) {
    const limit = Math.min(PAGE_COUNT, wanted - changes.length);
    const page = await lattice.store.activity({ ...request, cursor, limit }, { signal });
    changes.push(...page.changes);
    cursor = page.next;
    if (cursor.length === 0 || changes.length >= wanted || calls === pageCount * CALLS_PER_PAGE)
      return { changes, hasOlder: cursor.length > 0, position: page.position };
  }
}
