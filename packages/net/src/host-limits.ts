/** Limits the new connections of each host. A trusted proxy has no limit, and the clients that it names have their own. */
import { LatticeError, steadyNow, systemClock, type Clock } from "@lattice/model";
import { ipVersion, numberOf, subnets } from "./ip.ts";
import { CONNECTIONS_PER_HOST_AND_SECOND_COUNT_MAX, UNUPGRADED_PER_HOST_MAX } from "./limits.ts";
import type { ConnectionRefusal, Libp2pTransportOptions } from "./transport-options.ts";

type HostLimitsOptions = Pick<Libp2pTransportOptions, "trustProxy" | "onRefusal">;

const isPublicIpv6 = subnets("2000::/3");

export class HostLimits {
  readonly #clock: Clock;
  readonly #isProxy: (host: string) => boolean;
  /** The current second of each host, oldest first. */
  readonly #seconds = new Map<string, { readonly endMs: number; count: number }>();

  readonly noteRefusal: (refusal: ConnectionRefusal) => void;

  constructor({ trustProxy = [], onRefusal }: HostLimitsOptions, clock: Clock = systemClock) {
    this.#clock = clock;
    this.#isProxy = subnets(...trustProxy.map(subnetOf));
    this.noteRefusal = (refusal) => onRefusal?.(refusal);
  }

  /** Each proxy appends the host that it heard from. A client can invent all entries before its own. */
  clientOf(host: string, forwardedFor: readonly string[] = []): string {
    let client = host;
    for (const entry of forwardedFor.join().split(",").reverse()) {
      const named = withoutPort(entry.trim());
      if (!this.#isProxy(client) || ipVersion(named) === 0) break;
      client = named;
    }
    return client;
  }

  /** Addresses with the same key count as one host. One customer of a provider can have a whole /48 of public IPv6. */
  keyOf(host: string): string {
    return isPublicIpv6(host) && !this.#isProxy(host) ? `${numberOf(host)! >> 80n}/48` : host;
  }

  /** Counts the connection. */
  mayConnect(host: string): boolean {
    const nowMs = steadyNow(this.#clock);
    for (const [each, { endMs }] of this.#seconds) {
      if (endMs > nowMs) break;
      this.#seconds.delete(each);
    }
    const key = this.keyOf(host);
    const second = this.#seconds.get(key) ?? { endMs: nowMs + 1_000, count: 0 };
    this.#seconds.set(key, second);
    return ++second.count <= CONNECTIONS_PER_HOST_AND_SECOND_COUNT_MAX || this.#mayExceed(host);
  }

  /** `waitingCount` of the host's connections to the WebSocket port have not sent their request yet. */
  mayWait(host: string, waitingCount: number): boolean {
    return waitingCount < UNUPGRADED_PER_HOST_MAX || this.#mayExceed(host);
  }

  #mayExceed(host: string): boolean {
    if (this.#isProxy(host)) return true;
    this.noteRefusal({ limit: "host", host });
    return false;
  }
}

/** Some proxies add the port, and not all of them put an IPv6 address in brackets. */
function withoutPort(entry: string): string {
  return ipVersion(entry) === 0 ? entry.replace(/^\[|\]?(?::\d+)?$/g, "") : entry;
}

function subnetOf(proxy: unknown): string {
  const [, host = "", prefix] = /^([^/]+)(?:\/(\d+))?$/.exec(String(proxy)) ?? [];
  const bitCount = ipVersion(host) === 4 ? 32 : 128;
  if (ipVersion(host) !== 0 && Number(prefix ?? 0) <= bitCount) return `${host}/${prefix ?? bitCount}`;
  throw new LatticeError(
    "invalid-argument",
    `cannot trust the proxy "${String(proxy)}": give an IP address or a subnet, such as 127.0.0.1 or 10.0.0.0/24`,
  );
}
