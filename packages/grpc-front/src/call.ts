/**
 * The interface between a gRPC server and its handlers. Messages are bytes without gRPC's five-byte prefix.
 * The handlers encode and decode them.
 */
import type { X509Certificate } from "node:crypto";
import type { CallCounts } from "./call-counts.ts";
import type { FrontLimits } from "./front-limits.ts";
import type { HttpHandler } from "./plain/exchange.ts";

/**
 * Names are in lower case. If a name was sent several times, this returns the first value. Binary values
 * ("-bin") are returned as sent.
 */
export interface Metadata {
  get(name: string): string | undefined;
}

export interface CallContext {
  /** "/package.Service/Method" */
  readonly path: string;
  readonly metadata: Metadata;
  /** When the server ends the call, as `performance.now()`. Undefined if the client set no deadline. */
  readonly deadlineMs: number | undefined;
  /** "127.0.0.1:4321" */
  readonly remote: string;
  /** The common name of the client's certificate, if it was verified. */
  readonly commonName: string | undefined;
  /**
   * Aborted if the call ends before its handler: it was cancelled, its deadline passed, the connection was
   * lost, or the server is closing.
   */
  readonly signal: AbortSignal;
}

/**
 * Can answer synchronously, which is faster. The handler may keep the request's bytes. The answer is not
 * copied, so it must not be modified later. Throws `GrpcError`. The code of a `LatticeError` is translated,
 * and any other error becomes INTERNAL.
 */
export type UnaryHandler = (request: Uint8Array, call: CallContext) => Answer | Promise<Answer>;

export type Answer = Uint8Array | LongAnswer;

/**
 * Produces an answer that is too large to buffer until the client has received it. Called when the connection
 * has a free slot for such an answer. May reject like the handler.
 */
export type LongAnswer = () => Promise<AnswerParts>;

export interface AnswerParts {
  /** The total length of all parts in bytes. */
  readonly length: number;
  /**
   * Read to its end, or until the call is over. The next part is requested when the client has received most
   * of the previous ones. If it throws, the client gets the error instead of the rest.
   */
  readonly parts: Iterable<Uint8Array> | AsyncIterable<Uint8Array>;
}

export interface StreamCall extends CallContext {
  /**
   * The client's messages, until it has sent the last one. While they are not read, flow control makes the
   * client wait.
   */
  readonly requests: AsyncIterable<Uint8Array>;
  /**
   * Queues a message. It is not copied, so it must not be modified later. If this returns false, the buffer
   * is full: wait for `drained` before you send more.
   */
  send(message: Uint8Array): boolean;
  /**
   * Sends a message that is too large to buffer, at the client's pace. Send nothing else meanwhile. If it rejects, the
   * message is incomplete, and the handler must fail. Calls without a network may lack it.
   */
  sendLong?(message: AnswerParts): Promise<void>;
  /** Resolves when the buffer has space again, or when the call is over. */
  drained(): Promise<void>;
  /**
   * Waits for one of the connection's slots for long answers, and keeps it until the stream is closed. The call may be
   * over by then. To be called at most once.
   */
  takePlace(): Promise<void>;
}

/** The call succeeds when this resolves, and fails with the status of the error when it rejects. */
export type StreamHandler = (call: StreamCall) => Promise<void>;

/** If a method has `counts`, the server counts its calls there. */
export type Method =
  | { readonly kind: "unary"; readonly handle: UnaryHandler; readonly counts?: CallCounts }
  | { readonly kind: "stream"; readonly handle: StreamHandler; readonly counts?: CallCounts };

export interface TlsOptions {
  /** In PEM format. */
  readonly key: string | Uint8Array;
  readonly cert: string | Uint8Array;
  /** The authorities for client certificates. If set, clients without a valid certificate are refused. */
  readonly clientCa?: string | Uint8Array;
  readonly policy?: TlsPolicy;
  /** Returns the key and certificate for a new connection. They must match. */
  readonly renewed?: (() => { readonly key: string; readonly cert: string }) | undefined;
  /** Decides about a client after the handshake. Default: all are admitted. */
  readonly admits?: ((certificate: X509Certificate | undefined) => boolean) | undefined;
}

/** Restricts the handshake. The fields are those of `node:tls`. */
export interface TlsPolicy {
  readonly ciphers?: string;
  readonly minVersion?: "TLSv1.2" | "TLSv1.3";
  readonly maxVersion?: "TLSv1.2" | "TLSv1.3";
}

export interface GrpcFrontOptions {
  /** Methods by path. Other paths get UNIMPLEMENTED. */
  readonly methods: ReadonlyMap<string, Method>;
  /** Handles requests that are not gRPC, over HTTP/1.1 and HTTP/2. Without it, they are refused. */
  readonly http?: HttpHandler | undefined;
  /** With a slash in it, this is the path of a Unix socket. */
  readonly host: string;
  /** 0 chooses a free port. */
  readonly port: number;
  readonly tls?: TlsOptions;
  /**
   * Maximum size of a request message. A larger one gets RESOURCE_EXHAUSTED with grpc-go's text. Default: 4
   * MiB.
   */
  readonly requestBytesMax?: number;
  /** Default: this front alone may use what the machine can bear. */
  readonly limits?: FrontLimits;
}

export interface GrpcFront extends AsyncDisposable {
  readonly port: number;
  /**
   * Accepts no more calls and tells clients so (GOAWAY). Gives current calls `graceMs` to finish, then ends
   * them. Can be called twice.
   */
  close(options?: { readonly graceMs?: number }): Promise<void>;
}

/**
 * `openFront` uses our own HTTP/2 implementation, and `openNativeFront` uses `node:http2`. Both pass the same
 * tests.
 */
export type OpenFront = (options: GrpcFrontOptions) => Promise<GrpcFront>;
