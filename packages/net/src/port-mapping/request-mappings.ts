/** One attempt: tries each gateway as soon as it is found, until one forwards a port. */
import { PassThrough } from "node:stream";
import { formatEndpoint, type Endpoint } from "../address.ts";
import { Cancellation } from "../cancellation.ts";
import type { LocalNetwork } from "../lan/local-network.ts";
import type { GatewaySearch } from "./find-gateways.ts";
import type { Gateway, Lease } from "./gateway.ts";
import { mainObstacle, MappingError, obstacleOf, type NotForwarded } from "./outcome.ts";

const LEASE_SECONDS = 3_600;
export const REQUEST_TIMEOUT_MS = 3_000;
/** No further request starts after this time, because an invite waits for the first attempt. */
const ATTEMPT_MS = 8_000;

export interface Mapping extends Lease {
  readonly gateway: Gateway;
  readonly inside: Endpoint;
  readonly sinceMs: number;
}

export type Search = (search: Pick<GatewaySearch, "network" | "onFound" | "signal">) => Promise<void>;

interface Attempt {
  readonly networks: readonly LocalNetwork[];
  readonly search: Search;
  readonly earlier: readonly Mapping[];
  readonly signal: AbortSignal;
}

interface Found {
  readonly network: LocalNetwork;
  readonly result: Gateway | NotForwarded;
}

/** Returns at least one mapping, or the reason why there is none. */
export async function requestMappings(attempt: Attempt): Promise<Mapping[] | NotForwarded> {
  using call = new Cancellation({ parents: [attempt.signal], timeoutMs: ATTEMPT_MS });
  const obstacles: NotForwarded[] = [];
  for await (const { network, result } of inOrder({ ...attempt, signal: call.signal })) {
    if ("state" in result) {
      obstacles.push(result);
      continue;
    }
    const mappings: Mapping[] = [];
    for (const inside of network.endpoints) {
      if (call.signal.aborted) break;
      await request(result, inside, attempt.earlier).then(
        (mapping) => mappings.push(mapping),
        (error: unknown) => obstacles.push(obstacleOf(error, result)),
      );
    }
    if (mappings.length === 0) continue;
    call.abort();
    return mappings;
  }
  return mainObstacle(obstacles);
}

/** The gateway in use comes first, because the others would see its mappings as conflicts. */
async function* inOrder({ networks, search, earlier, signal }: Attempt): AsyncGenerator<Found> {
  const found = new PassThrough({ objectMode: true });
  const searches = networks.map((network) =>
    search({ network, signal, onFound: (result) => void found.write({ network, result }) }),
  );
  void Promise.allSettled(searches).then(() => found.end());
  const used = earlier.findLast(({ inside }) => networks.some(({ host }) => host === inside.host))?.gateway;
  const later: Found[] = [];
  for await (const each of found as AsyncIterable<Found>) {
    const { router, protocol } = each.result;
    if (used === undefined || (router === used.router && protocol === used.protocol)) yield each;
    else later.push(each);
  }
  yield* later;
}

/** A request cannot be cancelled, because the node must learn of each mapping that it must remove. */
async function request(gateway: Gateway, inside: Endpoint, earlier: readonly Mapping[]): Promise<Mapping> {
  using call = new Cancellation({ timeoutMs: REQUEST_TIMEOUT_MS });
  const before = earlier.findLast((each) => formatEndpoint(each.inside) === formatEndpoint(inside));
  const wanted = { outsidePort: before?.outsidePort ?? inside.port, seconds: LEASE_SECONDS };
  const lease = await gateway.map(inside, wanted, call.signal);
  if (
    lease.seconds === 0 ||
    !Number.isInteger(lease.outsidePort) ||
    lease.outsidePort < 1 ||
    lease.outsidePort > 65_535
  )
    throw new MappingError({ state: "invalid-answer" });
  return { ...lease, seconds: Math.min(lease.seconds, LEASE_SECONDS), gateway, inside, sinceMs: Date.now() };
}
