/** A node's transport on a simulated network. */
import { equalBytes, LatticeError, type PubKey } from "@lattice/model";
import { acceptChannel, type Channel, type OpenOptions, type Transport, type Tunnel } from "@lattice/net";
import type { SimChannel } from "./sim-channel.ts";
import { SimTraversal } from "./sim-traversal.ts";
import { dialTunnel } from "./sim-tunnel.ts";
import type { Wire } from "./wire.ts";

const CLOSE_GRACE_MS = 1_000;
/** As in net/src/limits.ts. */
const TUNNEL_STAGGER_MS = 1_500;
const DIAL_TIMEOUT_MS = 10_000;

export class SimTransport implements Transport {
  readonly self: PubKey;
  readonly traversal: SimTraversal;
  readonly #wire: Wire;
  readonly #handlers = new Map<string, (channel: Channel) => void>();
  readonly #channels = new Set<SimChannel>();
  #isClosed = false;
  /** A page has no address, and takes no part in relaying. */
  isPage = false;
  /** Lets a check see each channel before the node does. */
  onChannel: ((channel: Channel) => void) | undefined;

  constructor(self: PubKey, wire: Wire) {
    this.self = self;
    this.#wire = wire;
    this.traversal = new SimTraversal(wire, (channel) => this.accept(channel.protocol, channel));
  }

  addresses(): readonly string[] {
    return this.#isClosed || this.isPage ? [] : this.traversal.listening;
  }

  handle(protocol: string, accept: (channel: Channel) => void): void {
    if (!this.isPage || !/relay|tunnel/.test(protocol)) this.#handlers.set(protocol, accept);
  }

  async open(peer: PubKey, protocol: string, options: OpenOptions = {}): Promise<Channel> {
    const { tunnels = [], headStartMs = 0 } = options;
    if (tunnels.length === 0 || options.signal?.aborted === true)
      return await this.openDirect(peer, protocol, options);
    const over = new AbortController();
    const { signal } = over;
    const end = (): void => over.abort();
    options.signal?.addEventListener("abort", end);
    this.#wire.after(DIAL_TIMEOUT_MS, end);
    const attempts = [
      this.openDirect(peer, protocol, { ...options, signal }),
      ...tunnels.map((tunnel, at) =>
        this.#openThrough(tunnel, { peer, protocol, signal, inMs: headStartMs + at * TUNNEL_STAGGER_MS }),
      ),
    ];
    // If all attempts fail, one error below says so.
    const winner = await Promise.any(attempts).catch(() => undefined);
    options.signal?.removeEventListener("abort", end);
    end();
    // An attempt that fails leaves nothing to close.
    for (const attempt of attempts)
      attempt.then(
        (channel) => channel !== winner && channel.abort(),
        () => undefined,
      );
    if (winner === undefined) throw new LatticeError("unavailable", "no address and no relay works");
    return winner;
  }

  async #openThrough(
    tunnel: Tunnel,
    { signal, inMs, ...about }: { peer: PubKey; protocol: string; signal: AbortSignal; inMs: number },
  ): Promise<Channel> {
    await new Promise<void>((resolve) => this.#wire.after(inMs, resolve));
    signal.throwIfAborted();
    const carrier = await tunnel.open(signal);
    const abort = (): void => carrier.abort();
    signal.addEventListener("abort", abort);
    const channel = await dialTunnel(carrier, { ...about, self: this.self });
    signal.removeEventListener("abort", abort);
    this.#wire.count("tunnels");
    this.onChannel?.(channel);
    return channel;
  }

  openDirect(peer: PubKey, protocol: string, options: OpenOptions = {}): Promise<SimChannel> {
    const { signal, addresses = [] } = options;
    return new Promise((resolve, reject) => {
      const cancelled = () =>
        reject(new LatticeError("cancelled", "opening the channel was cancelled", { cause: signal?.reason }));
      if (this.#isClosed) return reject(closedError());
      if (signal?.aborted === true) return cancelled();
      signal?.addEventListener("abort", cancelled, { once: true });
      return this.#wire.dial(peer, protocol, addresses, (outcome) => {
        signal?.removeEventListener("abort", cancelled);
        const isUnwanted = this.#isClosed || signal?.aborted === true;
        if (outcome instanceof LatticeError) reject(outcome);
        else if (isUnwanted) {
          outcome.abort();
          reject(closedError());
        } else {
          this.onChannel?.(outcome);
          resolve(outcome);
        }
      });
    });
  }

  disconnect(peer: PubKey): Promise<void> {
    for (const channel of this.#channels) if (equalBytes(channel.peer, peer)) channel.abort();
    return Promise.resolve();
  }

  async close(): Promise<void> {
    if (this.#isClosed) return;
    this.#isClosed = true;
    this.#handlers.clear();
    const ended = [...this.#channels].map((channel) => channel.close());
    await new Promise<void>((resolve) => {
      this.#wire.after(CLOSE_GRACE_MS, resolve);
      void Promise.allSettled(ended).then(() => resolve());
    });
    for (const channel of this.#channels) channel.abort();
    this.#wire.closed();
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.close();
  }

  speaks(protocol: string): boolean {
    return this.#handlers.has(protocol);
  }

  accept(protocol: string, channel: Channel): void {
    const handler = this.#handlers.get(protocol);
    this.onChannel?.(channel);
    if (handler === undefined) channel.abort();
    else acceptChannel(handler, channel);
  }

  adopt(channel: SimChannel): void {
    this.#channels.add(channel);
  }

  forget(channel: SimChannel): void {
    this.#channels.delete(channel);
  }
}

function closedError(): LatticeError {
  return new LatticeError("closed", "the transport is closed");
}
