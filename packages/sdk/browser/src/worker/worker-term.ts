/** The side of the tab: it starts a worker for one term, and passes calls and answers on. */
import { HANDLE_VERSION } from "@lattice/handle";
import { LatticeError } from "@lattice/model";
import { lendWebRtc } from "@lattice/net/browser";
import { PING_MS, WORKER_MISSED_PINGS_MAX, WORKER_START_MS } from "../limits.ts";
import type { FromTab } from "../tabs/message.ts";
import type { NamedType, Term, TermOptions } from "../tabs/term.ts";
import { warn } from "../warn.ts";
import type { FromWorker, Started, ToWorker } from "./worker-message.ts";

/** Doubles with each worker that is given up, so that work which is only slow ends at last. */
let missedMax = WORKER_MISSED_PINGS_MAX;

export class WorkerTerm implements Term {
  readonly #worker: Worker;
  readonly #options: TermOptions;
  readonly #started = Promise.withResolvers<boolean>();
  readonly #stopped = Promise.withResolvers<void>();
  readonly #hangUp = new AbortController();
  readonly #silence: ReturnType<typeof setTimeout>;
  /** Set once the worker has called `serve`. The tab sends no pings while the term starts or closes. */
  #pinging: ReturnType<typeof setInterval> | undefined;
  #missed: { count: number; readonly sinceMs: number } | undefined;
  term = 0;
  identity: string | undefined;
  types: readonly string[] = [];

  private constructor(worker: Worker, options: TermOptions) {
    this.#worker = worker;
    this.#options = options;
    worker.addEventListener("message", ({ data }: MessageEvent<FromWorker>) => this.#hear(data));
    // After a later error the worker goes on, as a page does, and the console shows the error.
    worker.addEventListener("error", () => {
      if (this.#pinging === undefined) this.#started.resolve(false);
    });
    // A page that is kept for the Back button freezes with its worker. In WebKit, an open transaction then blocks the next page.
    globalThis.addEventListener?.("pagehide", ({ persisted }) => persisted && this.#abandon(), {
      signal: this.#hangUp.signal,
    });
    this.#silence = setTimeout(
      () => warn("the worker does not answer: check that its file calls serve of @lattice/browser/worker"),
      WORKER_START_MS,
    );
  }

  /** Returns undefined if the file of the worker cannot be loaded, or throws before it calls `serve`. */
  static async start(worker: Worker, options: TermOptions, deposed: AbortSignal): Promise<Term | undefined> {
    const term = new WorkerTerm(worker, options);
    deposed.addEventListener("abort", () => term.#started.reject(notStartedError()));
    let hasStarted = false;
    try {
      hasStarted = await term.#started.promise;
      return hasStarted ? term : undefined;
    } finally {
      clearTimeout(term.#silence);
      if (!hasStarted) term.#terminate();
    }
  }

  addTypes(types: readonly NamedType[]): void {
    for (const { type } of types)
      if (!this.types.includes(type))
        warn(`the worker does not know the type ${type}: pass it in the option types of defineApp or serve`);
  }

  receive(message: FromTab): void {
    this.#post(message);
    if (message.kind === "ping") this.#notePing();
  }

  async close(): Promise<void> {
    this.#post({ kind: "close" });
    await this.#stopped.promise;
    this.#terminate();
  }

  #terminate(): void {
    clearInterval(this.#pinging);
    this.#hangUp.abort();
    this.#worker.terminate();
  }

  #abandon(): void {
    this.#terminate();
    this.#started.reject(notStartedError());
    this.#stopped.resolve();
    this.#options.onEnd();
  }

  #hear(message: FromWorker): void {
    this.#missed = undefined;
    switch (message.kind) {
      case "alive":
        return;
      case "ready": {
        const { database, tab, term } = this.#options;
        this.#pinging ??= setInterval(() => this.receive({ kind: "ping", tab }), PING_MS);
        clearTimeout(this.#silence);
        return this.#post({
          kind: "start",
          version: HANDLE_VERSION,
          database,
          tab,
          term,
          hasWebRtc: "RTCPeerConnection" in globalThis,
        });
      }
      case "started":
        return this.#begin(message);
      case "refused":
        return this.#started.reject(new LatticeError(message.code, message.message, message));
      case "dial":
        return lendWebRtc(message.address, message.port, this.#hangUp.signal);
      case "end":
        this.identity = undefined;
        return this.#options.onEnd();
      case "stale":
        return this.#options.onStale(message.store);
      case "closed":
        return this.#stopped.resolve();
      case "event":
      case "done":
      case "failed":
      case "dropped":
        return this.#options.send(message);
    }
  }

  #begin({ term, identity, types }: Started): void {
    this.term = term;
    this.identity = identity;
    this.types = types;
    this.#started.resolve(true);
  }

  /** Browsers have no event for a worker that has died. Time alone proves nothing, because the whole tab may have slept. */
  #notePing(): void {
    const missed = (this.#missed ??= { count: 0, sinceMs: performance.now() });
    if (++missed.count <= missedMax || performance.now() - missed.sinceMs < missedMax * PING_MS) return;
    missedMax *= 2;
    warn("the worker has died or hangs, so it is started again");
    this.#abandon();
  }

  #post(message: ToWorker): void {
    this.#worker.postMessage(message);
  }
}

function notStartedError(): LatticeError {
  return new LatticeError("unavailable", "the worker has not started: try again, or reload the page");
}
