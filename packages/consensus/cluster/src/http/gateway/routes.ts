/** The paths of etcd's JSON gateway below `/v3/`, and their methods. */
import { etcdserverpb, v3electionpb, v3lockpb } from "@lattice/etcd-proto";
import type { MethodInfo, ServiceInfo } from "@protobuf-ts/runtime-rpc";

const { KV, Watch, Lease, Cluster, Maintenance, Auth } = etcdserverpb;

const SERVICES: readonly (readonly [ServiceInfo, Readonly<Record<string, string>>])[] = [
  [
    KV,
    {
      "kv/range": "Range",
      "kv/put": "Put",
      "kv/deleterange": "DeleteRange",
      "kv/txn": "Txn",
      "kv/compaction": "Compact",
    },
  ],
  [Watch, { watch: "Watch" }],
  [
    Lease,
    {
      "lease/grant": "LeaseGrant",
      "lease/revoke": "LeaseRevoke",
      "lease/keepalive": "LeaseKeepAlive",
      "lease/timetolive": "LeaseTimeToLive",
      "lease/leases": "LeaseLeases",
      "kv/lease/revoke": "LeaseRevoke",
      "kv/lease/timetolive": "LeaseTimeToLive",
      "kv/lease/leases": "LeaseLeases",
    },
  ],
  [
    Cluster,
    {
      "cluster/member/add": "MemberAdd",
      "cluster/member/remove": "MemberRemove",
      "cluster/member/update": "MemberUpdate",
      "cluster/member/list": "MemberList",
      "cluster/member/promote": "MemberPromote",
    },
  ],
  [
    Maintenance,
    {
      "maintenance/alarm": "Alarm",
      "maintenance/status": "Status",
      "maintenance/defragment": "Defragment",
      "maintenance/hash": "Hash",
      "maintenance/hashkv": "HashKV",
      "maintenance/snapshot": "Snapshot",
      "maintenance/transfer-leadership": "MoveLeader",
      "maintenance/downgrade": "Downgrade",
    },
  ],
  [
    Auth,
    {
      "auth/enable": "AuthEnable",
      "auth/disable": "AuthDisable",
      "auth/status": "AuthStatus",
      "auth/authenticate": "Authenticate",
      "auth/user/add": "UserAdd",
      "auth/user/get": "UserGet",
      "auth/user/list": "UserList",
      "auth/user/delete": "UserDelete",
      "auth/user/changepw": "UserChangePassword",
      "auth/user/grant": "UserGrantRole",
      "auth/user/revoke": "UserRevokeRole",
      "auth/role/add": "RoleAdd",
      "auth/role/get": "RoleGet",
      "auth/role/list": "RoleList",
      "auth/role/delete": "RoleDelete",
      "auth/role/grant": "RoleGrantPermission",
      "auth/role/revoke": "RoleRevokePermission",
    },
  ],
  [v3lockpb.Lock, { "lock/lock": "Lock", "lock/unlock": "Unlock" }],
  [
    v3electionpb.Election,
    {
      "election/campaign": "Campaign",
      "election/proclaim": "Proclaim",
      "election/leader": "Leader",
      "election/observe": "Observe",
      "election/resign": "Resign",
    },
  ],
];

/** gRPC paths, such as "/etcdserverpb.KV/Put", by route. */
export const ROUTES: ReadonlyMap<string, string> = new Map(
  SERVICES.flatMap(([{ typeName }, routes]) =>
    Object.entries(routes).map(([route, name]) => [route, `/${typeName}/${name}`] as const),
  ),
);

/** Returns undefined unless the gRPC path belongs to one of etcd's services. */
export function methodInfoOf(path: string): MethodInfo | undefined {
  const [, typeName, name] = path.split("/");
  const service = SERVICES.find(([each]) => each.typeName === typeName)?.[0];
  return service?.methods.find((method) => method.name === name);
}
