/**
 * A simulated cluster of whole servers: the Raft driver with its log, snapshots and calls, and the key space.
 * It performs the same actions as the simulation of Raft members (`../raft/action.ts`), except those that
 * servers control themselves.
 */
import { createHash } from "node:crypto";
import { isDeepStrictEqual } from "node:util";
import {
  isJoint,
  isMember,
  memberId,
  membersOf,
  membershipOf,
  NO_MEMBERS,
  RaftLog,
  type LogIndex,
  type MemberId,
  type Membership,
  type Term,
} from "@lattice/raft";
import { MemoryPeers } from "@lattice/raft-net/testing";
import { askToReplace, reasonOf, type Committed, type RaftNode } from "@lattice/raft-node";
import { Prng } from "../prng.ts";
import { FINE_WEATHER, LEADER, LEADING, nameOf, type RaftAction, type RaftPlan } from "../raft/action.ts";
import { wayOf } from "../raft/raft-network.ts";
import { waitsOf } from "../raft/sickness.ts";
import { EventQueue } from "../scheduler.ts";
import type { Trace } from "../trace.ts";
import { Violation } from "../violation.ts";
import { KeyClients } from "./key-clients.ts";
import { versionRaisedBy, type KeyAnswer } from "./key-machine.ts";
import { LeaseClients } from "./lease-clients.ts";
import { isLeaseRequest } from "./lease-requests.ts";
import { makeReleaseHistories, SUPPORTED_VERSIONS, type Release } from "./releases.ts";
import { CLUSTER, Server, type ServerWorld } from "./server.ts";
import { ClockRate, Process, ServerClock } from "./server-clock.ts";
import { StoreClients } from "./store-clients.ts";
import { Ways } from "./weather.ts";

const DIES_AT_WRITE = 1 / 300;
const REPLACE_CALL_MS = 5_000;
/** The part of the crashes after which a bit of the timelines is flipped. */
const ROTTEN_TIMELINES_PART = 0.3;
/** The part of the writes and reads of a plan that also go to the hosted store. */
const STORE_PART = 0.4;

export class ClusterWorld {
  readonly plan: RaftPlan;
  readonly trace: Trace;
  readonly queue = new EventQueue();
  readonly ways: Ways;
  readonly clients: KeyClients;
  readonly storeClients: StoreClients;
  readonly servers: Server[];
  /** A hash of the entry that was first applied at each index. */
  readonly #appliedAt = new Map<LogIndex, string>();
  /** The membership according to the last applied entry. */
  #membership = NO_MEMBERS;
  readonly #chance: Prng;
  readonly #leases: LeaseClients;
  readonly #world: ServerWorld;
  #isReplacing = false;
  #partitions = 0;
  /** From then on, no server returns to the earlier release. */
  readonly #upgradedAtMs: number;
  /** Once there may be two histories: the servers that must stay with the first. */
  #faithful: readonly Server[] | undefined;
  isOver = false;

  constructor({ plan, trace }: { plan: RaftPlan; trace: Trace }) {
    this.plan = plan;
    this.trace = trace;
    const random = new Prng(BigInt(`0x${plan.seed}`)).fork("cluster world");
    const { queue: scheduler } = this;
    this.ways = new Ways({ scheduler, random: random.fork("ways"), weather: plan.weather });
    this.clients = new KeyClients(random.fork("clients"));
    this.storeClients = new StoreClients(random.fork("store clients"), trace);
    this.#chance = random.fork("chance");
    const peers = new MemoryPeers({ carry: (delivery, arrive) => this.#carry(delivery, arrive) });
    const ids = Array.from({ length: plan.memberCount }, (_, place) => memberId(place + 1));
    const histories = makeReleaseHistories(random.fork("releases"), plan.memberCount, plan.untilMs);
    this.#upgradedAtMs = Math.max(0, ...histories.flatMap(({ changes }) => changes.map(({ atMs }) => atMs)));
    const world = {
      scheduler,
      peers,
      settings: plan.settings,
      first: membershipOf(ids.slice(0, plan.voterCount)),
      ids: () => this.servers.map(({ id }) => id),
      count: (what: string) => trace.count(what),
      tell: (who: MemberId, text: string) => this.tell(who, text),
      diesAtWrite: (server: Server) => this.#diesAtWrite(server),
      applied: (who: MemberId, entry: Committed, answers: readonly KeyAnswer[]) =>
        this.#applied(who, entry, answers),
      expires: (id: bigint, term: Term) => this.#leases.expires(id, term),
      isTooOld: (server: Server) => this.#restartAs(server, "current"),
      isRolledBack: (server: Server) => this.#retire(server),
      mayBeForked: () => this.#faithful !== undefined,
    };
    this.#world = world;
    this.servers = ids.map((id, place) => {
      const isFirst = id <= plan.voterCount;
      const release = histories[place]!.first;
      return new Server(id, { world, random: random.fork(`server ${id}`), isFirst, release });
    });
    this.#leases = new LeaseClients({
      plan,
      servers: this.servers,
      scheduler,
      trace,
      random: random.fork("leases"),
    });
    for (const [place, server] of this.servers.entries()) {
      void server.start();
      for (const { atMs, to } of histories[place]!.changes)
        this.#later(atMs, () => this.#restartAs(server, to));
    }
  }

  get committedCount(): number {
    return this.#appliedAt.size;
  }

  get isReplacing(): boolean {
    return this.#isReplacing;
  }

  /** From now on, only the entries that the given servers apply are checked. */
  allowForks(faithful: readonly Server[]): void {
    this.#faithful = faithful;
  }

  tell(who: MemberId | "all", text: string): void {
    this.trace.tell(this.queue.nowMs, who === "all" ? who : `server ${who}`, text);
  }

  async step(): Promise<void> {
    const label = await this.queue.step();
    if (label !== undefined) this.trace.note(this.queue.nowMs, label);
  }

  /** The leader of the latest term, if there is one. */
  get leader(): Server | undefined {
    let leader: Server | undefined;
    let latest = -1;
    for (const server of this.servers) {
      const { role, term, state } = server.running?.node.status() ?? {};
      if (role !== "leader" || state !== "running" || term! <= latest) continue;
      leader = server;
      latest = term!;
    }
    return leader;
  }

  /**
   * Whether all members have applied everything, run the current cluster version, and no request is pending.
   */
  get isSettled(): boolean {
    const { leader } = this;
    if (leader === undefined || this.clients.openCount + this.storeClients.openCount > 0) return false;
    const { commit, last, membership } = leader.running!.node.status();
    if (commit !== last.index || isJoint(membership)) return false;
    return membersOf(membership).every((id) => {
      const { machine, node, process } = this.servers[id - 1]!.running ?? {};
      // The tasks that a pause has delayed run at its planned end, even if the faults have ended earlier.
      if (process !== undefined && process.awakeSinceMs > this.queue.nowMs) return false;
      const isCurrent = machine?.versions.inForce === SUPPORTED_VERSIONS.current;
      return isCurrent && machine.applied.index === commit && node!.leader === leader.id;
    });
  }

  repair(): void {
    this.isOver = true;
    this.ways.cut(new Set());
    this.ways.weather = FINE_WEATHER;
    for (const server of this.servers) {
      if (server.release === "earlier") server.crash();
      server.install("current");
      server.fault = "none";
      server.files.isRotting = false;
      server.rate.set(1, this.queue.nowMs);
      server.resume();
      void server.start();
    }
    this.tell("all", "is repaired");
  }

  perform(action: RaftAction): void {
    this.trace.count(`action ${nameOf(action)}`);
    this.tell("all", JSON.stringify(action));
    switch (action.kind) {
      case "write":
        for (const server of this.#named(action.member)) this.#ask(server, "write", action.count);
        break;
      case "read":
        for (const server of this.#named(action.member)) this.#ask(server, "read", 1);
        break;
      case "crash":
        for (const server of this.#named(action.member)) {
          if (!server.crash()) continue;
          if (this.#chance.chance(ROTTEN_TIMELINES_PART)) server.timelineFile.rot(this.#chance.unit());
          this.#later(action.forMs, () => void server.start());
        }
        break;
      case "pause":
        for (const server of this.#named(action.member)) server.pause(action.forMs);
        break;
      case "slow-processor":
        for (const server of this.#named(action.member)) {
          for (const ms of waitsOf(action)) this.#later(ms, () => server.pause(action.waitMs));
        }
        break;
      case "clock-rate":
        for (const server of this.#named(action.member)) server.rate.set(action.rate, this.queue.nowMs);
        break;
      case "disk":
        for (const server of this.#named(action.member)) this.#breakDisk(server, action);
        break;
      case "rot":
        for (const server of this.#named(action.member)) this.#rotLog(server);
        break;
      case "rot-snapshots":
        for (const { files } of this.#named(action.member)) {
          files.isRotting = true;
          this.#later(action.forMs, () => (files.isRotting = false));
        }
        break;
      case "rot-state":
        for (const server of this.#named(action.member)) this.#rotState(server, action.forMs);
        break;
      case "copy":
        for (const server of this.#named(action.member)) {
          if (!server.crash()) continue;
          server.copy = server.copyDisks() ?? server.copy;
          this.#later(action.forMs, () => void server.start());
        }
        break;
      case "restore":
        for (const server of this.#named(action.member)) this.#restore(server, action.forMs);
        break;
      case "compare":
        for (const { running } of this.#named(action.member))
          // A comparison may fail under faults. The result of one that ends arrives as an event.
          running?.process.run("compare", () => void running.node.compareStates().catch(() => undefined));
        break;
      case "isolate":
      case "partition":
      case "estrange":
        this.#cut(action);
        break;
      case "weather":
        this.ways.weather = action.weather;
        this.#later(action.forMs, () => (this.ways.weather = this.plan.weather));
        break;
      case "transfer":
        this.#tryAtLeader((node) => node.transfer(this.servers[action.to]!.id));
        break;
      case "change": {
        if (this.#isReplacing || action.changes.some(({ member }) => this.servers[member]!.isRetired)) break;
        const changes = action.changes.map(({ kind, member }) => ({ kind, member: memberId(member + 1) }));
        this.#tryAtLeader((node) => node.changeMembership(changes));
        break;
      }
      default:
      // Servers decide these themselves, or would not survive them.
    }
  }

  #restartAs(server: Server, release: Release): void {
    this.trace.count(`action restart as ${release}`);
    this.tell(server.id, `is restarted with the ${release} release`);
    server.crash();
    server.install(release);
    this.#later(this.#chance.spread(20, 1000), () => void server.start());
  }

  /** Makes crashes between the writes of one operation more likely than crashes at random times do. */
  #diesAtWrite(server: Server): boolean {
    if (this.isOver || !this.#chance.chance(DIES_AT_WRITE)) return false;
    this.trace.count("action die-at-write");
    this.tell(server.id, "is killed while it writes");
    server.crash();
    this.#later(this.#chance.spread(20, 1000), () => void server.start());
    return true;
  }

  #ask(server: Server, kind: "write" | "read", count: number): void {
    const { running } = server;
    if (running === undefined) return;
    const all = this.#chance.chance(STORE_PART) ? [this.clients, this.storeClients] : [this.clients];
    for (let left = count; left > 0; left--)
      for (const clients of all) server.run("client", () => clients[kind](running));
  }

  /** The leader may reject the request. */
  #tryAtLeader(run: (node: RaftNode<KeyAnswer>) => Promise<unknown>): void {
    const node = this.leader?.running?.node;
    if (node === undefined) return;
    run(node).catch((error: unknown) => {
      if (reasonOf(error) === undefined) throw error;
    });
  }

  #breakDisk(server: Server, { fault, forMs }: { fault: Server["fault"]; forMs: number }): void {
    if (server.fault !== "none") return;
    server.fault = fault;
    this.#later(forMs, () => {
      server.fault = "none";
      void server.start();
    });
  }

  /** The checksums of the log find a flipped bit. A new server takes the place, if a majority is left to admit it. */
  #rotLog(server: Server): void {
    if (this.#membershipThatCanReplace(server) === undefined) return;
    server.crash();
    this.#retire(server);
  }

  /**
   * No cluster is safe with a restored server unless the others can know. So they must have saved that it was further,
   * and it must know who they are. It has to notice by itself. `restore-unseen.ts` has the other case.
   */
  #restore(server: Server, forMs: number): void {
    const { id, copy } = server;
    const membership = this.#membershipThatCanReplace(server);
    if (copy === undefined || membership === undefined || this.queue.nowMs <= this.#upgradedAtMs) return;
    const log = new RaftLog(copy.log);
    const mayVote = (other: Server): boolean =>
      !other.isRetired && (isMember(membership, other.id) || other.durableLog.hardState.term > 0);
    if (!isDeepStrictEqual(log.membership, membership)) return;
    if (!this.servers.every((other) => other === server || !mayVote(other) || other.hasSeenBeyond(id, copy)))
      return;
    this.trace.count("members restored");
    this.tell(id, `is restored from a copy that ends at entry ${log.lastIndex}`);
    this.#isReplacing = true;
    // The leader knows what the server has acknowledged, so without it only the saved timelines can show the loss.
    const leader = this.leader!;
    if (this.#chance.chance(0.7) && leader.crash()) this.#later(4 * forMs, () => void leader.start());
    server.crash();
    server.restore(copy);
    this.#later(forMs, () => void server.start());
  }

  #membershipThatCanReplace(server: Server): Membership | undefined {
    const status = this.leader?.running?.node.status();
    if (status === undefined || status.commit < status.last.index || isJoint(status.membership))
      return undefined;
    if (status.membership.voters.length < 3 || !isMember(status.membership, server.id)) return undefined;
    const isBusy = this.#isReplacing || this.servers.some(({ lostUpTo }) => lostUpTo !== undefined);
    return isBusy ? undefined : status.membership;
  }

  #retire(server: Server): void {
    server.isRetired = true;
    void this.#replace(server.id);
  }

  async #replace(replaced: MemberId): Promise<void> {
    const world = this.#world;
    const { scheduler, peers } = world;
    const by = memberId(this.servers.length + 1);
    const random = this.#chance.fork(`server ${by}`);
    const server = new Server(by, { world, random, isFirst: false, release: "current" });
    server.isReplacement = true;
    this.servers.push(server);
    void server.start();
    this.#isReplacing = true;
    const { signal } = new AbortController();
    await askToReplace({
      ...{ cluster: CLUSTER, replaced, by, note: new Uint8Array(), signal },
      members: this.servers.map(({ id: to }) => (method, request) => {
        // The answer is lost if the new server is not running when it comes.
        const timeout = new AbortController();
        scheduler.after(REPLACE_CALL_MS, "later", () => timeout.abort());
        return peers.introduce({ from: by, to }, { method, request, signal: timeout.signal });
      }),
      clock: new ServerClock({
        scheduler,
        process: new Process(scheduler),
        rate: new ClockRate(),
        label: "replace",
      }),
    });
    this.#isReplacing = false;
    this.trace.count("members replaced");
  }

  /** Spares the last server from which all damaged ones can recover. That one may be in a minority. */
  #rotState(server: Server, forMs: number): void {
    if (server.running === undefined || server.release === "earlier" || server.loss !== undefined) return;
    const damaged = this.servers.filter((each) => each === server || each.lostUpTo !== undefined);
    const needed = Math.max(
      ...damaged.map(({ lostUpTo, running }) => lostUpTo ?? running!.machine.applied.index),
    );
    const canRepair = ({ running, loss }: Server): boolean =>
      running !== undefined &&
      loss === undefined &&
      running.machine.applied.index >= needed &&
      damaged.every(({ id }) => isMember(running.node.status().membership, id));
    if (!this.servers.some((each) => each !== server && canRepair(each))) return;
    server.loseState();
    this.#later(forMs, () => void server.start());
  }

  #cut(action: RaftAction & { readonly kind: "isolate" | "partition" | "estrange" }): void {
    const ways = new Set<number>();
    for (const from of this.servers) {
      for (const to of this.servers)
        if (from !== to && isCut(action, from, to)) ways.add(wayOf(from.id, to.id));
    }
    this.ways.cut(ways);
    const number = ++this.#partitions;
    this.#later(action.forMs, () => {
      if (number === this.#partitions) this.ways.cut(new Set());
    });
  }

  #carry(delivery: Parameters<Ways["carry"]>[0], arrive: () => void): void {
    if (delivery.message !== undefined) this.servers[delivery.from - 1]!.sends(delivery.message);
    this.ways.carry(delivery, () => this.servers[delivery.to - 1]!.run("arrival", arrive));
  }

  /** Runs `run` later, unless the faults have ended by then. */
  #later(ms: number, run: () => void): void {
    this.queue.after(ms, "later", () => {
      if (!this.isOver) run();
    });
  }

  #named(place: number): readonly Server[] {
    if (place === LEADING)
      return this.servers.filter(({ running }) => running?.node.status().role === "leader");
    const server = place === LEADER ? this.leader : this.servers[place];
    return server === undefined ? [] : [server];
  }

  /**
   * State machine safety (Raft figure 3): all servers apply the same entry at an index, with the same cluster
   * version.
   */
  #applied(who: MemberId, entry: Committed, answers: readonly KeyAnswer[]): void {
    if (this.#faithful?.includes(this.servers[who - 1]!) === false) return;
    const { index } = entry.id;
    const hash = hashOf(entry, answers);
    const known = this.#appliedAt.get(index);
    if (known === hash) return;
    if (known !== undefined)
      throw new Violation("state machine safety", `server ${who} applied a different entry ${index}`);
    this.#appliedAt.set(index, hash);
    if (entry.kind === "membership") this.#membership = entry.membership;
    if (entry.kind !== "requests") return;
    for (const [at, request] of entry.requests.entries()) {
      const [change] = answers[at]!.leases ?? [];
      if (change?.kind === "revoked") this.#leases.expired(change.id, entry.id.term);
      const { store } = answers[at]!;
      if (store !== undefined) this.storeClients.applied(store);
      if (store !== undefined || isLeaseRequest(request)) continue;
      const version = versionRaisedBy(request);
      if (version === undefined) this.clients.applied(request, answers[at]!);
      else if (version > SUPPORTED_VERSIONS.earlier) this.#raised();
    }
  }

  #raised(): void {
    this.trace.count("version raised");
    const late = membersOf(this.#membership).find((id) => !this.servers[id - 1]!.hasBeenCurrent);
    if (late !== undefined)
      throw new Violation(
        "versions",
        `the cluster version was raised, but server ${late} does not support it yet`,
      );
  }
}

function isCut(
  action: RaftAction & { readonly kind: "isolate" | "partition" | "estrange" },
  { id: from }: Server,
  { id: to }: Server,
): boolean {
  const a = from - 1;
  const b = to - 1;
  switch (action.kind) {
    case "partition":
      if (a === action.bridge || b === action.bridge) return false;
      return action.isOneWay ? action.sides[a]! > action.sides[b]! : action.sides[a] !== action.sides[b];
    case "isolate":
      return (a === action.member && action.way !== "in") || (b === action.member && action.way !== "out");
    case "estrange":
      return (a === action.member && b === action.other) || (a === action.other && b === action.member);
  }
}

function hashOf(committed: Committed, answers: readonly KeyAnswer[]): string {
  const versions = answers.map(({ version }) => version).join(" ");
  const hash = createHash("sha256").update(`${committed.kind} ${committed.id.term} by ${versions}`);
  if (committed.kind === "membership") hash.update(JSON.stringify(committed.membership));
  if (committed.kind === "requests") for (const bytes of committed.requests) hash.update(bytes);
  return hash.digest("hex");
}
