/** Shares one transport among the processes of a fleet, as a proxy does. */
import { LatticeError, toHex, type PubKey } from "../../../packages/model/src/index.ts";
import { acceptChannel, type Channel, type Transport } from "../../../packages/net/src/index.ts";

interface Backend {
  readonly handlers: Map<string, (channel: Channel) => void>;
  readonly clients: Map<string, PubKey>;
}

export class Balancer {
  readonly #transport: Transport;
  readonly #started: () => Promise<unknown>;
  readonly #backends = new Map<string, Backend>();
  readonly #choices = new Map<string, string>();
  readonly #protocols = new Set<string>();

  /** Channels wait for `started`. */
  constructor(transport: Transport, started: () => Promise<unknown>) {
    this.#transport = transport;
    this.#started = started;
  }

  /** The client must not be connected. Default: the newest process. */
  send({ self }: { readonly self: PubKey }, name: string): void {
    this.#choices.set(toHex(self), name);
  }

  transportOf(name: string): Transport {
    const transport: Transport = this.#transport;
    const backend: Backend = { handlers: new Map(), clients: new Map() };
    const has = (peer: PubKey): boolean => this.#backendOf(peer) === backend;
    const close = async (): Promise<void> => {
      const clients = [...backend.clients.values()].filter(has);
      this.#backends.delete(name);
      await Promise.all(clients.map((peer) => transport.disconnect(peer)));
    };
    this.#backends.set(name, backend);
    return {
      self: transport.self,
      addresses: () => transport.addresses(),
      handle: (protocol, accept) => {
        backend.handlers.set(protocol, accept);
        if (!this.#protocols.has(protocol)) transport.handle(protocol, (channel) => void this.#pass(channel));
        this.#protocols.add(protocol);
      },
      open: (peer, ...rest) =>
        has(peer)
          ? transport.open(peer, ...rest)
          : Promise.reject(new LatticeError("unavailable", "the peer is not connected")),
      disconnect: async (peer) => (has(peer) ? await transport.disconnect(peer) : undefined),
      close,
      [Symbol.asyncDispose]: close,
    };
  }

  close(): Promise<void> {
    this.#backends.clear();
    return this.#transport.close();
  }

  async #pass(channel: Channel): Promise<void> {
    await this.#started();
    const backend = this.#backendOf(channel.peer);
    if (backend === undefined) return channel.abort();
    backend.clients.set(toHex(channel.peer), channel.peer);
    acceptChannel(backend.handlers.get(channel.protocol)!, channel);
  }

  #backendOf(peer: PubKey): Backend | undefined {
    return this.#backends.get(this.#choices.get(toHex(peer)) ?? "") ?? [...this.#backends.values()].at(-1);
  }
}
