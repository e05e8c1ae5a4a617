/** The keeper's transport, as the node of one team sees it. It gets only its own channels, and can use only connections that exist. */
import type { PubKey } from "@lattice/model";
import { acceptChannel, type Channel, type OpenOptions, type Transport } from "@lattice/net";

export class TeamTransport implements Transport {
  readonly #shared: Transport;
  readonly #handlers = new Map<string, (channel: Channel) => void>();

  constructor(shared: Transport) {
    this.#shared = shared;
  }

  get self(): PubKey {
    return this.#shared.self;
  }

  deliver(channel: Channel): void {
    const handler = this.#handlers.get(channel.protocol);
    if (handler === undefined) channel.abort();
    else acceptChannel(handler, channel);
  }

  stopDelivering(): void {
    this.#handlers.clear();
  }

  addresses(): readonly string[] {
    return this.#shared.addresses();
  }

  handle(protocol: string, accept: (channel: Channel) => void): void {
    this.#handlers.set(protocol, accept);
  }

  /** Leaves out the addresses, which strangers have chosen. */
  open(peer: PubKey, protocol: string, { signal }: OpenOptions = {}): Promise<Channel> {
    return this.#shared.open(peer, protocol, { isDirect: true, ...(signal && { signal }) });
  }

  /** Other teams may use the same connection. */
  async disconnect(): Promise<void> {}

  async close(): Promise<void> {
    this.stopDelivering();
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.close();
  }
}
