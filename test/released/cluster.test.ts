/**
 * Updates a cluster of each release member by member while clients write.
 */
import { createHash } from "node:crypto";
import { rmSync } from "node:fs";
import { join } from "node:path";
import { Etcd3 } from "etcd3";
import { describe, expect, it, onTestFinished } from "vitest";
import { ProcessCluster } from "../harness/clusters/process-cluster.ts";
import { CURRENT, runCluster } from "../harness/clusters/programs.ts";
import { until } from "../harness/until.ts";
import { openLatticeClient } from "../../packages/consensus/cluster/src/client/index.ts";
import { kvstore } from "../../packages/kvstore/src/index.ts";
import {
  calls,
  EtcdClient,
  etcdserverpb,
  GrpcChannel,
  lattice,
  type MemberProcess,
  type ServerProgram,
} from "../../packages/proof/testkit/src/clusters/index.ts";
import { effort, isSoak } from "../harness/effort.ts";
import { playAuth, sendRandomKeyRequests } from "./load/every-request.ts";
import {
  releasedCommand,
  RELEASES,
  releasesFrom,
  sampleOf,
  type Release,
} from "../harness/releases/index.ts";
import { SteadyWrites } from "./load/steady-writes.ts";

const FLAGS = ["--store", "notes=core:kvstore", "--verbose"];

/** The status after the first member's update, for the releases with an older cluster version. */
const MIXED_STATUS: Partial<Record<Release, RegExp>> = {
  "0.1": /\ncluster version 1; version 4 waits for n(2, n3|3, n2)$/,
  "0.2": / 0\.2 +version 2$/m,
};

async function startCluster(release: Release) {
  const released = lattice(releasedCommand(release));
  const flags = release === "0.1" ? FLAGS : [...FLAGS, "--bcrypt-cost", "4"];
  const cluster = await ProcessCluster.start(3, { program: released, flags });
  onTestFinished(() => cluster[Symbol.asyncDispose]());
  const [first, second, third] = cluster.members as [MemberProcess, MemberProcess, MemberProcess];
  return { cluster, released, first, second, third };
}

async function update(cluster: ProcessCluster, member: MemberProcess, program = CURRENT): Promise<void> {
  await cluster.restart(member, { program });
  await cluster.untilServing(member);
}

function untilStatus({ addresses }: ProcessCluster, pattern: RegExp): Promise<void> {
  return until(async () =>
    expect(await runCluster("status", "--endpoints", addresses.join(","))).toMatch(pattern),
  );
}

/** Compares the whole state of the members, once all have applied the same entries. Nobody may write meanwhile. */
async function expectSameState({ addresses }: ProcessCluster): Promise<void> {
  const applied = () => Promise.all(addresses.map(appliedIndex));
  const hashes = await until(async () => {
    const before = await applied();
    const taken = await Promise.all(addresses.map(stateHash));
    return new Set([...before, ...(await applied())]).size === 1 && taken;
  });
  expect(new Set(hashes).size).toBe(1);
}

async function appliedIndex(address: string): Promise<bigint> {
  using client = new EtcdClient(address);
  return (await client.call(calls.status, {})).raftAppliedIndex;
}

/** More than the log keeps for slow members. Little of it reaches the state, which the tests hash many times. */
async function writeMuch({ address }: MemberProcess): Promise<void> {
  using client = new EtcdClient(address);
  const value = Buffer.alloc(1_000_000, "x");
  const requestPut = etcdserverpb.PutRequest.create({ key: Buffer.from("much"), value });
  await client.call(calls.put, requestPut);
  // Without a comparison, a transaction never takes this branch.
  const failure = [{ request: { oneofKind: "requestPut" as const, requestPut } }];
  for (let at = 0; at < 15; at++) await client.call(calls.txn, { failure });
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
  const notes = await openLatticeClient({ endpoints: addresses, timeoutMs: 60_000 });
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
async function underLoad(cluster: ProcessCluster) {
  const { keys, notes, lostKeys, lostNotes } = await openLoads(cluster.addresses);
  const loads = [keys, notes];
  const run = async (...changes: readonly (readonly [MemberProcess, ServerProgram])[]): Promise<void> => {
    for (const load of loads) load.start();
    for (const [member, program] of changes) {
      await update(cluster, member, program);
      await Promise.all(loads.map((load) => load.more(20)));
    }
    await Promise.all(loads.map((load) => load.stop()));
  };
  const expectSame = async (): Promise<void> => {
    await expectSameState(cluster);
    expect(await lostKeys(keys.acknowledged)).toEqual([]);
    expect(await lostNotes(notes.acknowledged)).toEqual([]);
  };

  return { run, expectSame };
}

/** The first member is updated. It sends its state to an old member, and gets that of another one. */
async function expectStatesExchanged(release: Release): ReturnType<typeof startCluster> {
  const started = await startCluster(release);
  const { cluster, first, second, third } = started;
  await update(cluster, first);
  await sendState(cluster, first, third);
  await sendState(cluster, second, first);
  return started;
}

/** The leader sends its whole state to a member that was away for long. */
async function sendState(
  cluster: ProcessCluster,
  leader: MemberProcess,
  behind: MemberProcess,
): Promise<void> {
  await cluster.lead(leader.name);
  // The leader decides when it truncates its log, so this may take several rounds.
  do {
    await behind.end("SIGKILL");
    await writeMuch(leader);
    behind.start();
    await cluster.untilServing(behind);
    await expectSameState(cluster);
  } while (!behind.output.includes("its state came from the leader"));
}

/** Today's member starts without its state, and with a log that cannot rebuild it. */
async function loseState(cluster: ProcessCluster, member: MemberProcess): Promise<void> {
  await member.end("SIGTERM");
  rmSync(join(member.dataDirectory, "state"), { recursive: true });
  await update(cluster, member);
  await expectSameState(cluster);
}

describe("a cluster", () => {
  it.each(sampleOf(RELEASES, ["0.1", "0.2"]))(
    "of release %s handles every request like a current member, and can be updated under load",
    async (release) => {
      const { cluster, first, second, third } = await startCluster(release);
      await update(cluster, first);
      await untilStatus(cluster, MIXED_STATUS[release] ?? /\ncluster version 4$/);
      const [theirs, ours] = await playAuth(cluster.addresses);
      expect(ours).toBe(theirs);
      await expectSameState(cluster);
      for (const seed of effort([1], [1, 2, 3])) {
        expect(await sendRandomKeyRequests(cluster.addresses, seed)).toBeGreaterThan(100);
        await expectSameState(cluster);
      }

      const { run, expectSame } = await underLoad(cluster);
      await run([second, CURRENT], [third, CURRENT]);
      await untilStatus(cluster, /\ncluster version 4$/);
      await expectSame();
      // The requests above have run at this cluster version already, unless the update has raised it.
      if (!isSoak && MIXED_STATUS[release] === undefined) return;
      await sendRandomKeyRequests(cluster.addresses, 4);
      await expectSameState(cluster);
    },
  );

  if (isSoak) describeRepairsAndDowngrades();
});

function describeRepairsAndDowngrades(): void {
  it.each(releasesFrom("0.3"))(
    "of release %s exchanges its state with a current member, repairs it, and lets it be downgraded",
    async (release) => {
      const { cluster, released, first } = await expectStatesExchanged(release);
      await loseState(cluster, first);
      expect(first.output).toContain("is repaired with the state of member");
      await update(cluster, first, released);
      await expectSameState(cluster);
    },
  );

  it("of release 0.1 exchanges its state with a current member", async () => {
    await expectStatesExchanged("0.1");
  });

  it("of release 0.1 can be downgraded under load, but only until all members are updated", async () => {
    const { cluster, released, first, second, third } = await startCluster("0.1");
    const { run, expectSame } = await underLoad(cluster);

    await run([first, CURRENT], [second, CURRENT]);
    await untilStatus(cluster, /\ncluster version 1; version 4 waits for n3$/);
    await expectSame();

    await run([first, released]);
    await untilStatus(cluster, /\ncluster version 1; version 4 waits for n(1, n3|3, n1)$/);
    await expectSame();

    await run([third, CURRENT], [first, CURRENT]);
    await untilStatus(cluster, /\ncluster version 4$/);

    // After a kill, the state on disk is older than the cluster version, which the member then learns from
    // the log or its peers.
    for (const [member, signal] of [
      [third, "SIGKILL"],
      [second, "SIGTERM"],
    ] as const) {
      const printed = member.output.length;
      await member.end(signal);
      // A member that is sent away ends after an election timeout.
      await cluster.restart(member, { program: released, hasRealTimeout: true });
      await member.ended();
      expect(member.ending).toBe(1);
      expect(member.output.slice(printed)).toMatch(
        /This Lattice is too old for the cluster\. Update Lattice, then start the member again\.|too old for cluster version 4/,
      );
      await run([member, CURRENT]);
      await expectSame();
    }
  });

  it("of release 0.2 can be downgraded under load", async () => {
    const { cluster, released, first, second } = await startCluster("0.2");
    const { run, expectSame } = await underLoad(cluster);
    await run([first, CURRENT]);
    await expectSame();
    await run([second, CURRENT], [first, released]);
    await expectSame();
  });

  it("of release 0.2 replaces a current member that has lost its state, because it cannot repair it", async () => {
    const { cluster, first } = await startCluster("0.2");
    await writeMuch(first);
    await loseState(cluster, first);
    expect(first.output).toMatch(/run an older release.*\n.*continues as the new member/);
  });
}
