import { EtcdError } from "@lattice/etcd-proto";
import type { RaftNode } from "@lattice/raft-node";
import type { AuthGate } from "../../auth/auth-gate.ts";
import type { EtcdMachine } from "../../machine/etcd-machine.ts";
import type { Outcome } from "../../machine/outcome.ts";
import { RequestKind } from "../../machine/request.ts";
import {
  commonSchema,
  RAISING_VERSION,
  requireCreatable,
  requireSchema,
  type OtherMembers,
} from "../../store/known-types.ts";
import { commandAtLeader, serveCommands } from "../../store/leader-commands.ts";
import { StoreHost } from "../../store/store-host.ts";
import { encodeStoreRequest, type StoreOutcome } from "../../store/store-request.ts";
import { FIRST_LAYOUT } from "../../store/store-rows.ts";
import type { LeaderCalls } from "../leader-calls.ts";
import type { Leadership } from "../leadership.ts";
import type { MemberList } from "../membership/member-list.ts";
import type { RaftMemberPort } from "../raft-member-port.ts";
import type { SpaceMonitor } from "../../quota/space-monitor.ts";

export interface OpenStoreHostOptions {
  readonly clusterId: number;
  readonly machine: EtcdMachine;
  /** Store types by store name. */
  readonly wanted: Readonly<Record<string, string>>;
  readonly node: Pick<RaftNode<Outcome>, "versions">;
  readonly port: RaftMemberPort;
  readonly leadership: Leadership;
  readonly leaderCalls: LeaderCalls;
  readonly members: MemberList;
  readonly space: SpaceMonitor;
  readonly gate: AuthGate;
  /** A write was refused because too many of its store are pending. */
  readonly onFull: () => void;
}

/** Opens the typed stores of this member, and answers the commands that other members send to it as the leader. */
export function openStoreHost(options: OpenStoreHostOptions): StoreHost {
  const { clusterId, machine, node, port, leadership, leaderCalls, members, space, gate } = options;
  const otherMembers = (): OtherMembers => ({ others: members.others, versions: node.versions });
  const host = new StoreHost({
    clusterId,
    types: machine.storeTypes,
    wanted: options.wanted,
    tables: (name) => machine.storage.table(name),
    propose: async (request) => {
      const body = encodeStoreRequest(request);
      space.check(body.length);
      return (await port.proposeOwn(RequestKind.STORE, body)).response as StoreOutcome;
    },
    readBarrier: () => port.readBarrier(),
    atLeader: (store, method, message) => commandAtLeader(leaderCalls, { store, method, message }),
    isLeader: () => leadership.isOwn,
    requireSchema: (type, schema) => requireSchema({ type, schema }, otherMembers()),
    commonSchema: (type) => commonSchema(type, otherMembers()),
    requireCreatable: (type) => {
      // A leader of the previous release raises the version only when all members have connected. The caller retries.
      if (machine.versions.inForce < RAISING_VERSION && (type.layout ?? FIRST_LAYOUT) !== FIRST_LAYOUT)
        throw EtcdError.of("notCapable");
      requireCreatable(type, otherMembers());
    },
    onFull: options.onFull,
    gate,
    checker: { auth: machine.auth, leaseKeys: (id, from) => machine.keys.leaseKeys(id, from) },
  });
  serveCommands(leaderCalls, host);
  return host;
}
