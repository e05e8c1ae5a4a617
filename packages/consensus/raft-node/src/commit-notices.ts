/**
 * Delays appends without entries, which only report the commit index. The next append usually reports it too.
 * With sequential proposals, this halves the number of messages for each follower from four to two.
 *
 * If a client waits at the follower, the append is sent at once. Raft tolerates late and lost messages, so
 * the delay affects only latency.
 */
import type { Append, MemberId } from "@lattice/raft";
import { COMMIT_DELAY_MS } from "./limits.ts";
import type { MonotonicClock } from "./time/monotonic-clock.ts";

export class CommitNotices {
  readonly #clock: MonotonicClock;
  readonly #send: (messages: readonly Append[]) => void;
  readonly #held = new Map<MemberId, Append>();
  #cancel: (() => void) | undefined;

  constructor(options: { clock: MonotonicClock; send: (messages: readonly Append[]) => void }) {
    this.#clock = options.clock;
    this.#send = options.send;
  }

  /** Returns whether the message is delayed. It replaces an earlier one. */
  keeps(message: Append): boolean {
    const isNews = message.entries.length === 0;
    if (isNews) this.#held.set(message.to, message);
    else this.#held.delete(message.to);
    this.#arm();
    return isNews;
  }

  /** Sends the delayed message now. */
  hurry(member: MemberId): void {
    const message = this.#held.get(member);
    if (message === undefined) return;
    this.#held.delete(member);
    this.#arm();
    this.#send([message]);
  }

  end(): void {
    this.#held.clear();
    this.#arm();
  }

  #arm(): void {
    if (this.#held.size === 0) {
      this.#cancel?.();
      this.#cancel = undefined;
      return;
    }
    this.#cancel ??= this.#clock.after(COMMIT_DELAY_MS, () => {
      this.#cancel = undefined;
      const messages = [...this.#held.values()];
      this.#held.clear();
      this.#send(messages);
    });
  }
}
