/**
 * Runs calls one after the other without waiting for the disk in between. Driver.
 *
 * A command's `submit` resolves as soon as its write is in the log. The command can then finish, or fail, before
 * the next one starts.
 *
 * Invariants
 *  1. A reply is returned only if the writes of its call, and of all calls before it, are on disk.
 *  2. Calls after a failed one have no effect, also if the failure is a write that the disk refused.
 */
import { LatticeError, steadyNow, type Clock, type IntentionId } from "@lattice/model";
import type { Submitted } from "@lattice/store";
import { PIPELINE_STEP_COUNT, PIPELINE_STEP_MS } from "../base/limits.ts";

export interface PipelinedCall<Reply> {
  readonly name: string;
  readonly request: object;
  /** Converts the method's response before the next call starts. */
  readonly toReply: (response: object) => Reply;
}

export interface Pipelined<Reply> {
  readonly replies: Reply[];
  /** The error of the call after the last reply. */
  readonly error: LatticeError | undefined;
}

interface Ports {
  readonly call: (
    call: PipelinedCall<unknown>,
    submit: (payload: unknown) => Promise<Submitted>,
  ) => Promise<object>;
  /** Calls `onWritten` synchronously if the log takes the write, and resolves when it is on disk. */
  readonly submit: (payload: object, onWritten: (written: Submitted) => void) => Promise<unknown>;
  readonly has: (id: IntentionId) => boolean;
  /** Delays flushes until the next turn, and resolves then. */
  readonly gather: () => Promise<void>;
  readonly clock: Clock;
}

export async function runPipeline<Reply>(
  calls: Iterable<PipelinedCall<Reply>>,
  ports: Ports,
): Promise<Pipelined<Reply>> {
  const remaining = calls[Symbol.iterator]();
  const replies: Reply[] = [];
  for (;;) {
    const step = new Step<Reply>(ports);
    const hasMore = await step.run(remaining);
    replies.push(...step.replies);
    if (!hasMore) return { replies, error: step.error };
  }
}

/** The calls that share one flush. */
class Step<Reply> {
  readonly #ports: Ports;
  readonly #writes: { readonly callIndex: number; readonly id: IntentionId }[] = [];
  readonly #flushes: Promise<unknown>[] = [];
  readonly replies: Reply[] = [];
  error: LatticeError | undefined;

  constructor(ports: Ports) {
    this.#ports = ports;
  }

  /** Returns whether another step should follow. */
  async run(calls: Iterator<PipelinedCall<Reply>>): Promise<boolean> {
    const turn = this.#ports.gather();
    let hasMore = false;
    try {
      hasMore = await this.#runCalls(calls);
    } catch (error) {
      this.error = LatticeError.from(error);
    }
    await turn;
    await this.#awaitDisk();
    return hasMore && this.error === undefined;
  }

  async #runCalls(calls: Iterator<PipelinedCall<Reply>>): Promise<boolean> {
    const { clock, call } = this.#ports;
    const endMs = steadyNow(clock) + PIPELINE_STEP_MS;
    do {
      const next = calls.next();
      if (next.done === true) return false;
      this.replies.push(
        next.value.toReply(await call(next.value, (payload) => this.#submit(payload as object))),
      );
    } while (this.replies.length < PIPELINE_STEP_COUNT && steadyNow(clock) < endMs);
    return true;
  }

  async #submit(payload: object): Promise<Submitted> {
    const last = this.#writes.at(-1);
    // A failed flush takes writes back before its error arrives.
    if (last !== undefined && !this.#ports.has(last.id)) await this.#flushes.at(-1);
    let written: Submitted | undefined;
    const flush = this.#ports.submit(payload, (submitted) => (written = submitted));
    if (written === undefined) return flush as Promise<never>;
    // `#awaitDisk` reports the error.
    flush.catch(() => undefined);
    this.#writes.push({ callIndex: this.replies.length, id: written.id });
    this.#flushes.push(flush);
    return written;
  }

  async #awaitDisk(): Promise<void> {
    for (const [at, result] of (await Promise.allSettled(this.#flushes)).entries()) {
      if (result.status === "fulfilled") continue;
      this.replies.length = this.#writes[at]!.callIndex;
      this.error = LatticeError.from(result.reason);
      return;
    }
  }
}
