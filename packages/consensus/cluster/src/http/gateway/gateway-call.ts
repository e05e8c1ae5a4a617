/** A call of a gRPC method whose client speaks JSON. A stream has one line, and one chunk, for each response. */
import {
  GrpcCode,
  GrpcError,
  statusOf,
  type AnswerParts,
  type HttpExchange,
  type LongAnswer,
  type Metadata,
  type Method,
  type Status,
  type StreamCall,
  type StreamHandler,
  type UnaryHandler,
} from "@lattice/grpc-front";
import type { MethodInfo } from "@protobuf-ts/runtime-rpc";
import { JSON_HEADERS, reply } from "../reply.ts";
import { errorReply, streamErrorReply } from "./error-reply.ts";
import type { RequestBody, RequestReader } from "./request-reader.ts";
import { longResponseJson, responseJson } from "./response-json.ts";

export interface GatewayCallOptions {
  readonly exchange: HttpExchange;
  readonly path: string;
  readonly method: Method;
  readonly info: MethodInfo;
  readonly timeoutMs: number | undefined;
  readonly reader: RequestReader;
}

const OK = { status: 200, headers: { ...JSON_HEADERS, "grpc-metadata-content-type": "application/grpc" } };
/** The maximum of a Node.js timer. Later deadlines are ignored. */
const TIMER_MS_MAX = 2 ** 31 - 1;

export class GatewayCall implements StreamCall {
  readonly path: string;
  readonly metadata: Metadata;
  readonly deadlineMs: number | undefined;
  readonly remote: string;
  /** As in etcd, a certificate does not identify a user of the gateway. */
  readonly commonName = undefined;
  readonly #options: GatewayCallOptions;
  readonly #abort = new AbortController();
  readonly #cutOff = Promise.withResolvers<never>();
  #requests: AsyncIterable<Uint8Array> | undefined;
  #request: Uint8Array | undefined;
  #hasHead = false;
  #isWithinMessage = false;
  #isOver = false;

  constructor(options: GatewayCallOptions) {
    this.#options = options;
    const { exchange, path, timeoutMs } = options;
    this.path = path;
    this.metadata = metadataOf(exchange.headers);
    this.deadlineMs = timeoutMs === undefined ? undefined : performance.now() + timeoutMs;
    this.remote = exchange.remote;
  }

  get signal(): AbortSignal {
    return this.#abort.signal;
  }

  get requests(): AsyncIterable<Uint8Array> {
    return this.#requests!;
  }

  send(message: Uint8Array): boolean {
    if (this.#isOver) return false;
    const { info, method } = this.#options;
    method.counts?.countSent(message.length);
    try {
      return this.#write(`{"result":${responseJson(info.O, message)}}\n`);
    } catch (error) {
      // A response can be too long for a string. Its sender may be applying the log, and must not fail.
      this.#cut(error as Error);
      return false;
    }
  }

  async sendLong(message: AnswerParts): Promise<void> {
    if (this.#isOver) return;
    this.#write(`{"result":`);
    await this.#writeLong(message);
    if (!this.#isOver) this.#write("}\n");
  }

  drained(): Promise<void> {
    return this.#isOver ? Promise.resolve() : this.#options.exchange.drained();
  }

  takeSlot(): Promise<void> {
    return this.#options.exchange.takeSlot();
  }

  /** Rejects if a long answer fails after it has begun, because its JSON cannot be completed. */
  async run(): Promise<void> {
    const { exchange, method, timeoutMs = Infinity } = this.#options;
    const { counts } = method;
    const startedAtMs = performance.now();
    const late = (): void =>
      this.#cut(new GrpcError(GrpcCode.DEADLINE_EXCEEDED, "context deadline exceeded"));
    const timer = timeoutMs <= TIMER_MS_MAX ? setTimeout(late, timeoutMs) : undefined;
    exchange.signal.addEventListener("abort", () => this.#cut(exchange.signal.reason as Error));
    if (counts !== undefined) counts.started += 1;
    const handled = method.kind === "unary" ? this.#runUnary(method.handle) : this.#runStream(method.handle);
    const failure = await Promise.race([handled, this.#cutOff.promise]).then(() => undefined, statusOf);
    this.#isOver = true;
    clearTimeout(timer);
    if (counts !== undefined) counts.handled[failure?.code ?? GrpcCode.OK]! += 1;
    counts?.ended?.(this, performance.now() - startedAtMs, this.#request);
    if (failure !== undefined) this.#fail(failure);
    else if (!this.#hasHead) exchange.respond(OK);
  }

  async #runUnary(handle: UnaryHandler): Promise<void> {
    const { exchange, info, method, reader } = this.#options;
    const request = await reader.first(this.#body());
    if (this.#isOver) return;
    method.counts?.countReceived(request.length);
    this.#request = request;
    const answer = await handle(request, this);
    if (this.#isOver) return;
    if (typeof answer === "function") return this.#sendLong(answer);
    method.counts?.countSent(answer.length);
    reply(exchange, { ...OK, body: responseJson(info.O, answer) });
    this.#hasHead = true;
  }

  async #sendLong(open: LongAnswer): Promise<void> {
    await this.takeSlot();
    if (!this.#isOver) await this.#writeLong(await open());
  }

  async #writeLong({ length, parts }: AnswerParts): Promise<void> {
    const { info, method } = this.#options;
    this.#isWithinMessage = true;
    method.counts?.countSent(length);
    for await (const text of longResponseJson(info.O, parts)) {
      if (this.#isOver) return;
      if (!this.#write(text)) await this.drained();
    }
    this.#isWithinMessage = false;
  }

  async #runStream(handle: StreamHandler): Promise<void> {
    const { info, reader } = this.#options;
    const body = this.#body();
    this.#requests = this.#counted(info.clientStreaming ? reader.all(body) : [await reader.first(body)]);
    if (!this.#isOver) await handle(this);
  }

  async *#counted(requests: Iterable<Uint8Array> | AsyncIterable<Uint8Array>): AsyncIterable<Uint8Array> {
    for await (const request of requests) {
      this.#options.method.counts?.countReceived(request.length);
      yield request;
    }
  }

  #body(): RequestBody {
    const { exchange, info } = this.#options;
    return { chunks: exchange.body, type: info.I, onLate: (why) => this.#cut(why) };
  }

  #write(text: string): boolean {
    const { exchange } = this.#options;
    if (!this.#hasHead) exchange.respond(OK);
    this.#hasHead = true;
    return exchange.send(Buffer.from(text));
  }

  #cut(why: Error): void {
    if (this.#isOver) return;
    this.#isOver = true;
    this.#cutOff.reject(why);
    this.#abort.abort(why);
  }

  #fail(status: Status): void {
    const { exchange } = this.#options;
    const isStreaming = this.#requests !== undefined;
    if (!this.#hasHead) reply(exchange, isStreaming ? streamErrorReply(status) : errorReply(status));
    else if (isStreaming && !this.#isWithinMessage) exchange.send(Buffer.from(streamErrorReply(status).body));
    else throw new GrpcError(status.code, status.message);
  }
}

function metadataOf(headers: Metadata): Metadata {
  return {
    get: (name) =>
      (needsNoPrefix(name) ? headers.get(name) : undefined) ?? headers.get(`grpc-metadata-${name}`),
  };
}

/** etcd has no rule for Lattice's own headers. If those of a session were dropped, a retry would write twice. */
function needsNoPrefix(name: string): boolean {
  return name === "authorization" || name.startsWith("lattice-");
}
