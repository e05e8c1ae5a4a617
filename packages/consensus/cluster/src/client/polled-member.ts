/**
 * Polls the status of one member. A failed request is not retried, so that the answer is current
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
import { STATUS_TIMEOUT_MS } from "./limits.ts";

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

  /** Does not connect yet. */
  constructor({ grpc, endpoint, tls, user, token, isNamed, signal }: PolledMemberOptions) {
    this.endpoint = endpointText(endpoint);
    this.isTls = isTls(endpoint, tls);
    this.#isNamed = isNamed;
    this.#signal = signal;
    this.#connection = new Connection({ grpc, endpoint, tls });
    this.token = token ?? new AuthToken(user, (request) => this.#send("Auth/Authenticate", request, NOBODY));
  }

  /** Never rejects. */
  async ask(): Promise<MemberAnswer> {
    const { endpoint } = this;
    const isNamed = this.#isNamed;
    try {
      const [status, members] = await Promise.all([this.#status(), this.#members()]);
      this.#learn(status, members);
      return { endpoint, isNamed, status, known: this.#known, away: "" };
    } catch (error) {
      const away = needsLogin(error) ? NEEDS_LOGIN : reasonOf(error);
      return { endpoint, isNamed, status: undefined, known: this.#known, away };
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
    return call.O.fromBinary(await this.#send(method, message, call.metadata ?? NOBODY));
  }

  #send(method: string, message: Uint8Array, metadata: MetadataFields): Promise<Uint8Array> {
    const options = { metadata, timeoutMs: STATUS_TIMEOUT_MS, signal: this.#signal };
    return this.#connection.unary(`/etcdserverpb.${method}`, message, options);
  }
}

interface Call<Q extends object, R extends object> {
  readonly I: IMessageType<Q>;
  readonly O: IMessageType<R>;
  readonly request: Partial<Q>;
  readonly metadata?: MetadataFields;
}

function needsLogin(error: unknown): boolean {
  return etcdErrorName(reasonOf(error)) === "userEmpty";
}

function reasonOf(error: unknown): string {
  return error instanceof CallFailure ? error.error.message : LatticeError.from(error).message;
}
