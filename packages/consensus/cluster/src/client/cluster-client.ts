/**
 * A client for Lattice clusters and for etcd. It uses one member, and switches to the next if that one does
 * not answer.
 *
 * Rules
 *  1. Reads are retried until they time out.
 *  2. So are writes in a session, which the cluster applies only once. With `sessions`, these are all
 *     `SESSION_METHODS`. etcd has no sessions, so turn them off for it.
 *  3. Other writes are retried only if they cannot have been applied.
 *
 * Errors of the cluster are `EtcdError`s with etcd's code and text. If no member answers in time, the error
 * is a `LatticeError` with code `unavailable` or `timeout`.
 */
import type * as Grpc from "@grpc/grpc-js";
import {
  AuthClient,
  ClusterClient as ClusterServiceClient,
  ElectionClient,
  EtcdError,
  KVClient,
  LeaseClient,
  LockClient,
  MaintenanceClient,
} from "@lattice/etcd-proto";
import { LatticeError } from "@lattice/model";
import { serviceInfoOf, type Methods, type ServiceClass } from "@lattice/store";
import type { MethodInfo } from "@protobuf-ts/runtime-rpc";
import { FORMAT_HEADER, type SnapshotFormat } from "../restore/snapshot-format.ts";
import { AuthToken, type UserPassword } from "./auth-token.ts";
import { CallFailure } from "./call-failure.ts";
import type { ClientTls, Connection, Conversation, MetadataFields } from "./connection.ts";
import { Endpoints } from "./endpoints.ts";
import { withFailover } from "./failover.ts";
import { keepAlive } from "./keep-alive.ts";
import { CALL_TIMEOUT_MS_DEFAULT } from "./limits.ts";
import { SessionPool, type ClientSession } from "./session-pool.ts";
import { watch, type WatchRequest, type WatchResponse } from "./watch.ts";

export interface ClusterClientOptions {
  /** `HOST:PORT`, `http://HOST:PORT` or `https://HOST:PORT`. */
  readonly endpoints: readonly string[];
  readonly tls?: ClientTls | undefined;
  readonly user?: UserPassword | undefined;
  /** The default timeout of a call. Default: 5 s. */
  readonly timeoutMs?: number | undefined;
  /** Whether writes use sessions. Default: true. */
  readonly sessions?: boolean | undefined;
}

export interface ClusterCallOptions {
  readonly signal?: AbortSignal;
  /** Use `Infinity` for calls that wait by design, for example for a lock. */
  readonly timeoutMs?: number;
  /** For `maintenance.snapshot`. Default: `lattice`. etcd sends only its own format. */
  readonly snapshotFormat?: SnapshotFormat;
  /** For streams: fail at a member without a leader. Default: true, except for `maintenance.snapshot`. */
  readonly needsLeader?: boolean;
}

export type ClusterMethods<Client> = {
  readonly [Name in keyof Methods<Client>]: Methods<Client>[Name] extends (
    request: infer Request,
    ...rest: never[]
  ) => infer Reply
    ? (request: Request, options?: ClusterCallOptions) => Reply
    : never;
};

export interface ClusterClient extends AsyncDisposable {
  readonly kv: ClusterMethods<KVClient>;
  readonly lease: ClusterMethods<LeaseClient>;
  readonly cluster: ClusterMethods<ClusterServiceClient>;
  readonly maintenance: ClusterMethods<MaintenanceClient>;
  readonly auth: ClusterMethods<AuthClient>;
  readonly lock: ClusterMethods<LockClient>;
  readonly election: ClusterMethods<ElectionClient>;
  /** Ends when the signal aborts. If the connection is lost, the watch continues at another member. */
  watch(request: WatchRequest, options?: WatchCallOptions): AsyncIterable<WatchResponse>;
  /** Renews the lease three times per TTL, and yields the renewed TTL in seconds. */
  keepAlive(lease: bigint, options?: { readonly signal?: AbortSignal }): AsyncIterable<bigint>;
  /** Calls any unary method of any service. */
  call(method: MethodInfo, request: object, options?: ClusterCallOptions): Promise<object>;
  stream(method: MethodInfo, request: object, options?: ClusterCallOptions): AsyncIterable<object>;
  /** Current and later calls fail with `closed`. Can be called twice. */
  close(): Promise<void>;
}

export interface WatchCallOptions {
  readonly signal?: AbortSignal;
  readonly onResume?: (failure: Error) => void;
}

/** Does not connect yet. Throws `invalid-argument` for an invalid endpoint. */
export async function openClusterClient(options: ClusterClientOptions): Promise<ClusterClient> {
  return new FailoverClient(await import("@grpc/grpc-js"), options);
}

const READ_METHODS: ReadonlySet<string> = new Set([
  "Range",
  "LeaseTimeToLive",
  "LeaseLeases",
  "MemberList",
  "Status",
  "Hash",
  "HashKV",
  "Authenticate",
  "AuthStatus",
  "UserGet",
  "UserList",
  "RoleGet",
  "RoleList",
  "Leader",
]);
/** Reads in the services that mesh nodes have too. */
const NODE_READS: ReadonlySet<string> = new Set([
  "NodeService/GetStatus",
  "NodeService/ListTypes",
  ...["List", "Resolve", "Status", "Digest", "History", "Log"].map((name) => `StoreService/${name}`),
  "DynamicStoreService/Describe",
  // Neither is a method of a node. Steps have numbers, so they can be repeated like reads.
  "Import/GetImport",
  "Import/Advance",
]);
const SESSION_METHODS: ReadonlySet<string> = new Set([
  "Put",
  "DeleteRange",
  "Txn",
  "Compact",
  "LeaseGrant",
  "LeaseRevoke",
]);
const WATCH_PATH = "/etcdserverpb.Watch/Watch";
const KEEP_ALIVE_PATH = "/etcdserverpb.Lease/LeaseKeepAlive";
const AUTHENTICATE_PATH = "/etcdserverpb.Auth/Authenticate";
/** Ends streams at a member that has lost its leader. */
const NEEDS_LEADER: MetadataFields = { hasleader: "true" };

class FailoverClient implements ClusterClient {
  readonly kv = this.#methodsOf(KVClient);
  readonly lease = this.#methodsOf(LeaseClient);
  readonly cluster = this.#methodsOf(ClusterServiceClient);
  readonly maintenance = this.#methodsOf(MaintenanceClient);
  readonly auth = this.#methodsOf(AuthClient);
  readonly lock = this.#methodsOf(LockClient);
  readonly election = this.#methodsOf(ElectionClient);
  readonly #options: ClusterClientOptions;
  readonly #endpoints: Endpoints;
  readonly #sessions: SessionPool | undefined;
  readonly #token: AuthToken;
  readonly #closing = new AbortController();

  constructor(grpc: typeof Grpc, options: ClusterClientOptions) {
    this.#options = options;
    this.#endpoints = new Endpoints({ grpc, endpoints: options.endpoints, tls: options.tls });
    this.#sessions = options.sessions === false ? undefined : new SessionPool();
    this.#token = new AuthToken(options.user, (request) => this.#authenticate(request));
  }

  async call(method: MethodInfo, request: object, options: ClusterCallOptions = {}): Promise<object> {
    const message = method.I.toBinary(method.I.create(request));
    const call = { path: pathOf(method), message, ...this.#bounds(options) };
    const reply = await this.#send(method, call);
    return method.O.fromBinary(reply);
  }

  async *stream(
    method: MethodInfo,
    request: object,
    options: ClusterCallOptions = {},
  ): AsyncGenerator<object> {
    const message = method.I.toBinary(method.I.create(request));
    const { signal } = this.#bounds(options);
    const metadata = { ...streamMetadata(method, options), ...(await this.#token.metadata()) };
    const connection = this.#endpoints.current;
    try {
      const replies = connection.serverStream(pathOf(method), message, { metadata, signal });
      for await (const reply of replies) yield method.O.fromBinary(reply);
    } catch (error) {
      this.#endpoints.leave(connection);
      throw this.#told(error);
    }
  }

  async *watch(request: WatchRequest, options: WatchCallOptions = {}): AsyncGenerator<WatchResponse> {
    const { signal } = this.#bounds(options);
    try {
      yield* watch(request, {
        open: (own) => this.#converse(WATCH_PATH, own),
        signal,
        onResume: options.onResume,
      });
    } catch (error) {
      throw this.#told(error);
    }
    this.#closing.signal.throwIfAborted();
  }

  async *keepAlive(lease: bigint, options: { readonly signal?: AbortSignal } = {}): AsyncGenerator<bigint> {
    const { signal } = this.#bounds(options);
    yield* keepAlive(lease, { open: (own) => this.#converse(KEEP_ALIVE_PATH, own), signal });
    this.#closing.signal.throwIfAborted();
  }

  close(): Promise<void> {
    if (!this.#closing.signal.aborted)
      this.#closing.abort(new LatticeError("closed", "this client is closed"));
    this.#endpoints.close();
    return Promise.resolve();
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.close();
  }

  async #send(method: MethodInfo, call: Call): Promise<Uint8Array> {
    try {
      if (isRead(method)) return await this.#deliver(call, { isRepeatable: true });
      const sessions = SESSION_METHODS.has(method.name) ? this.#sessions : undefined;
      if (sessions === undefined) return await this.#deliver(call, { isRepeatable: false });
      return await sessions.use((session) => this.#deliver(call, { isRepeatable: true, session }));
    } catch (error) {
      throw this.#told(error);
    }
  }

  #deliver(call: Call, { isRepeatable, session }: Delivery): Promise<Uint8Array> {
    const { timeoutMs, signal } = call;
    const isWrite = !isRepeatable || session !== undefined;
    return withFailover(
      this.#endpoints,
      { timeoutMs, signal, isRepeatable, isWrite },
      async (connection, attempt) => {
        const send = async (): Promise<Uint8Array> => {
          const metadata = { ...(await this.#token.metadata()), ...session?.metadata };
          return connection.unary(call.path, call.message, {
            metadata,
            timeoutMs: attempt.timeoutMs,
            signal,
          });
        };
        try {
          return await send();
        } catch (error) {
          if (!this.#isWorthRetrying(error, { session, isFirst: attempt.isFirst })) throw error;
          return await send();
        }
      },
    );
  }

  /** Whether a retry can succeed with a new token or a new session. */
  #isWorthRetrying(
    error: unknown,
    { session, isFirst }: { session: ClientSession | undefined; isFirst: boolean },
  ): boolean {
    if (!(error instanceof CallFailure) || error.kind !== "answered") return false;
    if (this.#token.isOutdatedBy(error.message)) return true;
    // If the write was sent before, it may have been applied in the forgotten session.
    if (session === undefined || !isFirst || !error.isSessionForgotten) return false;
    session.restart();
    return true;
  }

  #authenticate(request: Uint8Array): Promise<Uint8Array> {
    const { timeoutMs, signal } = this.#bounds({});
    return withFailover(this.#endpoints, { timeoutMs, signal, isRepeatable: true }, (connection, attempt) =>
      connection.unary(AUTHENTICATE_PATH, request, { metadata: {}, timeoutMs: attempt.timeoutMs, signal }),
    );
  }

  async #converse(path: string, signal: AbortSignal): Promise<Conversation> {
    const { timeoutMs } = this.#bounds({});
    const metadata = { ...NEEDS_LEADER, ...(await this.#token.metadata()) };
    let used: Connection | undefined;
    const conversation = await withFailover(
      this.#endpoints,
      { timeoutMs, signal, isRepeatable: true },
      (connection) => {
        used = connection;
        return connection.converse(path, { metadata, signal });
      },
    );
    return { ...conversation, messages: this.#leavingWhenLost(conversation.messages, used!) };
  }

  async *#leavingWhenLost(
    messages: AsyncIterable<Uint8Array>,
    connection: Connection,
  ): AsyncGenerator<Uint8Array> {
    try {
      yield* messages;
      // A member ends a stream on its own only when it is about to stop.
      this.#endpoints.leave(connection);
    } catch (error) {
      this.#endpoints.leave(connection);
      if (error instanceof CallFailure) this.#token.isOutdatedBy(error.message);
      throw error;
    }
  }

  #bounds({ signal, timeoutMs }: ClusterCallOptions): { signal: AbortSignal; timeoutMs: number } {
    const closing = this.#closing.signal;
    return {
      signal: signal === undefined ? closing : AbortSignal.any([closing, signal]),
      timeoutMs: timeoutMs ?? this.#options.timeoutMs ?? CALL_TIMEOUT_MS_DEFAULT,
    };
  }

  #told(error: unknown): unknown {
    if (error instanceof CallFailure) return error.error;
    if (error instanceof EtcdError || error instanceof LatticeError) return error;
    return new LatticeError("cancelled", "the call was cancelled", { cause: error });
  }

  #methodsOf<Client>(service: ServiceClass<Client>): ClusterMethods<Client> {
    return Object.fromEntries(
      serviceInfoOf(service).methods.map((method) => [
        method.localName,
        (request: object, options?: ClusterCallOptions) =>
          method.serverStreaming
            ? this.stream(method, request, options)
            : this.call(method, request, options),
      ]),
    ) as ClusterMethods<Client>;
  }
}

interface Call {
  readonly path: string;
  readonly message: Uint8Array;
  readonly timeoutMs: number;
  readonly signal: AbortSignal;
}

interface Delivery {
  readonly isRepeatable: boolean;
  readonly session?: ClientSession;
}

function isRead({ name, service }: MethodInfo): boolean {
  if (!service.typeName.startsWith("lattice.")) return READ_METHODS.has(name);
  return NODE_READS.has(`${service.typeName.slice(service.typeName.lastIndexOf(".") + 1)}/${name}`);
}

/** A snapshot is the way out for a cluster that has lost its majority, so it needs no leader. */
function streamMetadata({ name }: MethodInfo, options: ClusterCallOptions): MetadataFields {
  const isSnapshot = name === "Snapshot";
  const { needsLeader = !isSnapshot, snapshotFormat = "lattice" } = options;
  return { ...(needsLeader && NEEDS_LEADER), ...(isSnapshot && { [FORMAT_HEADER]: snapshotFormat }) };
}

function pathOf(method: MethodInfo): string {
  return `/${method.service.typeName}/${method.name}`;
}
