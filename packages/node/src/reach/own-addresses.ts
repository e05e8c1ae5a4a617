/**
 * The addresses that this node gives to its peers. Some come from its transport. Behind a router, the node also
 * learns its outside address from peers, which report where its connections come from.
 */
import { bytesKey, type Clock, type PubKey, type Signer } from "@lattice/model";
import { formatEndpoint, groupedByHost, parseEndpoint, scopeOf, type Transport } from "@lattice/net";
import type { sync } from "@lattice/proto";
import { signAddresses, type AddressRecord } from "./address-record.ts";
import { OBSERVED_COUNT_MAX, RECORD_ADDRESSES_MAX } from "./limits.ts";

interface OwnAddressesOptions {
  readonly transport: Transport;
  readonly signer: Signer;
  readonly clock: Clock;
}

interface Observation {
  readonly host: string;
  /** Undefined unless the peer has dialled this address. */
  readonly port: number | undefined;
  isPeerGone: boolean;
}

export class OwnAddresses {
  readonly #options: OwnAddressesOptions;
  readonly #observations = new Map<string, Observation>();
  #signed: { readonly text: string; readonly record: AddressRecord } | undefined;

  constructor(options: OwnAddressesOptions) {
    this.#options = options;
  }

  /** Outside addresses first. */
  list(): string[] {
    const { transport } = this.#options;
    const all = transport.addresses();
    const listening = transport.traversal?.listening ?? [];
    const named = all.filter((address) => !listening.includes(address));
    if (all.length === 0) return [];
    const ordered = new Set([...named, ...this.#observed(listening), ...all]);
    return groupedByHost(ordered).slice(0, RECORD_ADDRESSES_MAX);
  }

  /** Returns the same object while the addresses stay the same. */
  record(): AddressRecord {
    const { signer, clock, transport } = this.#options;
    const addresses = this.list();
    const text = addresses.join();
    if (this.#signed?.text !== text)
      this.#signed = {
        text,
        record: signAddresses(signer, addresses, Math.max(0, Math.floor(clock.now())), transport),
      };
    return this.#signed.record;
  }

  noteObserved(peer: PubKey, { observed, dialled }: Pick<sync.Reach, "observed" | "dialled">): void {
    const endpoint = observed.startsWith("/ip4/") ? parseEndpoint(observed) : undefined;
    if (endpoint === undefined || scopeOf(observed) !== "public") return;
    const { host } = endpoint;
    for (const [key, each] of this.#observations)
      if (each.isPeerGone && each.host !== host) this.#observations.delete(key);
    this.#observations.set(bytesKey(peer), {
      host,
      port: dialled ? endpoint.port : undefined,
      isPeerGone: false,
    });
  }

  /** The address at which that peer saw this node still counts, until another peer sees a different one. */
  notePeerGone(peer: PubKey): void {
    const observation = this.#observations.get(bytesKey(peer));
    if (observation !== undefined) observation.isPeerGone = true;
  }

  /**
   * The outside addresses that most peers see. If no peer has dialled this node, it assumes that the router forwards the
   * node's own port.
   */
  #observed(listening: readonly string[]): string[] {
    if (this.#observations.size === 0) return [];
    const outward = listening
      .filter((address) => scopeOf(address) !== "machine")
      .flatMap((address) => parseEndpoint(address) ?? []);
    return [...Map.groupBy(this.#observations.values(), ({ host, port }) => `${host}:${port}`).values()]
      .sort((a, b) => b.length - a.length)
      .slice(0, OBSERVED_COUNT_MAX)
      .flatMap(([seen]) =>
        outward.map(({ carrier, port }) =>
          formatEndpoint({ carrier, host: seen!.host, port: seen!.port ?? port }),
        ),
      );
  }
}
