/** The gRPC methods that a member offers to clients. */
import { randomBytes } from "node:crypto";
import { etcdserverpb, v3electionpb, v3lockpb } from "@lattice/etcd-proto";
import type { Method } from "@lattice/grpc-front";
import { readU64be } from "@lattice/model";
import { health } from "@lattice/proto";
import { authService } from "../auth/auth-service.ts";
import { Passwords } from "../auth/passwords.ts";
import { importService } from "../import/target/import-service.ts";
import { electionService } from "../lock-election/election-service.ts";
import { lockService } from "../lock-election/lock-service.ts";
import { clusterService } from "../services/cluster-service.ts";
import { healthService } from "../services/health-service.ts";
import type { RequestSession } from "../machine/request.ts";
import { kvService } from "../services/kv-service.ts";
import { leaseService } from "../services/lease-service.ts";
import { maintenanceService } from "../services/maintenance-service.ts";
import { reflectionService } from "../services/reflection-service.ts";
import { watchService } from "../services/watch-service.ts";
import { storeServiceInfos, storeServices, type MemberFacts } from "../store/store-services.ts";
import { AuthorizedReader } from "./authorized-reader.ts";
import type { MemberParts } from "./member-parts.ts";
import type { ClusterMemberOptions } from "./options.ts";
import { defragment, hashKeys, hashState, openSnapshot, statusOf } from "./state-services.ts";

const SERVICES = [
  etcdserverpb.KV,
  etcdserverpb.Watch,
  etcdserverpb.Lease,
  etcdserverpb.Cluster,
  etcdserverpb.Maintenance,
  etcdserverpb.Auth,
  v3lockpb.Lock,
  v3electionpb.Election,
  health.Health,
];

export function memberMethods(
  parts: MemberParts,
  { passwordCost, requestBytesMax, txnOpsMax, watchProgressMs, wording }: Partial<ClusterMemberOptions> = {},
): ReadonlyMap<string, Method> {
  const methods = new Map<string, Method>();
  const add = (service: Iterable<readonly [string, Method]>): void => {
    for (const [path, method] of service) methods.set(path, method);
  };
  const { port: member, gate, machine, stores, members, changer, leaderWatch: leader, hub } = parts;
  const { headerWriter: header, leadership, space, sweeper } = parts;
  const term = (): number => leadership.term;
  const checkRoom = (bytes: number): void => space.check(bytes);
  const reader = new AuthorizedReader(machine, gate);
  const swept = (): Promise<void> => sweeper.finished().then(() => space.swept());
  const wasDone = (session: RequestSession): boolean => machine.sessions.has(session);
  add(
    kvService({
      ...{ member, gate, reader, header, term, checkRoom, wasDone, swept, requestBytesMax, txnOpsMax },
      counts: parts.counts,
    }),
  );
  add(
    watchService({
      member,
      hub,
      progressMs: watchProgressMs,
      header,
      term,
      leader,
      // A watch that starts now must not see writes that this member has answered.
      permit: async (call, range) => {
        await member.caughtUp();
        return await reader.watchPermit(call, range);
      },
      onPermissionsChanged: (listener) => machine.auth.onChange(listener),
    }),
  );
  add(
    leaseService({
      member,
      gate,
      leader,
      clock: parts.leases.clock,
      reader,
      permit: (call) => reader.renewalPermit(call),
      ttlMin: BigInt(Math.ceil((1.5 * parts.electionTimeoutMs) / 1000)),
      freshId: () => readU64be(randomBytes(8)) >> 1n || 1n,
      checkRoom,
      wasDone,
    }),
  );
  add(clusterService({ member, gate, changes: changer, members: () => members.toEtcd() }));
  add(
    maintenanceService({
      member,
      gate,
      status: () => statusOf(parts),
      defragment: () => defragment(parts),
      hash: () => hashState(parts),
      hashKeys: (revision) => hashKeys(parts, revision),
      openSnapshot: (call) => openSnapshot(parts, call),
      moveLeader: (to) => leadership.transfer(to),
    }),
  );
  add(
    authService({
      auth: machine.auth,
      gate,
      member,
      jwt: parts.jwt,
      passwords: new Passwords({ cost: passwordCost, onFull: () => parts.limitReports.met("logins") }),
    }),
  );
  add(importService(parts));
  add(lockService(methods));
  add(electionService(methods));
  add(healthService(parts.health, new Set(SERVICES.map(({ typeName }) => typeName))));
  const ofStores = stores.types.length === 0 ? [] : storeServiceInfos(stores);
  if (ofStores.length > 0) add(storeServices(stores, factsOf(parts), wording));
  add(reflectionService([...SERVICES, ...ofStores]));
  return methods;
}

function factsOf({ id: self, name, dataDirectory, machine }: MemberParts): MemberFacts {
  const own = () => machine.members.find(({ id }) => id === self);
  return {
    name,
    dataDirectory,
    startedMs: Date.now(),
    addresses: () => own()?.clientUrls ?? [],
    peerCount: () => Math.max(0, machine.members.length - 1),
  };
}
