/** Writes the local edits of a document to the store, and keeps them until they are on its disk. */
import { LatticeError, type ErrorCode } from "@lattice/store";
import type * as Y from "yjs";
import { Pacer, retryMs } from "./pacer.ts";
import { Unsent } from "./unsent.ts";

/** Errors of a broken connection. They are retried without being reported. */
const PASSING: ReadonlySet<ErrorCode> = new Set(["unavailable", "timeout", "cancelled", "closed"]);

export interface OutboxOptions {
  readonly doc: Y.Doc;
  readonly mergeMs: number;
  readonly push: (update: Uint8Array) => Promise<unknown>;
  /** The store lacks edits that it once had. */
  readonly onBehind: () => void;
  readonly onError: (error: LatticeError) => void;
}

interface Waiter {
  readonly resolve: () => void;
  readonly reject: (error: unknown) => void;
}

export class Outbox {
  readonly #options: OutboxOptions;
  readonly #pacer = new Pacer(() => this.#run());
  readonly #waiters = new Set<Waiter>();
  #unsent = new Unsent();
  #sending: Unsent | undefined;
  #isOpen = false;
  #isClosing = false;
  #failureCount = 0;

  constructor(options: OutboxOptions) {
    this.#options = options;
  }

  get isEmpty(): boolean {
    return this.#unsent.isEmpty && this.#sending === undefined;
  }

  add(change: (unsent: Unsent) => void): void {
    change(this.#unsent);
    if (!this.#unsent.isEmpty) this.#pacer.request();
  }

  open(): void {
    this.#isOpen = true;
    this.#pacer.request();
  }

  pause(): void {
    this.#isOpen = false;
  }

  async flush(signal: AbortSignal | undefined): Promise<void> {
    signal?.throwIfAborted();
    if (this.#isClosing)
      throw new LatticeError("closed", "the provider is destroyed: call flush before destroy");
    let waiter: Waiter;
    const abort = (): void => waiter.reject(signal!.reason);
    try {
      await new Promise<void>((resolve, reject) => {
        this.#waiters.add((waiter = { resolve, reject }));
        signal?.addEventListener("abort", abort);
        this.#pacer.hurry();
      });
    } finally {
      this.#waiters.delete(waiter!);
      signal?.removeEventListener("abort", abort);
    }
  }

  fail(error: LatticeError): void {
    for (const { reject } of this.#waiters) reject(error);
  }

  /** Tries once more, after the write that is under way. */
  close(): void {
    this.#isClosing = true;
    this.#pacer.hurry();
  }

  async #run(): Promise<number> {
    const isLast = this.#isClosing;
    const pauseMs = await this.#send();
    if (!isLast) return pauseMs;
    this.pause();
    this.fail(new LatticeError("closed", "the provider was destroyed before its edits were saved"));
    return 0;
  }

  async #send(): Promise<number> {
    if (!this.#isOpen) return 0;
    const waiters = [...this.#waiters];
    const batch = this.#unsent;
    try {
      if (!batch.isEmpty) {
        this.#unsent = new Unsent();
        this.#sending = batch;
        await this.#options.push(batch.encode(this.#options.doc));
      }
    } catch (error) {
      this.#unsent.addAll(batch);
      return this.#noteFailure(LatticeError.from(error));
    } finally {
      this.#sending = undefined;
    }
    this.#failureCount = 0;
    for (const { resolve } of waiters) resolve();
    return batch.isEmpty ? 0 : this.#options.mergeMs;
  }

  /** After an error that does not pass by itself, such as a missing role, the next edit or `flush` tries again. */
  #noteFailure(error: LatticeError): number {
    const isBehind = error.code === "conflict";
    const isPassing = isBehind || PASSING.has(error.code);
    if (isBehind) this.#options.onBehind();
    if (isPassing || error.retry) this.#pacer.request();
    if (!isPassing) {
      this.fail(error);
      queueMicrotask(() => this.#options.onError(error));
    }
    return retryMs(++this.#failureCount);
  }
}
