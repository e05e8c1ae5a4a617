/** etcd's KV service. Writes are proposed unchanged; reads are answered from this member's state. */
import { etcdserverpb, EtcdError } from "@lattice/etcd-proto";
import type { Answer, AnswerParts, CallContext, Method, StreamCall, UnaryHandler } from "@lattice/grpc-front";
import { isLongResponse, LongRange, type RangeResult } from "@lattice/mvcc";
import type { IMessageType } from "@protobuf-ts/runtime";
import type { AuthGate } from "../auth/auth-gate.ts";
import type { MemberCounts } from "../http/metrics/member-counts.ts";
import { HELD_RANGE_BYTES, REQUEST_BYTES_MAX, SHORT_RANGE_BYTES } from "../limits.ts";
import type { Done } from "../machine/outcome.ts";
import { RequestKind, type RequestSession, type RequestUser } from "../machine/request.ts";
import { sessionOf } from "../sessions/session-metadata.ts";
import { decodePut, decodeRange, decodeTxn } from "../wire/decode-request.ts";
import type { HeaderWriter } from "../wire/header-writer.ts";
import { encodeLongResponse } from "../wire/long-response.ts";
import { encodePutsResponse } from "../wire/puts-response.ts";
import { encodeRangeResponse, rangeResponseParts } from "../wire/range-response.ts";
import { elementsMaxOf } from "../wire/request-bounds.ts";
import {
  checkDeleteRange,
  checkPut,
  checkRange,
  checkTxn,
  hasPut,
  isReadOnly,
  isSerializable,
} from "./check-kv-request.ts";
import type { MemberPort, ServiceMethods } from "./member-port.ts";
import { checkRangeStream, rangeStreamMessages } from "./range-stream.ts";
import { StepTurns } from "./step-turns.ts";
import { asGrpcError, decodeMessage, onlyRequest } from "./unary-method.ts";

type User = RequestUser | undefined;

/**
 * Reads the state of this member. Throws an `EtcdError` if the user lacks permission or the revision is not
 * available.
 */
export interface KeyReader {
  /**
   * Reads in steps, so that other work gets a turn in between. Returns a `LongRange` if the key-values exceed
   * `heldBytesMax`.
   */
  range(
    request: etcdserverpb.RangeRequest,
    user: User,
    heldBytesMax: number,
  ): Iterator<void, RangeResult | LongRange>;
  /** For a transaction that only reads. Key-values beyond `heldBytesMax` make the response long. */
  txn(
    request: etcdserverpb.TxnRequest,
    user: User,
    heldBytesMax: number,
  ): Iterator<void, etcdserverpb.TxnResponse>;
}

export interface KvServiceOptions {
  readonly member: MemberPort;
  readonly gate: AuthGate;
  readonly reader: KeyReader;
  readonly header: HeaderWriter;
  readonly term: () => number;
  readonly counts: Pick<MemberCounts, "requests" | "operations">;
  /** Throws an `EtcdError` if there is no space for this many bytes. */
  readonly checkRoom: (bytes: number) => void;
  /** Whether the request is a repetition of one that was already applied, so that it needs no space. */
  readonly wasDone: (session: RequestSession) => boolean;
  /** Resolves when compacted history has been removed from storage. */
  readonly swept: (call: CallContext) => Promise<void>;
  readonly requestBytesMax?: number | undefined;
  readonly txnOpsMax?: number | undefined;
}

interface Proposal {
  readonly kind: RequestKind;
  readonly body: Uint8Array;
  readonly session: RequestSession | undefined;
}

const { PutRequest, RangeRequest, DeleteRangeRequest, TxnRequest, CompactionRequest } = etcdserverpb;
const PUT = { typeName: PutRequest.typeName, fields: PutRequest.fields, fromBinary: decodePut };
const RANGE = { typeName: RangeRequest.typeName, fields: RangeRequest.fields, fromBinary: decodeRange };
const TXN = { typeName: TxnRequest.typeName, fields: TxnRequest.fields, fromBinary: decodeTxn };
const { PutResponse, DeleteRangeResponse, TxnResponse, CompactionResponse } = etcdserverpb;

export function* kvService(options: KvServiceOptions): ServiceMethods {
  const service = new KvService(options);
  yield method("Range", (bytes, call) => service.range(bytes, call));
  yield [
    "/etcdserverpb.KV/RangeStream",
    { kind: "stream", handle: (call) => service.rangeStream(call).catch(rethrow) },
  ];
  yield method("Put", (bytes, call) => service.put(bytes, call));
  yield method("DeleteRange", (bytes, call) => service.deleteRange(bytes, call));
  yield method("Txn", (bytes, call) => service.txn(bytes, call));
  yield method("Compact", (bytes, call) => service.compact(bytes, call));
}

class KvService {
  readonly #options: KvServiceOptions;
  readonly #turns = new StepTurns();

  constructor(options: KvServiceOptions) {
    this.#options = options;
  }

  range(bytes: Uint8Array, call: CallContext): Answer | Promise<Answer> {
    const { member, gate, counts } = this.#options;
    const request = decodeMessage(RANGE, bytes);
    const { serializable } = request;
    member.admit(call, { isServedByLearner: serializable });
    checkRange(request);
    const read = () => gate.asCaller(call, (user) => this.#range(request, user, call));
    return counts.requests.ranges.timeRead(() => this.#barrier(call, serializable)?.then(read) ?? read());
  }

  async rangeStream(call: StreamCall): Promise<void> {
    const { member, gate, header, term } = this.#options;
    const request = decodeMessage(RANGE, await onlyRequest(call));
    member.admit(call, { isServedByLearner: request.serializable });
    checkRange(request);
    checkRangeStream(request);
    await this.#barrier(call, request.serializable);
    const short = await gate.asCaller(call, (user) => this.#readShort(request, user));
    if (short === undefined) await call.takeSlot();
    const result = short ?? (await this.#readInTurns(request, call, SHORT_RANGE_BYTES));
    const messages = rangeStreamMessages(header.field(result.revision, term()), result);
    for await (const message of this.#turns.parts(messages)) {
      if (!call.send(message)) await call.drained();
      call.signal.throwIfAborted();
    }
  }

  put(bytes: Uint8Array, call: CallContext): Promise<Uint8Array> {
    const { member, checkRoom, wasDone } = this.#options;
    member.admit(call);
    const request = decodeMessage(PUT, bytes);
    checkPut(request);
    const session = sessionOf(call.metadata);
    if (session === undefined || !wasDone(session)) checkRoom(bytes.length);
    const done = this.#propose(call, { kind: RequestKind.PUT, body: bytes, session });
    // Without the previous value, the response consists only of its header.
    return done.then(
      request.prevKv ? (each) => this.#encode(PutResponse, each) : (each) => this.#header(each),
    );
  }

  async deleteRange(bytes: Uint8Array, call: CallContext): Promise<Answer> {
    this.#options.member.admit(call);
    checkDeleteRange(decodeMessage(DeleteRangeRequest, bytes));
    const session = sessionOf(call.metadata);
    const done = await this.#propose(call, { kind: RequestKind.DELETE_RANGE, body: bytes, session });
    return this.#answer(DeleteRangeResponse, done);
  }

  /** A large transaction takes much more memory than its bytes, so it waits in its encoded form. */
  async txn(bytes: Uint8Array, call: CallContext): Promise<Answer> {
    const { counts, checkRoom, wasDone } = this.#options;
    const { writes, puts, serializable } = this.#admitTxn(bytes, call);
    if (writes) {
      const session = sessionOf(call.metadata);
      // Deletions must work in a full cluster, because they are the way to make space.
      if (puts && (session === undefined || !wasDone(session))) checkRoom(bytes.length);
      const done = await this.#propose(call, { kind: RequestKind.TXN, body: bytes, session });
      const response = done.response as etcdserverpb.TxnResponse;
      return encodePutsResponse(this.#header(done), response) ?? this.#answer(TxnResponse, done);
    }
    return counts.requests.readOnlyTxns.timeRead(() => this.#readTxn(bytes, call, serializable));
  }

  async compact(bytes: Uint8Array, call: CallContext): Promise<Uint8Array> {
    const { member, gate, swept } = this.#options;
    member.admit(call);
    const { physical } = decodeMessage(CompactionRequest, bytes);
    if (bytes.length > REQUEST_BYTES_MAX) throw EtcdError.of("requestTooLarge");
    const session = sessionOf(call.metadata);
    const done = await gate.asAdministrator(call, (user) =>
      member.propose({ kind: RequestKind.COMPACT, body: bytes, user, session, call }),
    );
    if (physical) await swept(call);
    return this.#encode(CompactionResponse, done);
  }

  #barrier(call: CallContext, serializable: boolean): Promise<void> | undefined {
    const { member } = this.#options;
    return serializable ? member.caughtUp() : member.readBarrier(call);
  }

  async #readTxn(bytes: Uint8Array, call: CallContext, serializable: boolean): Promise<Answer> {
    const { gate, reader, counts } = this.#options;
    await this.#barrier(call, serializable);
    return gate.asCaller(call, (user): Answer => {
      const request = decodeTxn(bytes);
      const { done, value } = reader.txn(request, user, SHORT_RANGE_BYTES).next();
      if (done !== true || isLongResponse(value)) return () => this.#longTxn(bytes, call);
      counts.operations.countReadOnlyTxn(request, value);
      return this.#encode(TxnResponse, doneOf(value));
    });
  }

  /** Like a long range, it starts again when the connection has a free slot. */
  async #longTxn(bytes: Uint8Array, call: CallContext): Promise<AnswerParts> {
    const { gate, reader, counts } = this.#options;
    const request = decodeTxn(bytes);
    const response = await gate.asCaller(call, (user) =>
      this.#turns.run(reader.txn(request, user, SHORT_RANGE_BYTES), call.signal),
    );
    counts.operations.countReadOnlyTxn(request, response);
    return this.#encodeLong(TxnResponse, doneOf(response));
  }

  #answer(type: IMessageType<object>, done: Done): Answer {
    return isLongResponse(done.response)
      ? async () => this.#encodeLong(type, done)
      : this.#encode(type, done);
  }

  #encodeLong(type: IMessageType<object>, { response, revision }: Done): AnswerParts {
    const header = this.#options.member.header(revision);
    const { length, parts } = encodeLongResponse(type, { ...response, header });
    return { length, parts: this.#turns.parts(parts) };
  }

  #admitTxn(bytes: Uint8Array, call: CallContext): { writes: boolean; puts: boolean; serializable: boolean } {
    const { member, txnOpsMax } = this.#options;
    const request = decodeMessage(TXN, bytes, elementsMaxOf(TXN, txnOpsMax));
    const serializable = isSerializable(request);
    member.admit(call, { isServedByLearner: serializable });
    checkTxn(request, txnOpsMax);
    return { writes: !isReadOnly(request), puts: hasPut(request), serializable };
  }

  #propose(call: CallContext, { kind, body, session }: Proposal): Promise<Done> {
    const { member, gate, requestBytesMax = REQUEST_BYTES_MAX } = this.#options;
    if (body.length > requestBytesMax) throw EtcdError.of("requestTooLarge");
    const done = gate.asCaller(call, (user) => member.propose({ kind, body, user, session, call }));
    return done as Promise<Done>;
  }

  /**
   * Answers synchronously if the result is short. Otherwise the read starts again when the connection has a
   * free slot.
   */
  #range(request: etcdserverpb.RangeRequest, user: User, call: CallContext): Answer {
    const short = this.#readShort(request, user);
    return short === undefined ? () => this.#longRange(request, call) : this.#encodeRange(short);
  }

  /** Each range begins here, so it is counted here. */
  #readShort(request: etcdserverpb.RangeRequest, user: User): RangeResult | undefined {
    const { done, value } = this.#options.reader.range(request, user, SHORT_RANGE_BYTES).next();
    this.#options.counts.operations.ranges += 1;
    return done === true && !(value instanceof LongRange) ? value : undefined;
  }

  async #longRange(request: etcdserverpb.RangeRequest, call: CallContext): Promise<AnswerParts> {
    return this.#partsOf(await this.#readInTurns(request, call, HELD_RANGE_BYTES));
  }

  async #readInTurns(
    request: etcdserverpb.RangeRequest,
    call: CallContext,
    heldBytesMax: number,
  ): Promise<RangeResult | LongRange> {
    const { gate, reader } = this.#options;
    return await gate.asCaller(call, (user) =>
      this.#turns.run(reader.range(request, user, heldBytesMax), call.signal),
    );
  }

  #partsOf(result: RangeResult | LongRange): AnswerParts {
    const header = this.#options.header.field(result.revision, this.#options.term());
    const { length, parts } = rangeResponseParts(header, result);
    // Only the parts of a `LongRange` are still to be read.
    return { length, parts: result instanceof LongRange ? this.#turns.parts(parts) : parts };
  }

  #encodeRange(result: RangeResult): Uint8Array {
    const { header, term } = this.#options;
    return encodeRangeResponse(header.field(result.revision, term()), result);
  }

  #header({ revision }: Done): Uint8Array {
    return this.#options.header.field(revision, this.#options.term());
  }

  #encode(type: { toBinary(message: never): Uint8Array }, { response, revision }: Done): Uint8Array {
    const message = { ...response, header: this.#options.member.header(revision) };
    return type.toBinary(message as never);
  }
}

function doneOf(response: etcdserverpb.TxnResponse): Done {
  return { response, revision: Number(response.header!.revision) };
}

function method(name: string, handle: UnaryHandler): [path: string, method: Method] {
  const safe: UnaryHandler = (bytes, call) => {
    try {
      const answer = handle(bytes, call);
      return answer instanceof Promise ? answer.then(safeAnswer, rethrow) : safeAnswer(answer);
    } catch (error) {
      throw asGrpcError(error);
    }
  };
  return [`/etcdserverpb.KV/${name}`, { kind: "unary", handle: safe }];
}

function safeAnswer(answer: Answer): Answer {
  return answer instanceof Uint8Array ? answer : () => answer().catch(rethrow);
}

function rethrow(error: unknown): never {
  throw asGrpcError(error);
}
