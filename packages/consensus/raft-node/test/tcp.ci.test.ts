/** Tests members with real parts: TCP, logs and snapshots on disk. */
import { readdirSync } from "node:fs";
import { join } from "node:path";
import { memberId, NO_INDEX, type MemberId } from "@lattice/raft";
import { openRaftLog } from "@lattice/raft-log";
import { listenTcpPeers, type PeerAddress } from "@lattice/raft-net";
import { expect, it } from "vitest";
import { damageLog } from "../../../../test/harness/clusters/damage-log.ts";
import { freePort } from "../../../../test/harness/free-port.ts";
import { RaftCluster, type RaftMember } from "../../../../test/harness/clusters/raft-cluster.ts";
import { SteppedClock, WITH_SOCKETS } from "../../../../test/harness/clusters/stepped-clock.ts";
import { until } from "../../../../test/harness/until.ts";
import { snapshotDirectory } from "../src/index.ts";
import { temporaryDirectory } from "./temporary-directory.ts";

const IDS = [1, 2, 3].map(memberId);

/** Each member has a directory, and a port that stays its own. */
class Servers extends RaftCluster {
  readonly #directory = temporaryDirectory();
  readonly #addresses = new Map<MemberId, readonly PeerAddress[]>();

  constructor() {
    const raft = { chunkBytesMax: 1000 };
    super(IDS.length, { clock: new SteppedClock(WITH_SOCKETS), raft, snapshotCount: 50, tailCount: 10 });
  }

  directoryOf(id: MemberId): string {
    return join(this.#directory, String(id));
  }

  override async start(id: MemberId): Promise<RaftMember> {
    const listen = this.#addresses.get(id) ?? [{ host: "127.0.0.1", port: await freePort(), tls: false }];
    this.#addresses.set(id, listen);
    const member = await super.start(
      id,
      {},
      {
        openLog: () => openRaftLog({ directory: join(this.directoryOf(id), "log"), segmentBytes: 64 << 10 }),
        snapshots: snapshotDirectory(join(this.directoryOf(id), "snapshot")),
        connect: (events) => listenTcpPeers({ cluster: 1, id, listen, events }),
      },
    );
    for (const { node } of this.members.values()) node.network.setPeers(this.#addresses, NO_INDEX);
    return member;
  }

  async startAll(): Promise<void> {
    for (const id of IDS) await this.start(id);
  }

  async stop(id: MemberId): Promise<void> {
    const { node } = this.member(id);
    this.members.delete(id);
    await node.stop();
  }
}

it("three members over TCP survive the loss of their leader and a restart from disk", async () => {
  await using servers = new Servers();
  await servers.startAll();
  const first = await servers.leader();
  await Promise.all(
    [...servers.members.values()].map(({ node }) => node.propose(Buffer.from(`m${node.id}=1`))),
  );
  await servers.stop(first.node.id);
  const second = await servers.leader();
  expect(second.node.id).not.toBe(first.node.id);
  await second.node.propose(Buffer.from("a=2"));
  const back = await servers.start(first.node.id);
  await until(() => back.machine.get("a") === "2");
  await back.node.propose(Buffer.from("a=3"));
  for (const id of IDS) await servers.stop(id);
  await servers.startAll();
  const { node, machine } = await servers.leader();
  await node.readBarrier();
  expect([machine.get("a"), machine.get("m1"), machine.get("m3")]).toEqual(["3", "1", "1"]);
});

it("a member that was offline for long gets the state in pieces while writes continue", async () => {
  await using servers = new Servers();
  await servers.startAll();
  const leader = await servers.leader();
  const away = IDS.find((id) => id !== leader.node.id)!;
  await servers.stop(away);
  for (let at = 0; at < 200; at++) await leader.node.propose(Buffer.from(`name${at}=${"x".repeat(100)}`));
  const { node, machine } = await servers.start(away);
  let at = 200;
  while (machine.get("name199") === undefined) await leader.node.propose(Buffer.from(`name${at++}=y`));
  await node.readBarrier();
  expect(machine.count).toBe(leader.machine.count);
  await until(() => snapshotFiles(servers).length === 0);
});

it("a damaged log is rejected with the position of the damage", async () => {
  await using servers = new Servers();
  await servers.startAll();
  const leader = await servers.leader();
  for (let at = 0; at < 20; at++) await leader.node.propose(Buffer.from(`a=${at}`));
  const hurt = IDS.find((id) => id !== leader.node.id)!;
  await servers.stop(hurt);
  const path = damageLog(servers.directoryOf(hurt));
  await expect(servers.start(hurt)).rejects.toMatchObject({ code: "corrupt", details: { file: path } });
  await leader.node.propose(Buffer.from("a=done"));
});

function snapshotFiles(servers: Servers): string[] {
  return IDS.flatMap((id) => {
    try {
      return readdirSync(join(servers.directoryOf(id), "snapshot"));
    } catch {
      return [];
    }
  });
}
