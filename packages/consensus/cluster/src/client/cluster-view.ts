/**
 * Reports the status of clusters to a node, by asking each of their members.
 *
 * Rules
 *  1. Configured members report the others, which are asked too.
 *  2. The password is sent only to configured members. The others get the token of a configured member of
 *     their cluster, and never without TLS if that member uses TLS. A local address gets it only from a local
 *     member.
 *  3. Concurrent calls share one round of requests.
 */
import type * as Grpc from "@grpc/grpc-js";
import type { ClusterView } from "@lattice/rpc";
import { LatticeError } from "@lattice/model";
import type { daemon } from "@lattice/proto";
import { PolledMember, type MemberAnswer } from "./polled-member.ts";
import type { AuthToken, UserPassword } from "./auth-token.ts";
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

export interface OpenClusterView extends ClusterView, AsyncDisposable {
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

  close(): Promise<void> {
    if (!this.#closing.signal.aborted)
      this.#closing.abort(new LatticeError("closed", "this view of clusters was closed"));
    for (const member of [...this.#named, ...this.#found.values()]) member.close();
    return Promise.resolve();
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.close();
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

function answersOf(members: readonly PolledMember[]): Promise<MemberAnswer[]> {
  return Promise.all(members.map((member) => member.ask()));
}
