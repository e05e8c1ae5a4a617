/**
 * Reports the status and the keys of clusters to a node, by asking each of their members.
 *
 * Rules
 *  1. Configured members report the others, which are asked too.
 *  2. The password is sent only to configured members. The others get the token of a configured member of
 *     their cluster, and never without TLS if that member uses TLS. A local address gets it only from a local
 *     member.
 *  3. Concurrent calls share one round of requests.
 *  4. Keys are read from one member that answers, with the same login.
 */
import type * as Grpc from "@grpc/grpc-js";
import type { ClusterView } from "@lattice/rpc";
import { etcdErrorName } from "@lattice/etcd-proto";
import { LatticeError } from "@lattice/model";
import type { daemon } from "@lattice/proto";
import { PolledMember, type MemberAnswer } from "./polled-member.ts";
import type { AuthToken, UserPassword } from "./auth-token.ts";
import { CallFailure } from "./call-failure.ts";
import { getKey, searchKeys } from "./cluster-keys.ts";
import type { ClientTls } from "./connection.ts";
import { endpointText, parseEndpoint, type Endpoint } from "./endpoint.ts";
import { mayShareToken } from "./share-token.ts";
import { FOUND_MEMBER_COUNT_MAX } from "./limits.ts";
import { clientEndpoints, memberLists, memberReports } from "./member-reports.ts";

export interface ClusterViewOptions {
  /** `HOST:PORT`, `http://HOST:PORT` or `https://HOST:PORT`. They can belong to several clusters. */
  readonly endpoints: readonly string[];
  readonly tls?: ClientTls | undefined;
  /** Clusters with authentication show their members and status only to their users. */
  readonly user?: UserPassword | undefined;
}

export interface OpenClusterView extends Required<ClusterView>, AsyncDisposable {
  /** Later calls fail with `closed`. Can be called twice. */
  close(): Promise<void>;
}

/** Does not connect yet. Throws `invalid-argument` for an invalid endpoint. */
export async function openClusterView(options: ClusterViewOptions): Promise<OpenClusterView> {
  const endpoints = options.endpoints.map((text) => parseEndpoint(text));
  return new PollingView(await import("@grpc/grpc-js"), endpoints, options);
}

class PollingView implements OpenClusterView {
  readonly endpoints: readonly string[];
  readonly #grpc: typeof Grpc;
  readonly #options: ClusterViewOptions;
  readonly #named: readonly PolledMember[];
  /** By endpoint. */
  readonly #found = new Map<string, PolledMember>();
  readonly #closing = new AbortController();
  #asking: Promise<daemon.ClusterMember[]> | undefined;

  constructor(grpc: typeof Grpc, endpoints: readonly Endpoint[], options: ClusterViewOptions) {
    this.endpoints = endpoints.map((endpoint) => endpointText(endpoint));
    this.#grpc = grpc;
    this.#options = options;
    this.#named = endpoints.map((endpoint) => this.#member(endpoint, { isNamed: true }));
  }

  async members(): Promise<daemon.ClusterMember[]> {
    this.#closing.signal.throwIfAborted();
    this.#asking ??= this.#ask().finally(() => (this.#asking = undefined));
    return await this.#asking;
  }

  search(request: daemon.SearchClusterRequest, signal?: AbortSignal): Promise<daemon.SearchClusterReply> {
    return this.#read(request.clusterId, (member) => searchKeys(member, request, signal));
  }

  get({ clusterId, key }: daemon.GetClusterKeyRequest, signal?: AbortSignal): Promise<daemon.ClusterKey> {
    return this.#read(clusterId, (member) => getKey(member, key, signal));
  }

  close(): Promise<void> {
    if (!this.#closing.signal.aborted)
      this.#closing.abort(new LatticeError("closed", "this view of clusters was closed"));
    for (const member of [...this.#named, ...this.#found.values()]) member.close();
    return Promise.resolve();
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.close();
  }

  /** If the member has gone since the last poll, it polls again and tries once more. */
  async #read<Reply>(clusterId: bigint, read: (member: PolledMember) => Promise<Reply>): Promise<Reply> {
    this.#closing.signal.throwIfAborted();
    const known = this.#readerOf(clusterId);
    try {
      if (known !== undefined) return await read(known);
    } catch (error) {
      if (!(error instanceof CallFailure) || error.kind === "answered") throw readError(error);
    }
    await this.members();
    const member = this.#readerOf(clusterId);
    if (member === undefined)
      throw new LatticeError("unavailable", `no member of cluster ${clusterId.toString(16)} answers`);
    return await read(member).catch((error: unknown) => Promise.reject(readError(error)));
  }

  /** Prefers a member that has a leader, because its state is recent, and then a configured one. */
  #readerOf(clusterId: bigint): PolledMember | undefined {
    const own = [...this.#named, ...this.#found.values()].filter(
      ({ lastStatus }) => lastStatus?.header?.clusterId === clusterId,
    );
    return own.find(({ lastStatus }) => lastStatus!.leader !== 0n && !lastStatus!.isLearner) ?? own[0];
  }

  async #ask(): Promise<daemon.ClusterMember[]> {
    const answers = await answersOf([...this.#named, ...this.#found.values()]);
    const found = this.#find(answers);
    return memberReports([...answers, ...(await answersOf(found))]);
  }

  /** Returns members that were not asked yet, and forgets those that were removed. */
  #find(answers: readonly MemberAnswer[]): readonly PolledMember[] {
    this.#closing.signal.throwIfAborted();
    const lists = memberLists(answers);
    const members = [...lists.values()].flat();
    const listed = new Map(
      members.flatMap((member) => clientEndpoints(member)).map((each) => [endpointText(each), each]),
    );
    for (const [text, member] of this.#found) {
      if (listed.has(text)) continue;
      member.close();
      this.#found.delete(text);
    }
    const answering = new Set(answers.map(({ status }) => status?.header?.memberId));
    return [...lists].flatMap(([clusterId, own]) => {
      const host = this.#named.find((_, at) => answers[at]!.known?.clusterId === clusterId);
      const silent = own.filter(({ id }) => !answering.has(id));
      return silent.flatMap(clientEndpoints).flatMap((endpoint) => this.#addMember(endpoint, host));
    });
  }

  /** `host` is a configured member of the same cluster. */
  #addMember(endpoint: Endpoint, host: PolledMember | undefined): readonly PolledMember[] {
    const text = endpointText(endpoint);
    const isKnown = this.#found.has(text) || this.#named.some((member) => member.endpoint === text);
    if (isKnown || this.#found.size >= FOUND_MEMBER_COUNT_MAX) return [];
    const isSafe =
      host !== undefined &&
      mayShareToken({ ...parseEndpoint(host.endpoint), isTls: host.isTls }, endpoint, this.#options.tls);
    const member = this.#member(endpoint, { isNamed: false, token: isSafe ? host.token : undefined });
    this.#found.set(text, member);
    return [member];
  }

  #member(
    endpoint: Endpoint,
    { isNamed, token }: { readonly isNamed: boolean; readonly token?: AuthToken | undefined },
  ): PolledMember {
    const { tls, user } = this.#options;
    return new PolledMember({
      grpc: this.#grpc,
      endpoint,
      tls,
      user: isNamed ? user : undefined,
      token,
      isNamed,
      signal: this.#closing.signal,
    });
  }
}

/** Never `unauthenticated`, which would mean that the caller must sign in to the node. */
function readError(failure: unknown): LatticeError {
  const cause = failure instanceof CallFailure ? failure.error : failure;
  if (cause instanceof LatticeError || !(failure instanceof CallFailure)) return LatticeError.from(cause);
  switch (etcdErrorName(failure.message)) {
    case "userEmpty":
      return new LatticeError(
        "permission-denied",
        "the keys need a login: configure a user of this cluster",
        { cause },
      );
    case "permissionDenied":
      return new LatticeError(
        "permission-denied",
        "the node's user of this cluster may not read all of these keys",
        { cause },
      );
    default:
      return new LatticeError("failed-precondition", `the cluster refused the read: ${failure.message}`, {
        cause,
      });
  }
}

function answersOf(members: readonly PolledMember[]): Promise<MemberAnswer[]> {
  return Promise.all(members.map((member) => member.ask()));
}
