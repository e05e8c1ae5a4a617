/** The open calls of a tab or a program to a node that runs elsewhere. When the leader changes, they are sent to the new one. */
import { LatticeError, withOutcome } from "@lattice/model";
import { abortError } from "@lattice/rpc/calling";
import type { Handlers, RequestOptions } from "../calls.ts";
import { STREAM_WINDOW_COUNT } from "../limits.ts";
import type { ToCaller, ToLeader } from "./message.ts";

type AnyHandler = (...given: never[]) => unknown;
type Argument<Handler extends AnyHandler> = Parameters<Handler>[0];
type Reply<Handler extends AnyHandler> = Awaited<ReturnType<Handler>>;
type Event<Handler extends AnyHandler> = ReturnType<Handler> extends AsyncIterable<infer Item> ? Item : never;

interface StreamOptions<Handler extends AnyHandler> {
  readonly signal?: AbortSignal | undefined;
  /** Returns the argument with which a new leader continues after an event. Default: the first argument. */
  readonly after?: (event: Event<Handler>) => Argument<Handler>;
}

interface OpenCall {
  readonly name: string;
  readonly isWrite: boolean;
  /** Called each time the call is sent. */
  readonly argument: () => unknown;
  readonly onEvent?: (value: unknown) => void;
  readonly end: PromiseWithResolvers<unknown>;
  wasSent?: boolean;
}

export class RemoteCalls<Table extends Record<keyof Table, AnyHandler> = Handlers> {
  readonly #tab: string;
  readonly #send: (message: ToLeader) => void;
  readonly #open = new Map<number, OpenCall>();
  #count = 0;
  #term: number | undefined;
  #failure: LatticeError | undefined;
  readonly startedMs: number = Date.now();

  constructor(tab: string, send: (message: ToLeader) => void) {
    this.#tab = tab;
    this.#send = send;
  }

  /** Rejects with `cancelled` if the signal aborts. */
  async request<N extends keyof Table & string>(
    name: N,
    argument: Argument<Table[N]>,
    options: RequestOptions = {},
  ): Promise<Reply<Table[N]>> {
    const { signal, isWrite = false } = options;
    const end = Promise.withResolvers<unknown>();
    const { stop } = this.#begin({ name, isWrite, argument: () => argument, end }, signal);
    return (await end.promise.finally(stop)) as Reply<Table[N]>;
  }

  /** Ends if the signal aborts. */
  async *stream<N extends keyof Table & string>(
    name: N,
    first: Argument<Table[N]>,
    options: StreamOptions<Table[N]> = {},
  ): AsyncGenerator<Event<Table[N]>, void> {
    const { signal, after } = options;
    const queue: Event<Table[N]>[] = [];
    let argument = first;
    let wake = (): void => undefined;
    let hasEnded = false;
    const onEvent = (value: unknown): void => {
      queue.push(value as Event<Table[N]>);
      if (after !== undefined) argument = after(value as Event<Table[N]>);
      wake();
    };
    const onEnd = (): void => {
      hasEnded = true;
      wake();
    };
    const end = Promise.withResolvers<unknown>();
    end.promise.then(onEnd, onEnd);
    const { id, stop } = this.#begin(
      { name, isWrite: false, argument: () => argument, onEvent, end },
      signal,
    );
    try {
      for (let count = 1; ; count++) {
        while (queue.length === 0 && !hasEnded) await new Promise<void>((resolve) => (wake = resolve));
        if (signal?.aborted === true) return;
        if (queue.length === 0) return void (await end.promise);
        if (count % (STREAM_WINDOW_COUNT / 2) === 0) this.#tell("more", id);
        yield queue.shift()!;
      }
    } finally {
      stop();
    }
  }

  /** Sends all calls to the leader of a term. Without a term, holds them back. */
  follow(term: number | undefined): void {
    if (term === this.#term) return;
    this.#term = term;
    for (const id of [...this.#open.keys()]) this.#sendCall(id);
  }

  receive(message: ToCaller): void {
    const call = this.#open.get(message.id);
    if (call === undefined) return;
    // Ignores answers of an earlier leader, except that a write is done: that write is on disk, and must not be repeated.
    if (message.term !== this.#term && !(call.isWrite && message.kind === "done")) return;
    if (message.kind === "dropped") return this.#sendCall(message.id);
    if (message.kind === "event") return call.onEvent?.(message.value);
    this.#open.delete(message.id);
    if (message.kind === "failed")
      call.end.reject(new LatticeError(message.code, message.message, { details: message.details }));
    else call.end.resolve(message.value);
  }

  /** Rejects all calls, also later ones. */
  fail(error: LatticeError): void {
    this.#failure ??= error;
    for (const { end } of this.#open.values()) end.reject(error);
    this.#open.clear();
  }

  /** Rejects the calls that somebody waits for. Watches stay, for the next leader. */
  failRequests(error: LatticeError): void {
    for (const [id, { name, isWrite, onEvent, end, wasSent }] of this.#open) {
      if (onEvent !== undefined && !name.startsWith("join")) continue;
      this.#open.delete(id);
      end.reject(isWrite && wasSent === true ? withOutcome(error, "unknown") : error);
    }
  }

  #begin(call: OpenCall, signal: AbortSignal | undefined): { id: number; stop: () => void } {
    const id = ++this.#count;
    const abort = (): void => {
      const error = abortError(signal!);
      call.end.reject(call.isWrite && error.retry ? withOutcome(error, "unknown") : error);
      stop();
    };
    const stop = (): void => {
      signal?.removeEventListener("abort", abort);
      if (this.#open.delete(id)) this.#tell("cancel", id);
    };
    if (signal?.aborted === true) abort();
    else if (this.#failure !== undefined) call.end.reject(this.#failure);
    else {
      signal?.addEventListener("abort", abort);
      this.#open.set(id, call);
      this.#sendCall(id);
    }
    return { id, stop };
  }

  #sendCall(id: number): void {
    const call = this.#open.get(id);
    if (this.#term === undefined || call === undefined) return;
    const { name, isWrite, argument } = call;
    call.wasSent = true;
    this.#send({ kind: "call", tab: this.#tab, id, term: this.#term, name, isWrite, argument: argument() });
  }

  #tell(kind: "more" | "cancel", id: number): void {
    if (this.#term !== undefined) this.#send({ kind, tab: this.#tab, id, term: this.#term });
  }
}
