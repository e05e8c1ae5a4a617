/**
 * A client that reaches a node over HTTP, with the same interface as in process and over gRPC. It uses only
 * `fetch`, so it also runs in browsers.
 *
 * Invariants
 *  1. A stream is read only as fast as its consumer reads.
 *  2. An interrupted stream resumes after the last event if that event had an `id`, so no event is lost or
 *     repeated. Otherwise the stream fails, because only its consumer knows what to read again.
 *  3. Calls are never retried, because a command must not run twice if its reply was lost.
 */
import { base64decode } from "@protobuf-ts/runtime";
import {
  abortError,
  clientOf,
  decodeMessage,
  encodeMessage,
  replyStream,
  unanswered,
  type Caller,
  type LatticeClient,
} from "@lattice/rpc/calling";
import { checkOptions } from "@lattice/model/check-arguments";
import { LatticeError } from "@lattice/model/errors";
import { backOffMs, foregroundTimers, pause } from "@lattice/model/internal/waiting";
import type { CallOptions } from "@lattice/store/methods";
import type { MethodInfo } from "@protobuf-ts/runtime-rpc";
import { readEvents } from "./event-reader.ts";
import { RESUME_MS, RETRY_MS_MAX, RETRY_MS_MIN } from "./limits.ts";
import { decodeProblem } from "./problem.ts";

export interface HttpClientOptions {
  /** URL of the node, such as `http://localhost:8123`. Default: the origin of the page. */
  readonly url?: string;
  /** The content of `lattice.token`. Without it, the browser's cookie authenticates the user. */
  readonly token?: string;
  /** Default: the global `fetch`. */
  readonly fetch?: typeof fetch;
  /** How long to try to resume an interrupted stream, in milliseconds. Default: 30 s; 0 disables resuming. */
  readonly resumeMs?: number;
}

/**
 * Creates a client. It connects with the first call, which fails with `unavailable` if the node is not
 * reachable.
 */
export function httpClient(options: HttpClientOptions = {}): LatticeClient {
  checkOptions("httpClient", options, {
    url: "string?",
    token: "string?",
    fetch: "function?",
    resumeMs: "number?",
  });
  return clientOf(new HttpCaller(options));
}

const BINARY = "application/x-protobuf";
const EVENTS = "text/event-stream";

class HttpCaller implements Caller {
  readonly #url: string;
  readonly #headers: Readonly<Record<string, string>>;
  readonly #fetch: typeof fetch;
  readonly #resumeMs: number;

  constructor({ url = "", token, fetch: given, resumeMs = RESUME_MS }: HttpClientOptions) {
    this.#url = url.replace(/\/+$/, "");
    this.#headers = token === undefined ? {} : { authorization: `Bearer ${token}` };
    // Browsers throw if `fetch` is called as a method of another object.
    this.#fetch = given ?? ((input, init) => fetch(input, init));
    this.#resumeMs = resumeMs;
  }

  close(): Promise<void> {
    return Promise.resolve();
  }

  async unary(method: MethodInfo, request: object, { signal }: CallOptions): Promise<object> {
    const response = await this.#post(method, request, { signal: signal!, accept: BINARY });
    try {
      return decodeMessage(method.O, new Uint8Array(await response.arrayBuffer()), "internal");
    } catch (error) {
      throw unanswered(this.#failure(error, signal!), method);
    }
  }

  stream(method: MethodInfo, request: object, { signal }: CallOptions): AsyncIterable<object> {
    return replyStream((own) => this.#replies(method, request, own), signal);
  }

  async *#replies(method: MethodInfo, request: object, signal: AbortSignal): AsyncIterable<object> {
    const attempts = new Attempts(this.#resumeMs, signal);
    let position = "";
    for (;;) {
      try {
        const headers: Record<string, string> = position === "" ? {} : { "last-event-id": position };
        const response = await this.#post(method, request, { signal, accept: EVENTS, headers });
        for await (const event of readEvents(response.body!)) {
          attempts.succeeded();
          if (event.type === "end") return;
          if (event.type === "problem") throw decodeProblem(event.data, noProblem());
          position = event.id;
          yield decodeMessage(method.O, base64decode(event.data), "internal");
        }
        throw this.#lost();
      } catch (error) {
        const failure = this.#failure(error, signal);
        if (position === "" || !(await attempts.again(failure))) throw failure;
      }
    }
  }

  /**
   * Returns the response if it is successful and has the accepted type; throws a `LatticeError` otherwise.
   */
  async #post(
    method: MethodInfo,
    request: object,
    {
      signal,
      accept,
      headers = {},
    }: { signal: AbortSignal; accept: string; headers?: Record<string, string> },
  ): Promise<Response> {
    if (signal.aborted) throw abortError(signal);
    const body = encodeMessage(method.I, method.I.create(request), "invalid-argument");
    let problem: LatticeError;
    try {
      const response = await this.#fetch(`${this.#url}/api/${method.service.typeName}/${method.name}`, {
        method: "POST",
        headers: { "content-type": BINARY, accept, ...this.#headers, ...headers },
        body: body as Uint8Array<ArrayBuffer>,
        signal,
        credentials: "same-origin",
        cache: "no-store",
      });
      const isNode = response.headers.get("content-type")?.startsWith(accept) === true;
      if (response.ok && isNode) return response;
      // A proxy that answers by itself may have passed the call on.
      problem = decodeProblem(await response.text(), unanswered(noNode(response.status), method));
    } catch (error) {
      const failure = this.#failure(error, signal);
      throw isRefused(error) ? failure : unanswered(failure, method);
    }
    throw problem;
  }

  #failure(error: unknown, signal: AbortSignal): LatticeError {
    if (signal.aborted) return abortError(signal);
    // Each browser has its own errors for failed and interrupted requests.
    return error instanceof LatticeError ? error : this.#lost(error);
  }

  #lost(cause?: unknown): LatticeError {
    const where = this.#url === "" ? "" : ` on ${this.#url}`;
    return new LatticeError("unavailable", `the node${where} does not answer: is it running?`, { cause });
  }
}

function noProblem(): LatticeError {
  return new LatticeError("internal", "the node ended the stream without saying why");
}

function noNode(status: number): LatticeError {
  return new LatticeError("unavailable", `this is not a Lattice node: status ${status}`);
}

/** Whether `fetch` has sent nothing. Node says so; browsers do not. */
function isRefused(error: unknown): boolean {
  return (error as { cause?: { code?: unknown } } | undefined)?.cause?.code === "ECONNREFUSED";
}

/** Retries with exponential backoff, until `withinMs` have passed without a success. */
class Attempts {
  readonly #withinMs: number;
  readonly #signal: AbortSignal;
  #sinceMs: number | undefined;
  #retryCount = 0;

  constructor(withinMs: number, signal: AbortSignal) {
    this.#withinMs = withinMs;
    this.#signal = signal;
  }

  succeeded(): void {
    this.#sinceMs = undefined;
    this.#retryCount = 0;
  }

  /** Waits before the next attempt. Returns false if there should be none. */
  async again({ code }: LatticeError): Promise<boolean> {
    const isAway = code === "unavailable" || code === "closed";
    if (!isAway || this.#signal.aborted) return false;
    this.#sinceMs ??= performance.now();
    const pauseMs = backOffMs(this.#retryCount, { minMs: RETRY_MS_MIN, maxMs: RETRY_MS_MAX });
    if (performance.now() - this.#sinceMs + pauseMs > this.#withinMs) return false;
    await pause(foregroundTimers, pauseMs, this.#signal);
    this.#retryCount++;
    return !this.#signal.aborted;
  }
}
