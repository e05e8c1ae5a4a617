/**
 * Raft nodes without etcd's services, with disks and a network in memory, on a `SteppedClock`. The members' disks survive
 * when they are killed.
 *
 *     await using cluster = await RaftCluster.start(3);
 *     const { node, machine } = await cluster.leader();
 *     await node.propose(Buffer.from("a=1"));
 *     await cluster.kill(node.id);
 */
import {
  memberId,
  membershipOf,
  type MemberId,
  type RaftOptions,
} from "../../../packages/consensus/raft/src/index.ts";
import { MemoryRaftStorage } from "../../../packages/consensus/raft/src/testing/index.ts";
import { MemoryPeers } from "../../../packages/consensus/raft-net/src/testing/index.ts";
import {
  RaftNode,
  type RaftNodeEvents,
  type RaftNodeOptions,
} from "../../../packages/consensus/raft-node/src/index.ts";
import { MemorySnapshotFiles } from "../../../packages/consensus/raft-node/src/testing/index.ts";
import { FakeDisk } from "../../../packages/proof/testkit/src/fakes/fake-disk.ts";
import { seededRandom } from "../../../packages/proof/testkit/src/fakes/seeded-random.ts";
import { SEED } from "../effort.ts";
import { until } from "../until.ts";
import { IN_MEMORY, SteppedClock } from "./stepped-clock.ts";
import { TextDisk, TextMachine } from "./text-machine.ts";

/** In steps of the clock. Short timeouts save turns of the event loop. */
export const QUICK: Partial<RaftOptions> = { electionTimeoutMs: 200, heartbeatMs: 20, suspicionMs: [5, 30] };
export const CLUSTER = 77;

/** The disk of a member, which survives it. */
export class Place {
  readonly disk = new FakeDisk();
  log = new MemoryRaftStorage({ disk: this.disk.sync });
  readonly state = new TextDisk();
  readonly snapshots = new MemorySnapshotFiles(this.disk.sync);
}

export interface RaftMember {
  readonly node: RaftNode<string>;
  readonly machine: TextMachine;
}

interface RaftClusterOptions extends Partial<RaftNodeOptions<string>> {
  readonly peers?: MemoryPeers;
  /** The cluster disposes of it. */
  readonly clock?: SteppedClock;
}

export class RaftCluster implements AsyncDisposable {
  readonly peers: MemoryPeers;
  readonly clock: SteppedClock;
  readonly places = new Map<MemberId, Place>();
  readonly members = new Map<MemberId, RaftMember>();
  readonly #first: readonly MemberId[];
  readonly #options: Partial<RaftNodeOptions<string>>;
  readonly #random = seededRandom(SEED);

  constructor(count: number, { peers, clock, ...options }: RaftClusterOptions = {}) {
    this.#first = Array.from({ length: count }, (_, at) => memberId(at + 1));
    this.#options = options;
    this.peers = peers ?? new MemoryPeers();
    this.clock = clock ?? new SteppedClock(IN_MEMORY);
  }

  static async start(count: number, options?: RaftClusterOptions): Promise<RaftCluster> {
    const cluster = new RaftCluster(count, options);
    for (const id of cluster.#first) await cluster.start(id);
    return cluster;
  }

  /** Starts a member. `supported` is its highest cluster version. */
  async start(
    id: MemberId,
    events: Partial<RaftNodeEvents> = {},
    { supported = 1, ...options }: Partial<RaftNodeOptions<string>> & { readonly supported?: number } = {},
  ): Promise<RaftMember> {
    const place = this.places.get(id) ?? new Place();
    this.places.set(id, place);
    const machine = new TextMachine(place.state, supported);
    const node = await RaftNode.start<string>({
      id,
      machine,
      openLog: async () => (place.log = place.log.crash()),
      bootstrap: this.#first.includes(id)
        ? { membership: membershipOf(this.#first), requests: [Buffer.from("begun=yes")] }
        : undefined,
      connect: async (peerEvents) => this.peers.join({ cluster: CLUSTER, id, events: peerEvents }),
      snapshots: place.snapshots,
      raft: QUICK,
      clock: this.clock,
      random: () => this.#random(2 ** 32) / 2 ** 32,
      events,
      ...this.#options,
      ...options,
    });
    const member = { node, machine };
    this.members.set(id, member);
    return member;
  }

  member(id: number): RaftMember {
    return this.members.get(memberId(id))!;
  }

  /** Simulates a crash: the member sends and writes nothing more. */
  async kill(id: MemberId): Promise<void> {
    const { node } = this.members.get(id)!;
    this.members.delete(id);
    this.places.get(id)!.log = this.places.get(id)!.log.crash();
    await node.network.close();
    await node.stop().catch(() => undefined);
  }

  /** Waits for a leader that all running members follow. */
  leader(): Promise<RaftMember> {
    const running = () => [...this.members.values()].filter(({ node }) => node.status().state === "running");
    const isFollowed = ({ node: { id } }: RaftMember) => running().every(({ node }) => node.leader === id);
    return this.clock.hurry(until(() => running().find(isFollowed) ?? false));
  }

  async follower(): Promise<RaftMember> {
    const leader = await this.leader();
    return [...this.members.values()].find((each) => each !== leader)!;
  }

  /** Makes a learner a voter as soon as its log is up to date. */
  async promote(member: MemberId): Promise<void> {
    const { node } = await this.leader();
    await until(() => node.changeMembership([{ kind: "add-voter", member }]));
  }

  async [Symbol.asyncDispose](): Promise<void> {
    using _ = this.clock;
    for (const { node } of this.members.values()) await node.stop();
  }
}
