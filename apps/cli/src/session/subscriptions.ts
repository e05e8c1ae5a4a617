/**
 * Numbered streams that run in the background of a prompt or script.
 *
 * Invariants
 *  1. A stopped stream prints nothing more.
 *  2. Numbers are never reused.
 */
import { LatticeError } from "@lattice/model";
import { errorText } from "../errors.ts";
import { oneLine } from "../print/text.ts";

export interface Subscription {
  readonly id: number;
  /** The command as typed. */
  readonly label: string;
}

interface Running extends Subscription {
  readonly abort: AbortController;
  readonly ended: Promise<void>;
}

export interface StreamSource {
  readonly label: string;
  /** Returns lines to print. */
  open(signal: AbortSignal): AsyncIterable<string>;
}

export interface LineSink {
  line(id: number, text: string): void;
  /** `error` is undefined if the stream ended normally. */
  ended(id: number, error: LatticeError | undefined): void;
}

export class Subscriptions {
  readonly #running = new Map<number, Running>();
  #lastId = 0;
  #hasFailed = false;

  /** Whether a stream has failed. */
  get hasFailed(): boolean {
    return this.#hasFailed;
  }

  start(source: StreamSource, sink: LineSink): Subscription {
    const id = ++this.#lastId;
    const abort = new AbortController();
    const ended = this.#pump({ id, source, sink, signal: abort.signal });
    const running = { id, label: source.label, abort, ended };
    this.#running.set(id, running);
    return running;
  }

  list(): readonly Subscription[] {
    return [...this.#running.values()];
  }

  async stop(id: number): Promise<void> {
    const running = this.#running.get(id);
    if (running === undefined)
      throw new LatticeError("not-found", `there is no stream #${id}; "subs" lists them`);
    this.#running.delete(id);
    running.abort.abort();
    await running.ended;
  }

  async stopAll(): Promise<void> {
    await Promise.all([...this.#running.keys()].map((id) => this.stop(id)));
  }

  /** Resolves when all current streams have ended. */
  async ended(): Promise<void> {
    await Promise.all([...this.#running.values()].map((running) => running.ended));
  }

  async #pump(pump: {
    id: number;
    source: StreamSource;
    sink: LineSink;
    signal: AbortSignal;
  }): Promise<void> {
    const { id, source, sink, signal } = pump;
    let failure: LatticeError | undefined;
    try {
      for await (const line of itemsUntilAborted(source.open(signal), signal)) sink.line(id, line);
    } catch (error) {
      failure = LatticeError.from(error);
    }
    if (signal.aborted) return;
    this.#running.delete(id);
    this.#hasFailed ||= failure !== undefined;
    sink.ended(id, failure);
  }
}

/** Ends without an error as soon as the signal aborts, even if the stream ignores the signal. */
export async function* itemsUntilAborted<T>(
  stream: AsyncIterable<T>,
  signal: AbortSignal,
): AsyncGenerator<T> {
  const iterator = stream[Symbol.asyncIterator]();
  let aborted = Promise.withResolvers<"aborted">();
  const onAbort = () => aborted.resolve("aborted");
  signal.addEventListener("abort", onAbort, { once: true });
  try {
    while (true) {
      // A pending promise keeps the result of each race that it was in, so one for all items would keep them all.
      aborted = Promise.withResolvers();
      if (signal.aborted) onAbort();
      const next = iterator.next();
      const result = await Promise.race([next, aborted.promise]);
      if (result === "aborted") {
        // The user has stopped the stream, so its last result no longer matters.
        next.catch(() => {});
        return;
      }
      if (result.done === true) return;
      yield result.value;
    }
  } catch (error) {
    if (!signal.aborted) throw error;
  } finally {
    signal.removeEventListener("abort", onAbort);
    // Not awaited, because the stream may hang.
    iterator.return?.().catch(() => {});
  }
}

export function describeEnd(error: LatticeError | undefined): string {
  return error === undefined ? "ended" : `failed: ${oneLine(errorText(error))}`;
}
