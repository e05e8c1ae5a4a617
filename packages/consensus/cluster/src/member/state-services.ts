/** Status, hashes, snapshots and defragmentation for etcd's Maintenance service. */
import { setImmediate as nextTurn } from "node:timers/promises";
import { etcdserverpb, EtcdError, EtcdErrors } from "@lattice/etcd-proto";
import type { CallContext } from "@lattice/grpc-front";
import { crc32 } from "@lattice/model";
import { NOBODY } from "@lattice/raft";
import { STATE_TABLES } from "../machine/etcd-machine.ts";
import { encodeState } from "../machine/state-stream.ts";
import { wantedFormat } from "../restore/snapshot-format.ts";
import { ETCD_CLUSTER_VERSION, ETCD_VERSION } from "../services/etcd-version.ts";
import type { Snapshot } from "../services/maintenance-service.ts";
import type { MemberParts } from "./member-parts.ts";

const ALARM_NAMES: Readonly<Record<number, string>> = etcdserverpb.AlarmType;

export function statusOf(parts: MemberParts): Omit<etcdserverpb.StatusResponse, "header"> {
  const { machine, node, members, release, space, quotaBytes } = parts;
  const { size } = space;
  size.measure();
  const { leader, term, commit, applied } = node.status();
  const { supported: supportedVersion, inForce: clusterVersion } = machine.versions;
  const errors = machine.alarms.map(
    ({ memberID, alarm }) => `memberID:${memberID} alarm:${ALARM_NAMES[alarm]} `,
  );
  if (leader === NOBODY) errors.unshift(EtcdErrors.noLeader[1]);
  return {
    version: ETCD_VERSION,
    dbSize: BigInt(size.fileBytes),
    dbSizeInUse: BigInt(size.usedBytes),
    leader: BigInt(leader),
    raftIndex: BigInt(commit),
    raftTerm: BigInt(term),
    raftAppliedIndex: BigInt(applied),
    errors,
    isLearner: members.isLearner,
    storageVersion: ETCD_CLUSTER_VERSION,
    dbSizeQuota: BigInt(quotaBytes),
    downgradeInfo: { enabled: false, targetVersion: "" },
    release: { name: release, supportedVersion, clusterVersion },
  };
}

export async function defragment({ machine, node, space }: MemberParts): Promise<void> {
  await node.hashed();
  await machine.defragment();
  space.size.measure();
}

export async function hashState({ machine, port }: MemberParts): Promise<number> {
  await port.caughtUp();
  await machine.checkpoint();
  await using view = machine.view();
  let hash = 0;
  for await (const piece of view.pieces()) {
    hash = crc32(piece, hash);
    await nextTurn();
  }
  return hash;
}

export async function hashKeys({ machine, port }: MemberParts, revision: bigint) {
  await port.caughtUp();
  const steps = machine.keys.hashInSteps(Number(revision));
  for (;;) {
    const { done, value } = steps.next();
    if (done !== true) await nextTurn();
    else if (value instanceof EtcdError) throw value;
    else return { hash: value.hash, compactRevision: value.compactRevision, hashRevision: value.revision };
  }
}

export async function openSnapshot(
  { machine, port, space, log }: MemberParts,
  call: CallContext,
): Promise<Snapshot> {
  await port.caughtUp();
  await machine.checkpoint();
  if (wantedFormat(call.metadata) === "etcd") {
    const { openEtcdSnapshot } = await import("../restore/etcd-snapshot.ts");
    return await openEtcdSnapshot(machine.storage.view(), { log, signal: call.signal });
  }
  const view = machine.storage.view();
  return {
    sizeBytes: space.size.usedBytes,
    pieces: () => encodeState(STATE_TABLES, (name) => view.table(name), { reusesPiece: true }),
    [Symbol.asyncDispose]: async () => view.close(),
  };
}
