/**
 * The channel over which a removed device delivers its last writes. It ends if the node closes, or if the other side
 * stalls. A receiver serves one device of a person at a time, so a silent one would block the others.
 */
import { LatticeError, type Clock } from "@lattice/model";
import type { SyncChannel } from "@lattice/sync";
import { HANDOVER_WAIT_MS } from "../../../../limits.ts";

export interface OpenChannel {
  readonly channel: SyncChannel;
  readonly frames: AsyncIterator<Uint8Array>;
}

export class TimedChannel {
  readonly #open: OpenChannel;
  readonly #clock: Clock;
  readonly #signal: AbortSignal;

  constructor(open: OpenChannel, { clock, signal }: { clock: Clock; signal: AbortSignal }) {
    this.#open = open;
    this.#clock = clock;
    this.#signal = signal;
  }

  send(frame: Uint8Array): Promise<void> {
    return this.#timed(() => this.#open.channel.send(frame));
  }

  /** Throws if the channel has ended. */
  async receive(): Promise<Uint8Array> {
    const next = await this.#timed(() => this.#open.frames.next());
    if (next.done === true) throw new LatticeError("unavailable", "the peer has ended the handover");
    return next.value;
  }

  async #timed<T>(work: () => Promise<T>): Promise<T> {
    this.#signal.throwIfAborted();
    const abort = (): void => this.#open.channel.abort();
    const cancel = this.#clock.after(HANDOVER_WAIT_MS, abort);
    this.#signal.addEventListener("abort", abort);
    try {
      return await work();
    } finally {
      cancel();
      this.#signal.removeEventListener("abort", abort);
    }
  }
}
