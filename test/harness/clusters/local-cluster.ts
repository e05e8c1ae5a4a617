/**
 * A cluster whose members run in this process, with real sockets and files, on a `SteppedClock`. It changes its leader
 * only if the test causes that.
 *
 *     await using cluster = await LocalCluster.start(3, { snapshotCount: 5 });
 *     await put(cluster.get("m1"), "k", "v");
 *     await cluster.stop("m1");
 *     expect(await valueOf(await cluster.leader(), "k")).toBe("v");
 */
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import {
  startClusterMember,
  type ClusterMember,
  type ClusterMemberOptions,
} from "../../../packages/consensus/cluster/src/index.ts";
// Only that package can import the gRPC library.
import { GrpcClient } from "../../../packages/consensus/cluster/test/etcd/grpc-client.ts";
import type { Seat } from "../../../packages/proof/testkit/src/clusters/server-program.ts";
import { until } from "../until.ts";
import { freeSeat } from "./free-seat.ts";
import { askMaintenance } from "./requests.ts";
import { SteppedClock } from "./stepped-clock.ts";

export interface Overrides extends Partial<ClusterMemberOptions> {
  readonly peerTls?: ClusterMemberOptions["peer"]["tls"];
  readonly clientTls?: ClusterMemberOptions["client"]["tls"];
  /** The credentials of the member's `client`. */
  readonly channel?: ConstructorParameters<typeof GrpcClient>[1];
}

export interface TestMember {
  readonly name: string;
  readonly member: ClusterMember;
  /** The address for clients. */
  readonly endpoint: string;
  readonly client: GrpcClient;
}

export type OneMember = TestMember & AsyncDisposable & { readonly clock: SteppedClock };

export async function startOneMember(overrides: Overrides = {}): Promise<OneMember> {
  const cluster = await LocalCluster.start(1, overrides);
  const { clock } = cluster;
  return { ...cluster.get("m1"), clock, [Symbol.asyncDispose]: () => cluster[Symbol.asyncDispose]() };
}

export class LocalCluster implements AsyncDisposable {
  readonly directory = mkdtempSync(join(tmpdir(), "lattice-cluster-"));
  readonly clock = SteppedClock.install();
  /** The lines of all members, as "NAME LEVEL TEXT". */
  readonly log: string[] = [];
  readonly #seats = new Map<string, Seat>();
  readonly #running = new Map<string, TestMember>();
  readonly #overrides: Overrides;

  /** Resolves when the first member leads, and all members know each other. A count names them m1, m2 and so on. */
  static async start(members: number | readonly string[], overrides: Overrides = {}): Promise<LocalCluster> {
    const names =
      typeof members === "number" ? Array.from({ length: members }, (_, at) => `m${at + 1}`) : members;
    await using failed = new AsyncDisposableStack();
    const cluster = failed.use(new LocalCluster(overrides));
    for (const name of names) await cluster.seatOf(name);
    const started = await Promise.all(names.map((name) => cluster.start(name)));
    await cluster.clock.hurry(Promise.all(started.map(({ member }) => member.ready())));
    await cluster.lead(names[0]!);
    failed.move();
    return cluster;
  }

  constructor(overrides: Overrides = {}) {
    this.#overrides = overrides;
  }

  /** The members that have neither stopped nor ended by themselves, by name. */
  get all(): TestMember[] {
    return [...this.#running.values()].toSorted((a, b) => a.name.localeCompare(b.name));
  }

  get(name: string): TestMember {
    const running = this.#running.get(name);
    if (running === undefined) throw new Error(`${name} is not running`);
    return running;
  }

  /** Does not wait for a leader. */
  async start(name: string, overrides: Overrides = {}): Promise<TestMember> {
    await this.seatOf(name);
    const member = await startClusterMember(this.options(name, overrides));
    const endpoint = `127.0.0.1:${member.ports.client}`;
    const client = new GrpcClient(endpoint, overrides.channel ?? this.#overrides.channel);
    const running = { name, member, endpoint, client };
    this.#running.set(name, running);
    void member.ended.then(() => this.#forget(running));
    return running;
  }

  /** Starts a member that was added to the cluster. */
  async join(name: string, overrides: Overrides = {}): Promise<TestMember> {
    return this.start(name, { ...overrides, join: [await this.addressOf((await this.leader()).name)] });
  }

  /** Resolves when the member has ended by itself, which a removed one does after an election timeout. */
  async ended(name: string): Promise<void> {
    await this.clock.hurry(Promise.resolve(this.#running.get(name)?.member.ended));
  }

  async stop(name: string): Promise<void> {
    const running = this.get(name);
    this.#forget(running);
    await running.member.stop();
  }

  /** Resolves when all members follow one leader, answer it, and have applied what it had accepted by then. */
  leader(): Promise<TestMember> {
    return this.clock.hurry(this.#settle());
  }

  /** Runs the initial members until all have founded their cluster, which is before its first election. */
  async found(
    names: readonly string[],
    overridesOf: (name: string) => Overrides = () => ({}),
  ): Promise<void> {
    for (const name of names) await this.seatOf(name);
    const since = this.log.length;
    for (const name of names) await this.start(name, { electionTimeoutMs: 50_000, ...overridesOf(name) });
    const isFounder = (line: string): boolean => line.includes("has founded cluster");
    await until(() => this.log.slice(since).filter(isFounder).length === names.length);
    await Promise.all(names.map((name) => this.stop(name)));
  }

  async follower(): Promise<TestMember> {
    const leader = await this.leader();
    return this.all.find((each) => each !== leader)!;
  }

  async lead(name: string): Promise<void> {
    const leader = await this.leader();
    if (leader.name === name) return;
    await askMaintenance(leader, "MoveLeader", { targetID: BigInt(this.get(name).member.id) });
    await this.leader();
  }

  /** A name keeps its ports. All names that have ports are the initial members of a member that starts. */
  async seatOf(name: string): Promise<Seat> {
    const seat = this.#seats.get(name) ?? (await freeSeat(name));
    this.#seats.set(name, seat);
    return seat;
  }

  /** Gives a stopped member other ports: free ones, or those of a seat. */
  async reseat(name: string, seat?: Seat): Promise<void> {
    this.#seats.set(name, { ...(seat ?? (await freeSeat(name))), name });
  }

  /** The address for other members. */
  async addressOf(name: string): Promise<string> {
    return peerAddressOf(await this.seatOf(name));
  }

  directoryOf(name: string): string {
    return join(this.directory, name);
  }

  options(name: string, own: Overrides = {}): ClusterMemberOptions {
    const { peerTls, clientTls, channel: _, ...overrides } = { ...this.#overrides, ...own };
    const { clientPort, peerPort } = this.#seats.get(name)!;
    const members = Object.fromEntries(this.#seats.values().map((seat) => [seat.name, peerAddressOf(seat)]));
    return {
      name,
      dataDirectory: this.directoryOf(name),
      client: { host: "127.0.0.1", port: clientPort, tls: clientTls },
      peer: { host: "127.0.0.1", port: peerPort, tls: peerTls },
      initial: overrides.join === undefined ? { members } : undefined,
      passwordCost: 4,
      log: (level, text) => this.log.push(`${name} ${level} ${text}`),
      ...overrides,
    };
  }

  async [Symbol.asyncDispose](): Promise<void> {
    using _ = this.clock;
    await Promise.all(this.all.map(({ name }) => this.stop(name)));
    rmSync(this.directory, { recursive: true, force: true });
  }

  async #settle(): Promise<TestMember> {
    const isFollowed = ({ member: { id } }: TestMember) =>
      this.all.every(({ member }) => member.status().leader === id);
    const leader = await until(() => this.all.find(isFollowed) ?? false);
    const { index } = leader.member.status().last;
    const sinceMs = this.clock.nowMs();
    const hasCaughtUp = ({ member }: TestMember): boolean => {
      const peer = leader.member.status().peers.get(member.id);
      const hasAnswered = peer === undefined || (peer.match >= index && peer.heardAtMs > sinceMs);
      return hasAnswered && member.status().applied >= index;
    };
    await until(() => this.all.every(hasCaughtUp));
    return leader;
  }

  #forget(running: TestMember): void {
    if (this.#running.get(running.name) !== running) return;
    this.#running.delete(running.name);
    running.client.close();
  }
}

function peerAddressOf({ peerPort }: Seat): string {
  return `127.0.0.1:${peerPort}`;
}
