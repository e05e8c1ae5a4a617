/**
 * Calls services of this member on behalf of a caller, with the same checks and permissions. Locks and
 * elections are built on it.
 */
import { etcdserverpb, type mvccpb } from "@lattice/etcd-proto";
import { wholeAnswer, type CallContext, type Method, type StreamCall } from "@lattice/grpc-front";
import { assert } from "@lattice/model";
import type { IMessageType } from "@protobuf-ts/runtime";
import { QUEUED_RESPONSES_MAX } from "./limits.ts";

export type LocalMethods = ReadonlyMap<string, Method>;

/** The events of one or more consecutive revisions. */
export interface WatchedEvents {
  readonly header: etcdserverpb.ResponseHeader;
  readonly events: readonly mvccpb.Event[];
}

export class LocalClient {
  readonly #methods: LocalMethods;
  readonly #call: CallContext;

  constructor(methods: LocalMethods, call: CallContext) {
    this.#methods = methods;
    this.#call = call;
  }

  get signal(): AbortSignal {
    return this.#call.signal;
  }

  /**
   * Returns a client for the same caller that lasts until `signal` aborts, instead of until the end of the
   * call.
   */
  until(signal: AbortSignal): LocalClient {
    const { path, metadata, remote, commonName } = this.#call;
    return new LocalClient(this.#methods, {
      path,
      metadata,
      remote,
      commonName,
      deadlineMs: undefined,
      signal,
    });
  }

  range(request: Partial<etcdserverpb.RangeRequest>): Promise<etcdserverpb.RangeResponse> {
    const { RangeRequest, RangeResponse } = etcdserverpb;
    return this.#unary("/etcdserverpb.KV/Range", RangeRequest, RangeResponse, RangeRequest.create(request));
  }

  txn(request: etcdserverpb.TxnRequest): Promise<etcdserverpb.TxnResponse> {
    const { TxnRequest, TxnResponse } = etcdserverpb;
    return this.#unary("/etcdserverpb.KV/Txn", TxnRequest, TxnResponse, request);
  }

  deleteKey(key: Uint8Array): Promise<etcdserverpb.DeleteRangeResponse> {
    const { DeleteRangeRequest, DeleteRangeResponse } = etcdserverpb;
    const request = DeleteRangeRequest.create({ key });
    return this.#unary("/etcdserverpb.KV/DeleteRange", DeleteRangeRequest, DeleteRangeResponse, request);
  }

  async grantLease(ttlSeconds: bigint): Promise<bigint> {
    const { LeaseGrantRequest, LeaseGrantResponse } = etcdserverpb;
    const request = LeaseGrantRequest.create({ ttl: ttlSeconds });
    return (
      await this.#unary("/etcdserverpb.Lease/LeaseGrant", LeaseGrantRequest, LeaseGrantResponse, request)
    ).id;
  }

  /**
   * Throws when the call ends. Returns if the server ends the watch: the revision was compacted, or the
   * caller may not read these keys.
   */
  async *watch(request: Partial<etcdserverpb.WatchCreateRequest>): AsyncGenerator<WatchedEvents, void, void> {
    const create = etcdserverpb.WatchCreateRequest.create(request);
    using watch = new LocalWatch(this.#method("/etcdserverpb.Watch/Watch", "stream"), this.#call, create);
    for await (const bytes of watch.responses()) {
      const response = etcdserverpb.WatchResponse.fromBinary(bytes);
      if (response.canceled) return;
      if (response.events.length > 0) yield { header: response.header!, events: response.events };
    }
  }

  async #unary<Q extends object, R extends object>(
    path: string,
    request: IMessageType<Q>,
    response: IMessageType<R>,
    message: Q,
  ): Promise<R> {
    const { handle } = this.#method(path, "unary");
    const answer = await handle(request.toBinary(message), this.#call);
    return response.fromBinary(await wholeAnswer(answer));
  }

  #method<K extends Method["kind"]>(path: string, kind: K): Extract<Method, { kind: K }> {
    const method = this.#methods.get(path);
    assert(method?.kind === kind, `this server has the method ${path}`);
    return method as Extract<Method, { kind: K }>;
  }
}

/** A call of the Watch service with a single watch. */
class LocalWatch implements Disposable {
  readonly #queue: Uint8Array[] = [];
  /** Aborted when the reader stops. */
  readonly #left = new AbortController();
  readonly #signal: AbortSignal;
  readonly #handled: Promise<void>;
  #isHandled = false;
  #arrived = Promise.withResolvers<void>();
  #drained = Promise.withResolvers<void>();

  constructor(
    { handle }: Extract<Method, { kind: "stream" }>,
    call: CallContext,
    create: etcdserverpb.WatchCreateRequest,
  ) {
    const { path, metadata, remote, commonName, deadlineMs } = call;
    this.#signal = AbortSignal.any([call.signal, this.#left.signal]);
    const stream: StreamCall = {
      path,
      metadata,
      remote,
      commonName,
      deadlineMs,
      signal: this.#signal,
      requests: requestsOf(create),
      send: (message) => this.#send(message),
      drained: () => this.#drained.promise,
      takeSlot: () => Promise.resolve(),
    };
    this.#handled = handle(stream);
    const end = () => this.#end();
    this.#handled.then(end, end);
  }

  async *responses(): AsyncGenerator<Uint8Array, void, void> {
    for (;;) {
      for (const message of this.#queue.splice(0)) yield message;
      this.#drained.resolve();
      this.#drained = Promise.withResolvers();
      if (this.#queue.length > 0) continue;
      if (this.#isHandled) break;
      await this.#arrived.promise;
      this.#arrived = Promise.withResolvers();
    }
    await this.#handled;
    this.#signal.throwIfAborted();
  }

  [Symbol.dispose](): void {
    this.#left.abort();
    this.#drained.resolve();
  }

  #send(message: Uint8Array): boolean {
    this.#queue.push(message);
    this.#arrived.resolve();
    return this.#queue.length < QUEUED_RESPONSES_MAX;
  }

  #end(): void {
    this.#isHandled = true;
    this.#arrived.resolve();
  }
}

async function* requestsOf(createRequest: etcdserverpb.WatchCreateRequest): AsyncGenerator<Uint8Array> {
  yield etcdserverpb.WatchRequest.toBinary({ requestUnion: { oneofKind: "createRequest", createRequest } });
}
