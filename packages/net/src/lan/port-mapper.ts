/** Keeps this node's port forwarded by the router, and removes the mapping when the node stops. */
import { formatEndpoint, type Endpoint } from "../address.ts";
import { Cancellation } from "../cancellation.ts";
import type { Gateway, Lease } from "./gateway.ts";
import type { LocalNetwork } from "./local-network.ts";

const LEASE_SECONDS = 3_600;
/** Much shorter than the lease, because a router forgets its mappings when it restarts. */
const RENEW_MS_MAX = 600_000;
const RENEW_MS_MIN = 10_000;
const FIND_TIMEOUT_MS = 1_500;
const REQUEST_TIMEOUT_MS = 3_000;

interface PortMapperOptions {
  readonly networks: () => readonly LocalNetwork[];
  readonly findGateway: (network: LocalNetwork, signal: AbortSignal) => Promise<Gateway>;
  readonly onChange: () => void;
}

interface Mapping extends Lease {
  readonly gateway: Gateway;
  readonly inside: Endpoint;
  readonly sinceMs: number;
}

export class PortMapper {
  readonly #options: PortMapperOptions;
  readonly #closed = new AbortController();
  #mappings: readonly Mapping[] = [];
  /** The latest attempt; undefined before the start. */
  #attempt: Promise<void> | undefined;
  #timer: NodeJS.Timeout | undefined;
  #retryMs = RENEW_MS_MIN;

  constructor(options: PortMapperOptions) {
    this.#options = options;
  }

  get addresses(): string[] {
    return this.#mappings.map(({ gateway, inside, outsidePort }) =>
      formatEndpoint({ carrier: inside.carrier, host: gateway.outsideHost, port: outsidePort }),
    );
  }

  /** Can be called again. Never rejects. */
  start(): Promise<void> {
    return (this.#attempt ??= this.#map());
  }

  noteNetworkChanged(): void {
    this.#retryMs = RENEW_MS_MIN;
    this.#renew();
  }

  async close(): Promise<void> {
    this.#closed.abort();
    await this.#attempt;
    clearTimeout(this.#timer);
    using call = new Cancellation({ timeoutMs: REQUEST_TIMEOUT_MS });
    await Promise.allSettled(
      this.#mappings.map(({ gateway, inside, outsidePort }) =>
        gateway.unmap(inside, outsidePort, call.signal),
      ),
    );
  }

  #renew(): void {
    this.#attempt = this.#attempt?.then(() => this.#map());
  }

  async #map(): Promise<void> {
    clearTimeout(this.#timer);
    const before = this.addresses.join();
    const mappings = await this.#find().then(
      (found) => this.#request(...found),
      () => [],
    );
    this.#mappings = mappings.length > 0 ? mappings : this.#mappings.filter((each) => this.#stillHolds(each));
    this.#retryMs = mappings.length === 0 ? 2 * this.#retryMs : RENEW_MS_MIN;
    const dueMs =
      mappings.length === 0
        ? this.#retryMs
        : Math.min(...mappings.map(({ seconds }) => (seconds * 1000) / 2));
    this.#timer = setTimeout(
      () => this.#renew(),
      Math.max(RENEW_MS_MIN, Math.min(RENEW_MS_MAX, dueMs)),
    ).unref();
    if (this.addresses.join() !== before) this.#options.onChange();
  }

  /** A mapping outlives a renewal that the router has missed. */
  #stillHolds({ inside, sinceMs, seconds }: Mapping): boolean {
    return (
      Date.now() < sinceMs + seconds * 1000 &&
      this.#options.networks().some(({ host }) => host === inside.host)
    );
  }

  async #find(): Promise<readonly [LocalNetwork, Gateway]> {
    const { networks, findGateway } = this.#options;
    using call = new Cancellation({ parents: [this.#closed.signal], timeoutMs: FIND_TIMEOUT_MS });
    call.signal.throwIfAborted();
    const searches = networks().map(
      async (network) => [network, await findGateway(network, call.signal)] as const,
    );
    return await Promise.any(searches).finally(() => call.abort());
  }

  async #request({ endpoints }: LocalNetwork, gateway: Gateway): Promise<Mapping[]> {
    using call = new Cancellation({ timeoutMs: REQUEST_TIMEOUT_MS });
    const mappings: Mapping[] = [];
    for (const inside of endpoints) {
      const earlier = this.#mappings.find((each) => formatEndpoint(each.inside) === formatEndpoint(inside));
      const wanted = { outsidePort: earlier?.outsidePort ?? inside.port, seconds: LEASE_SECONDS };
      const lease = await gateway.map(inside, wanted, call.signal).catch(() => undefined);
      if (lease !== undefined) mappings.push({ ...lease, gateway, inside, sinceMs: Date.now() });
    }
    return mappings;
  }
}
