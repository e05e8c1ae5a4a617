/**
 * A watch that survives the loss of its member. It continues at another one from the first revision that it
 * has not yielded, so no event is lost or repeated.
 */
import { EtcdError, etcdErrorName, EtcdErrors, etcdserverpb, GrpcCode } from "@lattice/etcd-proto";
import { LatticeError } from "@lattice/model";
import type { PartialMessage } from "@protobuf-ts/runtime";
import { CallFailure } from "./call-failure.ts";
import type { Conversation } from "./connection.ts";

export type WatchRequest = PartialMessage<etcdserverpb.WatchCreateRequest>;
export type WatchResponse = etcdserverpb.WatchResponse;

/**
 * The history before `compactRevision` was compacted, including events that the watch had not yielded yet.
 */
export class WatchCompacted extends EtcdError {
  readonly compactRevision: bigint;

  constructor(compactRevision: bigint) {
    super(EtcdErrors.compacted[0], EtcdErrors.compacted[1]);
    this.compactRevision = compactRevision;
  }
}

export interface WatchOptions {
  /** Opens a stream at any member that answers. The stream ends when the signal aborts. */
  readonly open: (signal: AbortSignal) => Promise<Conversation>;
  readonly signal: AbortSignal;
  /** Called when the connection was lost, before the watch continues. */
  readonly onResume?: ((failure: Error) => void) | undefined;
}

/** Ends when the signal aborts. Throws `WatchCompacted`, or an `EtcdError` if the watch is refused. */
export async function* watch(request: WatchRequest, options: WatchOptions): AsyncGenerator<WatchResponse> {
  let next = BigInt(request.startRevision ?? 0n);
  let hasBegun = false;
  for (;;) {
    const own = new AbortController();
    const signal = AbortSignal.any([options.signal, own.signal]);
    try {
      const conversation = await options.open(signal);
      conversation.send(createRequest({ ...request, startRevision: next, fragment: true }));
      hasBegun = true;
      for await (const response of joined(decoded(conversation.messages))) {
        throwIfCanceled(response);
        next = revisionAfter(response, next);
        if (!response.created) yield response;
      }
    } catch (error) {
      if (options.signal.aborted) return;
      if (!isPassing(error, hasBegun)) throw error instanceof CallFailure ? error.error : error;
      options.onResume?.(error);
    } finally {
      own.abort();
    }
    if (options.signal.aborted) return;
  }
}

function createRequest(request: WatchRequest): Uint8Array {
  const { WatchRequest: Request, WatchCreateRequest } = etcdserverpb;
  const createRequest = WatchCreateRequest.create(request);
  return Request.toBinary({ requestUnion: { oneofKind: "createRequest", createRequest } });
}

async function* decoded(messages: AsyncIterable<Uint8Array>): AsyncGenerator<WatchResponse> {
  for await (const message of messages) yield etcdserverpb.WatchResponse.fromBinary(message);
  throw new CallFailure("unknown", new EtcdError(GrpcCode.UNAVAILABLE, "the member ended the watch"));
}

/** Joins the fragments of large responses. */
async function* joined(responses: AsyncIterable<WatchResponse>): AsyncGenerator<WatchResponse> {
  let events: WatchResponse["events"] = [];
  for await (const response of responses) {
    events = events.concat(response.events);
    if (response.fragment) continue;
    yield { ...response, events };
    events = [];
  }
}

function throwIfCanceled({ canceled, compactRevision, cancelReason }: WatchResponse): void {
  if (!canceled) return;
  if (compactRevision > 0n) throw new WatchCompacted(compactRevision);
  const name = etcdErrorName(cancelReason);
  if (cancelReason === "" || name === "noLeader") throw new CallFailure("unknown", EtcdError.of("noLeader"));
  throw name === undefined ? new EtcdError(GrpcCode.CANCELLED, cancelReason) : EtcdError.of(name);
}

/**
 * Responses without events also tell the position: progress reports, and the first response of a watch that
 * starts now.
 */
function revisionAfter({ events, header, created }: WatchResponse, next: bigint): bigint {
  const last = events.at(-1)?.kv?.modRevision;
  if (last !== undefined) return last + 1n;
  const revision = header?.revision ?? 0n;
  if (created && next > 0n) return next;
  return revision + 1n > next ? revision + 1n : next;
}

/** Once the watch has started, it also survives a time in which no member answers. */
function isPassing(error: unknown, hasBegun: boolean): error is Error {
  if (error instanceof CallFailure) return error.kind !== "answered";
  return hasBegun && error instanceof LatticeError && error.retry;
}
