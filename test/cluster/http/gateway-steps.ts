/** The requests that etcd and Lattice must answer alike, in this order. */

export interface Step {
  readonly path: string;
  /** Without it, the request is a GET. `$TOKEN`, `$MEMBER` and `$LEADER` stand for values of earlier answers. */
  readonly body?: object | string;
  readonly headers?: Readonly<Record<string, string>>;
  /** For a stream without an end: how many lines to read. */
  readonly lines?: number;
  /** Skipped for servers that lack this: `3.5`, or the `new gateway` of etcd 3.6, which Debian's 3.5 also has. */
  readonly needs?: "3.5" | "new gateway";
  /** The error comes from a JSON parser, whose texts differ between all versions. */
  readonly isMalformed?: boolean;
  /** Some versions of etcd send no header. */
  readonly mayLackHeader?: boolean;
}

const post = (route: string, body: object | string = {}, more: Partial<Step> = {}): Step => ({
  path: `/v3/${route}`,
  body,
  ...more,
});
const [a, b, c, z] = ["a", "b", "c", "z"].map((text) => btoa(text));
const all = { key: a, range_end: z };
const LEASE = "9223372036854775807";
const BARE = { mayLackHeader: true };
const ROOT = { headers: { authorization: "$TOKEN" } };

const pages: readonly Step[] = [
  { path: "/nothing" },
  { path: "/v3alpha/kv/range", body: {} },
  { path: "/health", body: {} },
  { path: "/version", body: {} },
  ...["/health", "/health?serializable=true", "/livez", "/livez?verbose", "/readyz", "/readyz?verbose"]
    .concat(
      "/readyz?verbose&exclude=data_corruption&exclude=other",
      "/readyz/linearizable_read",
      "/readyz/other",
    )
    .map((path): Step => ({ path, needs: "3.5" })),
  { path: "/v3/kv/range", needs: "new gateway" },
  post("nothing", {}, { needs: "new gateway" }),
];

const keys: readonly Step[] = [
  post("kv/put", { key: a, value: b, unknown: [1] }),
  post("kv/put", { key: a, value: c, prev_kv: true }),
  { path: "/v3beta/kv/put", body: { key: b } },
  post("kv/put", { key: c, value: btoa("\xff".repeat(100_000)) }),
  post("kv/range", all),
  post("kv/range", { ...all, limit: "1", sort_order: "DESCEND", sort_target: 0, keys_only: true }),
  post("kv/range", { ...all, count_only: true, revision: 2, limit: null }),
  post("kv/range", `{"key":"${a}"} and more`),
  post("kv/range", { key: a, rangeEnd: z, keysOnly: true }, { needs: "new gateway" }),
  post("kv/range", { key: "-_8" }, { needs: "new gateway" }),
  post("kv/range", { key: a, sort_order: "sideways" }, { needs: "new gateway" }),
  post("kv/range", ""),
  post("kv/range", "{"),
  post("kv/range", { key: a, revision: 99 }),
  post("kv/range", { key: a }, { headers: { "grpc-timeout": "soon" } }),
  ...[
    "x",
    "[]",
    '{"key":1}',
    '{"key":"!!"}',
    '{"limit":"x"}',
    '{"limit":1.5}',
    '{"count_only":"true"}',
    "{,}",
  ].map((body) => post("kv/range", body, { isMalformed: true })),
  post("kv/put", { key: a, value: "A".repeat(2_200_000) }),
  post("kv/put", { key: a, value: "A".repeat(3_000_000) }),
  post("kv/deleterange", { key: c }),
  post("kv/txn", {
    compare: [{ key: z, target: "CREATE", result: "EQUAL", create_revision: "0" }],
    success: [
      { request_put: { key: c } },
      { request_range: all },
      { request_delete_range: { key: b, prev_kv: true } },
    ],
  }),
  post("kv/txn", { compare: [{ key: a, target: 3, value: z }], failure: [{ request_range: { key: z } }] }),
  post("watch", { create_request: { key: a, range_end: c, start_revision: 2, prev_kv: true } }, { lines: 2 }),
  post(
    "watch",
    { create_request: { key: b, start_revision: 2, filters: ["NOPUT"], watch_id: 5 } },
    { lines: 2 },
  ),
  post("watch", `{"create_request":{"key":"${z}"}}\n{"cancel_request":{}}`, { lines: 2 }),
  post("kv/compaction", { revision: 3, physical: true }),
  post("kv/range", { key: a, revision: 2 }),
  post("watch", { create_request: { key: a, start_revision: 1 } }, { lines: 2 }),
];

const leases: readonly Step[] = [
  post("lease/grant", `{"TTL":600,"ID":${LEASE}}`),
  post("lease/grant", { TTL: "600", ID: LEASE }),
  post("kv/put", { key: b, lease: LEASE }),
  post("lease/keepalive", `{"ID":${LEASE}}`),
  post("lease/keepalive", '{"ID":4}{"ID":4}'),
  ...["lease", "kv/lease"].flatMap((prefix) => [
    post(`${prefix}/timetolive`, { ID: LEASE, keys: true }),
    post(`${prefix}/timetolive`, { ID: 4 }),
    post(`${prefix}/leases`),
    post(`${prefix}/revoke`, { ID: 4 }),
  ]),
  post("lock/lock", { name: a, lease: LEASE }),
  post("lock/unlock", { key: btoa("a/7fffffffffffffff") }),
  post("election/leader", { name: b }),
  post("election/campaign", { name: b, lease: LEASE, value: a }),
  post("election/proclaim", `{"leader":$LEADER,"value":"${c}"}`),
  post("election/leader", { name: b }),
  post("election/observe", { name: b }, { lines: 1 }),
  post("election/resign", '{"leader":$LEADER}'),
  post("lease/revoke", { ID: LEASE }),
];

const members: readonly Step[] = [
  post("cluster/member/list"),
  ...["remove", "promote"].map((verb) => post(`cluster/member/${verb}`, { ID: 4 })),
  post("cluster/member/update", { ID: 4, peerURLs: ["http://127.0.0.1:1"] }),
  post("cluster/member/add", { peerURLs: ["nonsense"] }),
  post("maintenance/status"),
  post("maintenance/hash"),
  post("maintenance/hashkv", {}, { needs: "new gateway" }),
  post("maintenance/snapshot", "x", { isMalformed: true }),
  post("maintenance/defragment", {}, BARE),
  post("maintenance/transfer-leadership", { targetID: 4 }),
  post("maintenance/alarm", { action: "ACTIVATE", memberID: "$MEMBER", alarm: "NOSPACE" }, BARE),
  post("kv/put", { key: a }),
  ...["/health", "/health?exclude=NOSPACE", "/readyz"].map((path): Step => ({ path, needs: "3.5" })),
  post("maintenance/alarm", { action: "DEACTIVATE", memberID: "$MEMBER", alarm: "NOSPACE" }, BARE),
  post("maintenance/alarm", {}, BARE),
];

const users: readonly Step[] = [
  post("auth/enable"),
  post("auth/user/add", { name: "root", password: "one" }),
  post("auth/user/add", { name: "é<>", options: { no_password: true } }),
  post("auth/user/changepw", { name: "root", password: "two" }),
  post("auth/user/grant", { user: "root", role: "root" }),
  post("auth/role/add", { name: "r" }),
  post("auth/role/grant", { name: "r", perm: { permType: "READWRITE", ...all } }),
  post("auth/role/grant", { name: "r", perm: { key: z } }),
  post("auth/user/grant", { user: "é<>", role: "r" }),
  post("auth/enable"),
  post("kv/range", { key: a }),
  post("kv/range", { key: a }, { headers: { authorization: "wrong" } }),
  post("auth/authenticate", { name: "root", password: "one" }),
  post("auth/authenticate", { name: "root", password: "two" }),
  post("kv/range", { key: a }, { headers: { "grpc-metadata-token": "$TOKEN" } }),
  post("auth/status", {}, { ...ROOT, needs: "3.5" }),
  post("auth/user/list", {}, ROOT),
  post("auth/user/get", { name: "é<>" }, ROOT),
  post("auth/role/list", {}, ROOT),
  post("auth/role/get", { role: "r" }, ROOT),
  post("auth/role/revoke", { role: "r", ...all }, ROOT),
  post("auth/user/revoke", { name: "é<>", role: "r" }, ROOT),
  post("auth/role/delete", { role: "r" }, ROOT),
  post("auth/user/delete", { name: "é<>" }, ROOT),
  post("auth/disable", {}, ROOT),
];

export const STEPS: readonly Step[] = [...pages, ...keys, ...leases, ...members, ...users];
