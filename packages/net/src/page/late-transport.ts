/** Stands in for the transport of a page until its first dial, so that a page starts without the code for connections. */
import { LatticeError, type PubKey } from "@lattice/model";
import type { Accept } from "../accept.ts";
import { Cancellation } from "../cancellation.ts";
import type { Channel } from "../channel.ts";
import type { OpenOptions, Transport } from "../transport.ts";
import { awaitCode } from "./await-code.ts";

export interface LateTransportOptions {
  readonly self: PubKey;
  readonly canDial: (address: string) => boolean;
  /** Returns a function that creates the real transport. Called again after a failure. */
  readonly load: () => Promise<() => Transport>;
}

export class LateTransport implements Transport {
  readonly isPage = true;
  readonly self: PubKey;
  readonly canDial: (address: string) => boolean;
  readonly #load: LateTransportOptions["load"];
  readonly #handlers = new Map<string, Accept>();
  readonly #shutdown = new AbortController();
  #real: Transport | undefined;

  constructor({ self, canDial, load }: LateTransportOptions) {
    this.self = self;
    this.canDial = canDial;
    this.#load = load;
  }

  addresses(): readonly string[] {
    return [];
  }

  handle(protocol: string, accept: Accept): void {
    this.#handlers.set(protocol, accept);
    this.#real?.handle(protocol, accept);
  }

  async open(peer: PubKey, protocol: string, options: OpenOptions = {}): Promise<Channel> {
    return await (this.#real ?? (await this.#start(options))).open(peer, protocol, options);
  }

  async identify(
    addresses: readonly string[],
    signal?: AbortSignal,
  ): Promise<Pick<Channel, "peer" | "route">> {
    const real = this.#real ?? (await this.#start({ addresses, ...(signal && { signal }) }));
    return await real.identify!(addresses, signal);
  }

  async disconnect(peer: PubKey): Promise<void> {
    await this.#real?.disconnect(peer);
  }

  async close(): Promise<void> {
    this.#shutdown.abort(new LatticeError("closed", "the transport is closed"));
    await this.#real?.close();
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.close();
  }

  async #start(options: OpenOptions): Promise<Transport> {
    const closed = this.#shutdown.signal;
    using call = new Cancellation({ parents: [closed, options.signal] });
    const create = await awaitCode(this.#load(), { ...options, signal: call.signal }).finally(() =>
      closed.throwIfAborted(),
    );
    if (this.#real !== undefined) return this.#real;
    this.#real = create();
    for (const [protocol, accept] of this.#handlers) this.#real.handle(protocol, accept);
    return this.#real;
  }
}
