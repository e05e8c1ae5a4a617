/**
 * Polls the status of one member, and reads its keys. A failed request is not retried, so that the answer is current
 * and a silent member shows as unreachable.
 */
import type * as Grpc from "@grpc/grpc-js";
import { etcdErrorName, etcdserverpb } from "@lattice/etcd-proto";
import { LatticeError } from "@lattice/model";
import type { IMessageType } from "@protobuf-ts/runtime";
import { AuthToken, type UserPassword } from "./auth-token.ts";
import { CallFailure } from "./call-failure.ts";
import { Connection, isTls, type ClientTls, type MetadataFields } from "./connection.ts";
import { endpointText, type Endpoint } from "./endpoint.ts";
import { STATUS_TIMEOUT_MS, VIEW_REPLY_BYTES_MAX } from "./limits.ts";

export interface PolledMemberOptions {
  readonly grpc: typeof Grpc;
  readonly endpoint: Endpoint;
  readonly tls: ClientTls | undefined;
  /** The user who logs in at this member, if the cluster requires one. */
  readonly user: UserPassword | undefined;
  /** The token of another member's login. It replaces `user`. */
  readonly token?: AuthToken | undefined;
  /** Whether the endpoint was configured, rather than found through another member. */
  readonly isNamed: boolean;
  /** Aborts all requests. */
  readonly signal: AbortSignal;
}

/** The last report of an endpoint about itself and its cluster. */
export interface KnownMember {
  readonly clusterId: bigint;
  readonly id: bigint;
  /** Empty if the member does not report them. */
  readonly members: readonly etcdserverpb.Member[];
  /**
   * The last log entry that the member had applied when it reported `members`. The list with the latest entry
   * is valid.
   */
  readonly listedIndex: bigint;
}

export interface MemberAnswer {
  readonly endpoint: string;
  readonly isNamed: boolean;
  /** Undefined if the member does not answer now. */
  readonly status: etcdserverpb.StatusResponse | undefined;
  /** The last report, possibly an earlier one. Undefined if there was none. */
  readonly known: KnownMember | undefined;
  /** Why the member does not answer, or an empty string. */
  readonly away: string;
}

const NOBODY: MetadataFields = {};
const NEEDS_LOGIN = "its status needs a login: configure a user of this cluster";

export class PolledMember {
  readonly endpoint: string;
  readonly isTls: boolean;
  readonly token: AuthToken;
  readonly #isNamed: boolean;
  readonly #signal: AbortSignal;
  readonly #connection: Connection;
  #known: KnownMember | undefined;
  #lastStatus: etcdserverpb.StatusResponse | undefined;

  /** Does not connect yet. */
  constructor({ grpc, endpoint, tls, user, token, isNamed, signal }: PolledMemberOptions) {
    this.endpoint = endpointText(endpoint);
    this.isTls = isTls(endpoint, tls);
    this.#isNamed = isNamed;
    this.#signal = signal;
    this.#connection = new Connection({ grpc, endpoint, tls, replyBytesMax: VIEW_REPLY_BYTES_MAX });
    this.token = token ?? new AuthToken(user, (request) => this.#send("Auth/Authenticate", request));
  }

  /** Undefined unless the member answered the last poll. */
  get lastStatus(): etcdserverpb.StatusResponse | undefined {
    return this.#lastStatus;
  }

  /** Never rejects. */
  async ask(): Promise<MemberAnswer> {
    const { endpoint } = this;
    const isNamed = this.#isNamed;
    try {
      const [status, members] = await Promise.all([this.#status(), this.#members()]);
      this.#learn(status, members);
      this.#lastStatus = status;
      return { endpoint, isNamed, status, known: this.#known, away: "" };
    } catch (error) {
      this.#lastStatus = undefined;
      const away = needsLogin(error) ? NEEDS_LOGIN : reasonOf(error);
      return { endpoint, isNamed, status: undefined, known: this.#known, away };
    }
  }

  /** Reads this member's own state, which works without a majority. Throws `CallFailure`. */
  range(
    request: Partial<etcdserverpb.RangeRequest>,
    signal?: AbortSignal,
  ): Promise<etcdserverpb.RangeResponse> {
    const { RangeRequest: I, RangeResponse: O } = etcdserverpb;
    return this.#callAsUser("KV/Range", { I, O, request: { ...request, serializable: true }, signal });
  }

  /** Undefined if the member cannot say. Only a leader knows the time that a lease has left. */
  async leaseSeconds(id: bigint, signal?: AbortSignal): Promise<bigint | undefined> {
    if (this.#lastStatus?.leader === 0n) return undefined;
    const { LeaseTimeToLiveRequest: I, LeaseTimeToLiveResponse: O } = etcdserverpb;
    try {
      const { ttl } = await this.#callAsUser("Lease/LeaseTimeToLive", { I, O, request: { id }, signal });
      return ttl < 0n ? 0n : ttl;
    } catch {
      // The key is still worth showing.
      return undefined;
    }
  }

  close(): void {
    this.#connection.close();
  }

  /** Asks without a token first, because a login needs a majority and may not be necessary. */
  async #status(): Promise<etcdserverpb.StatusResponse> {
    const call = { I: etcdserverpb.StatusRequest, O: etcdserverpb.StatusResponse, request: {} };
    try {
      return await this.#call("Maintenance/Status", call);
    } catch (error) {
      if (!needsLogin(error)) throw error;
      return await this.#callAsUser("Maintenance/Status", call);
    }
  }

  /**
   * Reads the list from this member, which works without a majority. Resolves with undefined if the member
   * does not report it.
   */
  async #members(): Promise<readonly etcdserverpb.Member[] | undefined> {
    const { MemberListRequest: I, MemberListResponse: O } = etcdserverpb;
    try {
      const request = { linearizable: false };
      return (await this.#callAsUser("Cluster/MemberList", { I, O, request })).members;
    } catch {
      return undefined;
    }
  }

  #learn(status: etcdserverpb.StatusResponse, members: readonly etcdserverpb.Member[] | undefined): void {
    const { clusterId = 0n, memberId: id = 0n } = status.header ?? {};
    const before = this.#known?.id === id ? this.#known : undefined;
    this.#known = {
      clusterId,
      id,
      members: members ?? before?.members ?? [],
      listedIndex: members === undefined ? (before?.listedIndex ?? 0n) : status.raftAppliedIndex,
    };
  }

  /** Logs in again once if the member no longer knows the token. */
  async #callAsUser<Q extends object, R extends object>(method: string, call: Call<Q, R>): Promise<R> {
    const send = async (): Promise<R> =>
      this.#call(method, { ...call, metadata: await this.token.metadata() });
    try {
      return await send();
    } catch (error) {
      if (!this.token.isOutdatedBy(reasonOf(error))) throw error;
      return await send();
    }
  }

  async #call<Q extends object, R extends object>(method: string, call: Call<Q, R>): Promise<R> {
    const message = call.I.toBinary(call.I.create(call.request as never));
    return call.O.fromBinary(await this.#send(method, message, call));
  }

  #send(
    method: string,
    message: Uint8Array,
    { metadata = NOBODY, signal }: Sending = {},
  ): Promise<Uint8Array> {
    const over = signal === undefined ? this.#signal : AbortSignal.any([this.#signal, signal]);
    const options = { metadata, timeoutMs: STATUS_TIMEOUT_MS, signal: over };
    return this.#connection.unary(`/etcdserverpb.${method}`, message, options);
  }
}

interface Sending {
  readonly metadata?: MetadataFields;
  readonly signal?: AbortSignal | undefined;
}

interface Call<Q extends object, R extends object> extends Sending {
  readonly I: IMessageType<Q>;
  readonly O: IMessageType<R>;
  readonly request: Partial<Q>;
}

function needsLogin(error: unknown): boolean {
  return etcdErrorName(reasonOf(error)) === "userEmpty";
}

function reasonOf(error: unknown): string {
  return error instanceof CallFailure ? error.error.message : LatticeError.from(error).message;
}
