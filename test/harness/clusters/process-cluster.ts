/**
 * A cluster whose members are processes, of Lattice or of etcd. Their election timeout is so long that a busy
 * machine causes no election. A member that ends still causes one at once, because its connections close.
 *
 *     await using cluster = await ProcessCluster.start(3, { program: lattice(previousCommand()) });
 *     const leader = await cluster.leader();
 *     await cluster.restart(leader, { program: CURRENT });
 *     await cluster.untilServing(leader);
 */
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import {
  calls,
  EtcdClient,
  MemberProcess,
  TestCluster,
  type Seat,
  type ServerProgram,
} from "../../../packages/proof/testkit/src/clusters/index.ts";
import { until } from "../until.ts";
import { freeSeat } from "./free-seat.ts";
import { CURRENT } from "./programs.ts";

interface Launch {
  readonly program?: ServerProgram;
  readonly flags?: readonly string[];
  readonly isJoining?: boolean;
  /** Keeps the program's own timeout, for etcd, and for tests that wait for it. Any member may then lead at any time. */
  readonly hasRealTimeout?: boolean;
}

const LONG_TIMEOUT = ["--election-timeout", "10000"];

export class ProcessCluster implements AsyncDisposable {
  readonly directory = mkdtempSync(join(tmpdir(), "lattice-cluster-"));
  readonly #usual: Launch;
  /** The differences from `#usual`, by name. */
  readonly #launches = new Map<string, Launch>();
  readonly #seats = new Map<string, Seat>();
  #cluster!: TestCluster;

  /**
   * Resolves when the members n1, n2 and so on serve. With the long timeout, n1 restarts after the first election. It then
   * gets `restartOfFirst`, which saves a test another restart.
   */
  static async start(
    size: number,
    launch: Launch = {},
    restartOfFirst: Launch = {},
  ): Promise<ProcessCluster> {
    // A single member elects itself, whatever its timeout.
    const cluster = new ProcessCluster({ hasRealTimeout: size === 1, ...launch });
    await cluster.#start(size, restartOfFirst);
    return cluster;
  }

  private constructor(usual: Launch) {
    this.#usual = usual;
  }

  get members(): readonly MemberProcess[] {
    return this.#cluster.members;
  }

  get addresses(): readonly string[] {
    return this.#cluster.addresses;
  }

  leader(): Promise<MemberProcess> {
    return until(async () => (await this.#cluster.maybeLeader()) ?? false);
  }

  untilServing(member: MemberProcess): Promise<void> {
    return this.#cluster.untilServing(member);
  }

  async lead(name: string): Promise<void> {
    using next = new EtcdClient(this.#get(name).address);
    const targetID = (await next.call(calls.status, {})).header!.memberId;
    await until(async () => {
      const leader = await this.leader();
      if (leader.name === name) return true;
      using client = new EtcdClient(leader.address);
      await client.call(calls.moveLeader, { targetID });
      return false;
    });
  }

  /** Stops the member if it runs. Does not wait until it serves again. */
  async restart(member: MemberProcess, launch: Launch = {}): Promise<void> {
    await member.end("SIGTERM");
    this.#launches.set(member.name, launch);
    member.start();
  }

  async seatOf(name: string): Promise<Seat> {
    const seat = this.#seats.get(name) ?? (await freeSeat(name));
    this.#seats.set(name, seat);
    return seat;
  }

  /** Starts a member that was added to the cluster. */
  async join(name: string): Promise<void> {
    const { program, members } = this.#cluster;
    const seat = await this.seatOf(name);
    const seats = [...members.map((each) => each.seat), seat];
    const member = new MemberProcess({ program, seat, seats, directory: join(this.directory, name) });
    members.push(member);
    await this.restart(member, { isJoining: true });
  }

  ended(name: string): Promise<void> {
    return this.#get(name).ended();
  }

  kill(): Promise<void> {
    return this.#cluster.end();
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.kill();
    rmSync(this.directory, { recursive: true, force: true });
  }

  /** Only a timeout starts the first election. So n1 begins with a short one, and hands over when it restarts. */
  async #start(size: number, restartOfFirst: Launch): Promise<void> {
    this.#launches.set("n1", { hasRealTimeout: true });
    const program: ServerProgram = { name: "lattice", command: (options) => this.#command(options) };
    this.#cluster = await TestCluster.start({ program, size, directory: this.directory }).catch(
      (error: unknown) => {
        rmSync(this.directory, { recursive: true, force: true });
        throw error;
      },
    );
    for (const { name, seat } of this.members) this.#seats.set(name, seat);
    if (this.#usual.hasRealTimeout === true) return;
    await this.restart(this.#get("n1"), restartOfFirst);
    for (const member of this.members) await this.untilServing(member);
  }

  #command(options: Parameters<ServerProgram["command"]>[0]): ReturnType<ServerProgram["command"]> {
    const launch = { ...this.#usual, ...this.#launches.get(options.seat.name) };
    const { program = CURRENT, flags = [], isJoining = false, hasRealTimeout = false } = launch;
    return program.command({
      ...options,
      isJoining,
      flags: hasRealTimeout ? flags : [...flags, ...LONG_TIMEOUT],
    });
  }

  #get(name: string): MemberProcess {
    return this.members.find((member) => member.name === name)!;
  }
}
