/**
 * Updates a cluster of each release member by member while clients write.
 */
import { execFile } from "node:child_process";
import { createHash } from "node:crypto";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { promisify } from "node:util";
import { Etcd3 } from "etcd3";
import { describe, expect, it, onTestFinished } from "vitest";
import { LATTICE } from "../../apps/cli/demo/node-process.ts";
import { openLatticeClient } from "../../packages/consensus/cluster/src/client/index.ts";
import { kvstore } from "../../packages/kvstore/src/index.ts";
import {
  calls,
  EtcdClient,
  etcdserverpb,
  GrpcChannel,
  lattice,
  TestCluster,
  type MemberProcess,
  type ServerProgram,
} from "../../packages/testkit/src/clusters/index.ts";
import { playAuth, sendRandomKeyRequests } from "./every-request.ts";
import { isReleasedMissing, releasedCommand } from "../harness/daemons/index.ts";
import { SteadyWrites } from "./steady-writes.ts";

const FLAGS = [
  "--election-timeout",
  "500",
  "--heartbeat-interval",
  "50",
  "--store",
  "notes=core:kvstore",
  "--verbose",
];

class MixedCluster {
  readonly #cluster: TestCluster;
  readonly #programs: Map<string, string>;

  private constructor(cluster: TestCluster, programs: Map<string, string>) {
    this.#cluster = cluster;
    this.#programs = programs;
  }

  static async start(released = releasedCommand("0.1")): Promise<MixedCluster> {
    const directory = mkdtempSync(join(tmpdir(), "lattice-released-"));
    const programs = new Map<string, string>();
    const program: ServerProgram = {
      name: "lattice",
      command: (options) => lattice(programs.get(options.seat.name) ?? released).command(options),
    };
    const cluster = await TestCluster.start({ program, size: 3, directory, flags: FLAGS });
    onTestFinished(async () => {
      await cluster.end();
      rmSync(directory, { recursive: true, force: true });
    });
    return new MixedCluster(cluster, programs);
  }

  get members(): readonly MemberProcess[] {
    return this.#cluster.members;
  }

  get addresses(): readonly string[] {
    return this.#cluster.addresses;
  }

  /** Restarts a member with another command. */
  async change(
    member: MemberProcess,
    program: string,
    signal: "SIGTERM" | "SIGKILL" = "SIGTERM",
  ): Promise<void> {
    await member.end(signal);
    this.#programs.set(member.name, program);
    member.start();
  }

  serving(member: MemberProcess): Promise<void> {
    return this.#cluster.untilServing(member);
  }

  async lead(member: MemberProcess): Promise<void> {
    using next = new EtcdClient(member.address);
    const targetID = (await next.call(calls.status, {})).header!.memberId;
    for (
      let leader = await this.#cluster.leader();
      leader !== member;
      leader = await this.#cluster.leader()
    ) {
      using client = new EtcdClient(leader.address);
      await client.call(calls.moveLeader, { targetID }).catch(() => undefined);
    }
  }

  /** Runs today's `lattice cluster`. */
  async answer(...words: string[]): Promise<string> {
    const env = { ...process.env, LATTICE_ENDPOINTS: this.addresses.join(",") };
    const { stdout } = await promisify(execFile)(process.execPath, [LATTICE, "cluster", ...words], { env });
    return stdout.trimEnd();
  }

  /**
   * Hashes of each member's whole state, once all have applied the same entries. Nobody may write meanwhile.
   */
  async stateHashes(): Promise<readonly string[]> {
    for (;;) {
      const before = await this.#applied();
      const hashes = await Promise.all(this.addresses.map(stateHash));
      const indexes = new Set([...before, ...(await this.#applied())]);
      if (indexes.size === 1) return hashes;
    }
  }

  #applied(): Promise<bigint[]> {
    return Promise.all(
      this.addresses.map(async (address) => {
        using client = new EtcdClient(address);
        return (await client.call(calls.status, {})).raftAppliedIndex;
      }),
    );
  }
}

/** More than the log keeps for slow members. */
async function writeMuch({ address }: MemberProcess): Promise<void> {
  using client = new EtcdClient(address);
  const value = Buffer.alloc(1_000_000, "x");
  for (let at = 0; at < 20; at++) await client.call(calls.put, { key: Buffer.from(`much${at}`), value });
}

async function stateHash(address: string): Promise<string> {
  using channel = new GrpcChannel(address);
  const metadata = { "lattice-snapshot-format": "lattice" };
  const stream = channel.stream("/etcdserverpb.Maintenance/Snapshot", { metadata });
  stream.send(new Uint8Array());
  stream.end();
  const hash = createHash("sha256");
  for await (const part of stream.messages) hash.update(etcdserverpb.SnapshotResponse.fromBinary(part).blob);
  return hash.digest("hex");
}

/** Each write sets its own key, and sets or deletes a shared one. */
function noteWrites(key: string): readonly object[] {
  const [own, shared] = [Buffer.from(key), Buffer.from("shared")];
  const isEven = Number(key.slice(1)) % 2 === 0;
  return [{ key: own, value: own }, isEven ? { key: shared, delete: true } : { key: shared, value: own }];
}

/** Writes keys with an etcd client, and notes to a `core:kvstore`. */
async function openLoads(addresses: readonly string[]) {
  const etcd = new Etcd3({ hosts: addresses.map((address) => `http://${address}`) });
  const notes = await openLatticeClient({ endpoints: addresses, timeoutMs: 5_000 });
  onTestFinished(async () => {
    etcd.close();
    await notes.close();
  });
  const call = async (method: string, request: object): Promise<object> => {
    const { I, O } = kvstore.methods.get(method)!.info;
    const message = I.toBinary(I.create(request));
    return O.fromBinary((await notes.dynamic.call({ store: "notes", method, message })).message);
  };
  return {
    keys: new SteadyWrites("k", (key) => etcd.put(key).value(key).exec()),
    notes: new SteadyWrites("n", (key) => call("batch", { writes: noteWrites(key) })),
    lostKeys: async (written: readonly string[]) => {
      const found = await etcd.getAll().prefix("k").strings();
      return written.filter((key) => found[key] !== key);
    },
    lostNotes: async (written: readonly string[]) => {
      const lost: string[] = [];
      for (const key of written) {
        const { value } = (await call("get", { key: Buffer.from(key) })) as { value?: Uint8Array };
        if (value === undefined || Buffer.from(value).toString() !== key) lost.push(key);
      }
      return lost;
    },
  };
}

/** `run` restarts members with other commands while clients write. */
async function underLoad(cluster: MixedCluster) {
  const { keys, notes, lostKeys, lostNotes } = await openLoads(cluster.addresses);
  const loads = [keys, notes];
  const run = async (...changes: readonly (readonly [MemberProcess, string])[]): Promise<void> => {
    for (const load of loads) load.start();
    for (const [member, program] of changes) {
      await cluster.change(member, program);
      await cluster.serving(member);
      await Promise.all(loads.map((load) => load.more(20)));
    }
    await Promise.all(loads.map((load) => load.stop()));
  };
  const expectSame = async (): Promise<void> => {
    const hashes = await cluster.stateHashes();
    expect(new Set(hashes).size).toBe(1);
    expect(await lostKeys(keys.acknowledged)).toEqual([]);
    expect(await lostNotes(notes.acknowledged)).toEqual([]);
  };

  return { run, expectSame };
}

describe.skipIf(isReleasedMissing)("a cluster of release 0.1", () => {
  it("can be updated under load, and downgraded only until all members are updated", async () => {
    const released = releasedCommand("0.1");
    const cluster = await MixedCluster.start();
    const [first, second, third] = cluster.members as [MemberProcess, MemberProcess, MemberProcess];
    const { run, expectSame } = await underLoad(cluster);

    await run([first, LATTICE], [second, LATTICE]);
    expect(await cluster.answer("status")).toMatch(/\ncluster version 1; version 4 waits for n3$/);
    await expectSame();

    await run([first, released]);
    expect(await cluster.answer("status")).toMatch(
      /\ncluster version 1; version 4 waits for n(1, n3|3, n1)$/,
    );
    await expectSame();

    await run([third, LATTICE], [first, LATTICE]);
    while (!(await cluster.answer("status")).endsWith("\ncluster version 4"));

    // After a kill, the state on disk is older than the cluster version, which the member then learns from
    // the log or its peers.
    for (const [member, signal] of [
      [third, "SIGKILL"],
      [second, "SIGTERM"],
    ] as const) {
      const printed = member.output.length;
      await cluster.change(member, released, signal);
      await member.ended();
      expect(member.ending).toBe(1);
      expect(member.output.slice(printed)).toMatch(
        /This Lattice is too old for the cluster\. Update Lattice, then start the member again\.|too old for cluster version 4/,
      );
      await run([member, LATTICE]);
      await expectSame();
    }
  });

  it("handles every request like current members", async () => {
    const cluster = await MixedCluster.start();
    const [first] = cluster.members as [MemberProcess];
    await cluster.change(first, LATTICE);
    await cluster.serving(first);
    const [theirs, ours] = await playAuth(cluster.addresses);
    expect(ours).toBe(theirs);
    expect(new Set(await cluster.stateHashes()).size).toBe(1);
    for (const seed of [1, 2]) {
      expect(await sendRandomKeyRequests(cluster.addresses, seed)).toBeGreaterThan(100);
      expect(new Set(await cluster.stateHashes()).size).toBe(1);
    }
  });

  it("exchanges snapshots of the whole state with current members", async () => {
    const cluster = await MixedCluster.start();
    const [first, second, third] = cluster.members as [MemberProcess, MemberProcess, MemberProcess];
    await cluster.change(first, LATTICE);
    await cluster.serving(first);
    for (const [leader, behind] of [
      [first, third],
      [second, first],
    ] as const) {
      // The leader decides when it truncates its log, so this may take several rounds.
      do {
        await cluster.lead(leader);
        await behind.end("SIGKILL");
        await writeMuch(leader);
        behind.start();
        await cluster.serving(behind);
        expect(new Set(await cluster.stateHashes()).size).toBe(1);
      } while (!behind.output.includes("its state came from the leader"));
    }
  });
});

describe.skipIf(isReleasedMissing)("a cluster of release 0.2", () => {
  it("handles every request like current members, and can be updated and downgraded under load", async () => {
    const released = releasedCommand("0.2");
    const cluster = await MixedCluster.start(released);
    const [first, second, third] = cluster.members as [MemberProcess, MemberProcess, MemberProcess];
    const { run, expectSame } = await underLoad(cluster);
    await run([first, LATTICE]);
    await expectSame();
    expect(await cluster.answer("status")).toMatch(/ 0\.2 +version 2$/m);
    await run([second, LATTICE], [first, released]);
    await expectSame();
    const [theirs, ours] = await playAuth(cluster.addresses);
    expect(ours).toBe(theirs);
    expect(await sendRandomKeyRequests(cluster.addresses, 3)).toBeGreaterThan(100);
    expect(new Set(await cluster.stateHashes()).size).toBe(1);

    await run([first, LATTICE], [third, LATTICE]);
    while (!(await cluster.answer("status")).endsWith("\ncluster version 4"));
    await sendRandomKeyRequests(cluster.addresses, 4);
    expect(new Set(await cluster.stateHashes()).size).toBe(1);
  });

  it("replaces a current member that has lost its state, because it cannot repair it", async () => {
    const cluster = await MixedCluster.start(releasedCommand("0.2"));
    const [first] = cluster.members as [MemberProcess];
    await writeMuch(first);
    await first.end("SIGTERM");
    rmSync(join(first.dataDirectory, "state"), { recursive: true });
    await cluster.change(first, LATTICE);
    await cluster.serving(first);
    expect(first.output).toMatch(/run an older release.*\n.*continues as the new member/);
    expect(new Set(await cluster.stateHashes()).size).toBe(1);
  });
});
