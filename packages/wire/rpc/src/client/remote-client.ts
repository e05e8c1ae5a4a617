/**
 * A client for a node in another process, over gRPC on its socket.
 *
 * It uses grpc-js directly instead of `@protobuf-ts/grpc-transport`, which ignores backpressure: it buffers
 * all replies that the consumer has not read yet.
 */
import type * as Grpc from "@grpc/grpc-js";
import { advice, LatticeError, reason } from "@lattice/model";
import { checkOptions } from "@lattice/model/check-arguments";
import type { CallOptions } from "@lattice/store";
import type { MethodInfo } from "@protobuf-ts/runtime-rpc";
import { oneLine, unanswered } from "../wire/call-error.ts";
import { clientOf, type Caller, type LatticeClient } from "./client.ts";
import { CONNECT_TIMEOUT_MS, MESSAGE_BYTES_MAX, RECONNECT_BACKOFF_MS_MAX } from "../limits.ts";
import { decodeMessage, encodeMessage } from "../wire/messages.ts";
import { replyStream } from "../wire/reply-stream.ts";
import { GrpcCode } from "@lattice/model/grpc-code";
import { checkedSocketPath, isListening, system, type ShortPath } from "@lattice/system";
import { codeOfGrpcStatus } from "../wire/status.ts";
import { untilAborted } from "../wire/until-aborted.ts";
import { decodeError } from "../wire/wire-error.ts";

/**
 * Connects to a node. Fails with `unavailable` immediately if none is running. If the connection is lost
 * later, running calls fail with `unavailable`, and the next call reconnects.
 */
export async function connect(socketPath: string, options: CallOptions = {}): Promise<LatticeClient> {
  const path = checkedSocketPath(socketPath);
  checkOptions("connect", options, { signal: "signal?", stale: "boolean?" });
  const signal = options.signal ?? new AbortController().signal;
  return await untilAborted(signal, async () => {
    if (!(await isListening(path))) throw noNode(path);
    const grpc = await import("@grpc/grpc-js");
    const caller = new RemoteCaller(grpc, path);
    try {
      await untilAborted(signal, () => caller.ready());
    } catch (error) {
      await caller.close();
      throw !signal.aborted && (await isListening(path)) ? silentNode(path, error) : error;
    }
    return clientOf(caller);
  });
}

function silentNode(path: string, cause: unknown): LatticeError {
  const text = `the node on ${path} is running, but does not answer: it may be suspended or overloaded; try again, or restart it`;
  return new LatticeError("unavailable", text, { cause, details: { running: "true" } });
}

function noNode(path: string, cause?: unknown): LatticeError {
  return new LatticeError(
    "unavailable",
    reason`no node is running on ${path}: ${advice("start-node", "start one")}`,
    {
      cause,
    },
  );
}

class RemoteCaller implements Caller {
  readonly #path: string;
  readonly #short: ShortPath;
  readonly #grpc: typeof Grpc;
  #address: string;
  #last: Grpc.Client;
  readonly #metadata: Grpc.Metadata;

  constructor(grpc: typeof Grpc, path: string) {
    this.#path = path;
    this.#metadata = new grpc.Metadata();
    this.#grpc = grpc;
    this.#short = system.shortPath(path);
    this.#address = system.socketAddress(this.#short.path);
    this.#last = this.#connect();
  }

  /** A node that has restarted may have another address. */
  get #client(): Grpc.Client {
    const { IDLE, TRANSIENT_FAILURE } = this.#grpc.connectivityState;
    const state = this.#last.getChannel().getConnectivityState(false);
    const address = [IDLE, TRANSIENT_FAILURE].includes(state)
      ? system.socketAddress(this.#short.path)
      : this.#address;
    if (address === this.#address) return this.#last;
    this.#last.close();
    this.#address = address;
    return (this.#last = this.#connect());
  }

  #connect(): Grpc.Client {
    return new this.#grpc.Client(`unix:${this.#address}`, this.#grpc.credentials.createInsecure(), {
      "grpc.max_receive_message_length": MESSAGE_BYTES_MAX,
      "grpc.max_send_message_length": MESSAGE_BYTES_MAX,
      "grpc.initial_reconnect_backoff_ms": 100,
      "grpc.max_reconnect_backoff_ms": RECONNECT_BACKOFF_MS_MAX,
      // A command must not run twice if its reply was lost.
      "grpc.enable_retries": 0,
      // Otherwise, clients would share a connection. Closing one would not close it, and all would share its
      // backoff.
      "grpc.use_local_subchannel_pool": 1,
    });
  }

  async ready(): Promise<void> {
    await new Promise<void>((resolve, reject) => {
      this.#last.waitForReady(Date.now() + CONNECT_TIMEOUT_MS, (error) => {
        if (error === undefined) resolve();
        else
          reject(
            new LatticeError("unavailable", `the program at ${this.#path} is not a Lattice node`, {
              cause: error,
            }),
          );
      });
    });
  }

  close(): Promise<void> {
    this.#last.close();
    this.#short[Symbol.dispose]();
    return Promise.resolve();
  }

  async unary(method: MethodInfo, request: object, { signal }: CallOptions): Promise<object> {
    let cancel = (): void => {};
    try {
      const bytes = await untilAborted(
        signal!,
        () => {
          const { promise, resolve, reject } = Promise.withResolvers<Uint8Array>();
          const sent = encodeMessage(method.I, method.I.create(request), "invalid-argument");
          const call = this.#client.makeUnaryRequest(
            pathOf(method),
            bufferOf,
            (reply): Uint8Array => reply,
            sent,
            this.#metadata,
            (error, reply) => (error === null ? resolve(reply!) : reject(this.#errorOf(error, method))),
          );
          cancel = () => call.cancel();
          return promise;
        },
        method,
      );
      return decodeMessage(method.O, bytes, "internal");
    } finally {
      // Has no effect if the call has ended.
      cancel();
    }
  }

  stream(method: MethodInfo, request: object, { signal }: CallOptions): AsyncIterable<object> {
    return replyStream((own) => this.#replies(method, request, own), signal);
  }

  async *#replies(method: MethodInfo, request: object, signal: AbortSignal): AsyncIterable<object> {
    const sent = encodeMessage(method.I, method.I.create(request), "invalid-argument");
    const call = this.#client.makeServerStreamRequest(
      pathOf(method),
      bufferOf,
      (reply): Uint8Array => reply,
      sent,
      this.#metadata,
    );
    // The loop below reports errors. Without this listener, an error after the loop would end the process.
    call.on("error", () => {});
    // The signal aborts whenever the stream ends. Cancelling a call that has ended has no effect.
    signal.addEventListener("abort", () => call.cancel(), { once: true });
    try {
      for await (const reply of call) yield decodeMessage(method.O, reply as Uint8Array, "internal");
    } catch (error) {
      throw error instanceof LatticeError ? error : this.#errorOf(error as Grpc.ServiceError, method);
    }
  }

  #errorOf(error: Grpc.ServiceError, method: MethodInfo): LatticeError {
    const decoded = decodeError(error.details, (key) => error.metadata?.get(key)[0]?.toString());
    if (decoded !== undefined) return decoded;
    // grpc-js reports a lost connection as either of these.
    if (error.code === GrpcCode.UNAVAILABLE || error.code === GrpcCode.CANCELLED) {
      if (/\b(ENOENT|ECONNREFUSED)\b/.test(error.details)) return noNode(this.#path, error);
      const text = `the connection to the node on ${this.#path} was lost`;
      return unanswered(new LatticeError("unavailable", text, { cause: error }), method);
    }
    return new LatticeError(codeOfGrpcStatus(error.code), oneLine(error.details), { cause: error });
  }
}

function pathOf(method: MethodInfo): string {
  return `/${method.service.typeName}/${method.name}`;
}

function bufferOf(bytes: Uint8Array): Buffer {
  return Buffer.from(bytes.buffer, bytes.byteOffset, bytes.byteLength);
}
