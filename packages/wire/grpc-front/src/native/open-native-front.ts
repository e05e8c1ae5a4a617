/** The gRPC server on `node:http2`. It needs less code of our own, but a call costs several times as much. */
import {
  constants,
  createServer,
  type Http2Server,
  type IncomingHttpHeaders,
  type ServerHttp2Session,
  type ServerHttp2Stream,
  type Settings,
} from "node:http2";
import type { Socket } from "node:net";
import { foregroundTimers, waitAtMost } from "@lattice/model/internal/waiting";
import { Acceptor } from "../acceptor.ts";
import { ByteBudget } from "../capacity/byte-budget.ts";
import type { Metadata } from "../call.ts";
import { FrontLimits, type CallCount } from "../capacity/front-limits.ts";
import type { GrpcFront, GrpcFrontOptions, Method } from "../front.ts";
import { CLOSING } from "../grpc-call.ts";
import { OVERHEAD_FRAMES_PER_SECOND } from "../http2/limits.ts";
import {
  ANSWER_BYTES_MAX,
  CLOSE_GRACE_MS_DEFAULT,
  CONNECTION_BYTES_SHARE,
  CUT_MS,
  FRONT_BYTES_MAX,
  GOAWAY_WAIT_MS,
  REQUEST_BYTES_MAX_DEFAULT,
} from "../limits.ts";
import { LongAnswerSlots } from "../capacity/long-answer-slots.ts";
import { Peer } from "../peer.ts";
import { plainMethodOf } from "../plain/plain-method.ts";
import { judgeHead, type RefusedHead, type RequestHead } from "../request-head.ts";
import { NativeCall, trailersOf, type NativeCallHost } from "./native-call.ts";

/** Rejects with `in-use` if the port is taken. */
export async function openNativeFront(options: GrpcFrontOptions): Promise<GrpcFront> {
  const front = new NativeFront(options);
  await front.open();
  return front;
}

type StreamEvent = [
  stream: ServerHttp2Stream,
  headers: IncomingHttpHeaders,
  flags: number,
  rawHeaders: readonly string[],
];

class NativeFront implements GrpcFront {
  readonly #options: GrpcFrontOptions;
  readonly #acceptor: Acceptor;
  readonly #limits: FrontLimits;
  /** Never listens: it gets the connections that speak HTTP/2. */
  readonly #http2: Http2Server;
  /** The connection for which `node:http2` is creating a session. */
  #arriving: { callCount: number } | undefined;
  readonly #plain: Method | undefined;
  readonly #budget = new ByteBudget({ bytesMax: FRONT_BYTES_MAX });
  readonly #sessions = new Map<ServerHttp2Session, Connection>();
  readonly #calls = new Set<NativeCall>();
  #port = 0;
  #allGone: PromiseWithResolvers<void> | undefined;
  #closed: Promise<void> | undefined;

  constructor(options: GrpcFrontOptions) {
    this.#options = options;
    this.#plain = plainMethodOf(options);
    const limits = (this.#limits = options.limits ?? new FrontLimits());
    const acceptHttp2 = (socket: Socket): void => this.#accept(socket);
    this.#acceptor = new Acceptor({ ...options, limits, budget: this.#budget, acceptHttp2 });
    this.#http2 = createServer({
      settings: { ...SETTINGS, maxConcurrentStreams: limits.streamsMax },
      maxSessionMemory: MAX_SESSION_MEMORY,
      // A client may cancel all its calls at once.
      streamResetBurst: limits.streamsMax + OVERHEAD_FRAMES_PER_SECOND,
      streamResetRate: OVERHEAD_FRAMES_PER_SECOND,
    });
    this.#http2.on("session", (session) => this.#take(session));
    this.#http2.on("stream", (...[stream, , , rawHeaders]: StreamEvent) => this.#answer(stream, rawHeaders));
    // The session could not be created, and is already closed.
    this.#http2.on("sessionError", () => {});
  }

  get port(): number {
    return this.#port;
  }

  async open(): Promise<void> {
    this.#port = await this.#acceptor.listen();
  }

  close({ graceMs = CLOSE_GRACE_MS_DEFAULT }: { readonly graceMs?: number } = {}): Promise<void> {
    this.#closed ??= this.#close(graceMs);
    return this.#closed;
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.close();
  }

  async #close(graceMs: number): Promise<void> {
    const stopped = this.#acceptor.stop();
    // Sends GOAWAY, and closes each session after its last stream.
    for (const { leave } of this.#sessions.values()) leave();
    await waitAtMost(
      foregroundTimers,
      graceMs,
      Promise.all([this.#whenAllGone(), this.#acceptor.http1?.leave()]),
    );
    for (const call of this.#calls) call.cut(CLOSING);
    await waitAtMost(foregroundTimers, CUT_MS, this.#whenAllGone());
    this.#acceptor.destroyAll();
    await stopped;
  }

  #whenAllGone(): Promise<void> {
    if (this.#sessions.size === 0) return Promise.resolve();
    this.#allGone ??= Promise.withResolvers();
    return this.#allGone.promise;
  }

  #accept(socket: Socket): void {
    const activity = { callCount: 0 };
    if (!this.#limits.connections.take(socket, () => activity.callCount === 0)) return void socket.destroy();
    this.#arriving = activity;
    this.#http2.emit("connection", socket);
  }

  #take(session: ServerHttp2Session): void {
    if (this.#closed) {
      session.destroy();
      return;
    }
    this.#sessions.set(session, {
      leave: leaveLater(session),
      peer: new Peer(session.socket),
      longAnswerSlots: new LongAnswerSlots(this.#limits),
      limits: this.#limits,
      calls: this.#limits.callsOfConnection(),
      activity: this.#arriving!,
      answerBudget: new ByteBudget({
        bytesMax: ANSWER_BYTES_MAX,
        whole: this.#budget,
        shareBytes: CONNECTION_BYTES_SHARE,
      }),
    });
    // The settings do not affect the window of the connection, which would stay at 64 KiB.
    session.setLocalWindowSize(CONNECTION_WINDOW_BYTES);
    session.on("error", () => {});
    session.on("close", () => {
      this.#sessions.delete(session);
      if (this.#sessions.size === 0) this.#allGone?.resolve();
    });
  }

  #answer(stream: ServerHttp2Stream, rawHeaders: readonly string[]): void {
    const host = stream.session && this.#sessions.get(stream.session as ServerHttp2Session);
    if (host === undefined) return;
    if (!host.calls.admits()) {
      stream.on("error", () => {}).close(constants.NGHTTP2_REFUSED_STREAM);
      return;
    }
    const metadata = new RawHeaders(rawHeaders);
    const judged = judgeHead(headOf(metadata), this.#options.methods, this.#plain);
    if ("status" in judged) {
      refuse(stream, judged);
      return;
    }
    const path = metadata.get(":path")!;
    const { requestBytesMax = REQUEST_BYTES_MAX_DEFAULT } = this.#options;
    const call = new NativeCall({ ...judged, stream, host, path, metadata, requestBytesMax });
    this.#calls.add(call);
    host.calls.begin();
    host.activity.callCount += 1;
    stream.on("close", () => {
      this.#calls.delete(call);
      host.calls.end();
      host.activity.callCount -= 1;
    });
    call.start();
    call.watchDeadline();
  }
}

interface Connection extends NativeCallHost {
  /** Asks the client to open no more calls, and closes the session after the last one. */
  readonly leave: () => void;
  readonly calls: CallCount;
  readonly activity: { callCount: number };
}

/**
 * `node:http2` closes a session as soon as the client sends GOAWAY, and refuses calls that arrive right after
 * it. This replaces `close` with one that waits for them, as long as nghttp2 continues to read. Returns the
 * original.
 */
function leaveLater(session: ServerHttp2Session): () => void {
  const leave = session.close.bind(session);
  let timer: NodeJS.Timeout | undefined;
  session.close = () => {
    timer ??= setTimeout(leave, GOAWAY_WAIT_MS);
  };
  session.once("close", () => clearTimeout(timer));
  return leave;
}

const CONNECTION_WINDOW_BYTES = 16 << 20;

const SETTINGS: Settings = {
  initialWindowSize: 1 << 20,
  maxHeaderListSize: 32 << 10,
};

/** In megabytes. Beyond this, `node:http2` refuses new calls. Our own limits take effect first. */
const MAX_SESSION_MEMORY = 1_024;

function refuse(stream: ServerHttp2Stream, { httpStatus, status }: RefusedHead): void {
  stream.on("error", () => {});
  // The client may still be sending.
  stream.once("finish", () => stream.close(constants.NGHTTP2_NO_ERROR));
  stream.respond(
    { ":status": httpStatus, "content-type": "application/grpc", ...trailersOf(status) },
    { endStream: true },
  );
  stream.resume();
}

function headOf(metadata: Metadata): RequestHead {
  return {
    httpMethod: metadata.get(":method"),
    path: metadata.get(":path"),
    contentType: metadata.get("content-type"),
    timeout: metadata.get("grpc-timeout"),
    encoding: metadata.get("grpc-encoding"),
  };
}

/** A flat list of names and values. */
class RawHeaders implements Metadata {
  readonly #list: readonly string[];

  constructor(list: readonly string[]) {
    this.#list = list;
  }

  get(name: string): string | undefined {
    for (let at = 0; at < this.#list.length; at += 2) if (this.#list[at] === name) return this.#list[at + 1];
    return undefined;
  }
}
