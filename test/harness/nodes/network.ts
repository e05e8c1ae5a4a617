/** The simulated network, on which two identities can also be parted at once. */
import { toHex, type PubKey } from "../../../packages/model/src/index.ts";
import { failedAttempt, UnreachableError } from "../../../packages/net/src/index.ts";
import { GOOD_CONDITIONS } from "../../../packages/proof/sim/src/network/conditions.ts";
import { SimNetwork } from "../../../packages/proof/sim/src/network/sim-network.ts";
import type { SimTransport } from "../../../packages/proof/sim/src/network/sim-transport.ts";
import type { Prng } from "../../../packages/proof/sim/src/prng.ts";
import type { Scheduler } from "../../../packages/proof/sim/src/scheduler.ts";
import { Trace } from "../../../packages/proof/sim/src/trace.ts";

export class Network extends SimNetwork {
  readonly #trace: Trace;
  readonly #hostsByKey = new Map<string, string>();
  readonly #partedPairs = new Set<string>();

  constructor(scheduler: Scheduler, random: Prng) {
    const trace = new Trace({ keepsTimeline: false });
    super({ scheduler, random, trace });
    this.#trace = trace;
  }

  /** The bytes of all packets so far. */
  get carriedBytes(): number {
    return this.#trace.counts.get("bytes") ?? 0;
  }

  get dialCount(): number {
    return this.#trace.counts.get("dials") ?? 0;
  }

  override attach(host: string, self: PubKey): SimTransport {
    const transport = super.attach(host, self);
    const open = transport.open.bind(transport);
    this.#hostsByKey.set(toHex(self), host);
    transport.open = async (peer, protocol, options) => {
      const isParted = (): boolean => this.#partedPairs.has(pairOf(self, peer));
      const channel = isParted() ? undefined : await open(peer, protocol, options);
      if (channel !== undefined && !isParted()) return channel;
      channel?.abort();
      throw new UnreachableError(
        (options?.addresses ?? []).map((address) => failedAttempt(address, "silent")),
      );
    };
    return transport;
  }

  /** The result dials a peer by its key alone. */
  attachWithAddresses(host: string, self: PubKey): SimTransport {
    const transport = this.attach(host, self);
    const open = transport.open.bind(transport);
    transport.open = (peer, protocol, options) =>
      open(peer, protocol, { ...options, addresses: [this.places.addressOf(this.#hostOf(peer))] });
    return transport;
  }

  /** Slows one direction between two hosts. */
  delay(from: string, to: string, latencyMs: number): void {
    this.setConditions(from, to, { ...GOOD_CONDITIONS, latencyMs });
  }

  /** Limits the bandwidth of one direction between two hosts. */
  throttle(from: string, to: string, bytesPerMs: number): void {
    this.setConditions(from, to, { ...GOOD_CONDITIONS, bytesPerMs });
  }

  part(a: PubKey, b: PubKey): void {
    this.#partedPairs.add(pairOf(a, b));
    this.reset(this.#hostOf(a), this.#hostOf(b));
  }

  reunite(a: PubKey, b: PubKey): void {
    this.#partedPairs.delete(pairOf(a, b));
  }

  #hostOf(key: PubKey): string {
    return this.#hostsByKey.get(toHex(key)) ?? "nowhere";
  }
}

function pairOf(a: PubKey, b: PubKey): string {
  return [toHex(a), toHex(b)].toSorted().join();
}
