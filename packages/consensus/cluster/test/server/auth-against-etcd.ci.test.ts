/** Sends random calls to etcd and to a member, and compares the answers. */
import fc from "fast-check";
import { describe, expect, test } from "vitest";
import { startOneMember } from "../../../../../test/harness/clusters/local-cluster.ts";
import { statusOfCall } from "../../../../../test/harness/clusters/requests.ts";
import { effort, SEED } from "../../../../../test/harness/effort.ts";
import { hasEtcd, startEtcd } from "../etcd/etcd-process.ts";
import { playTranscript, type TranscriptSubject } from "../etcd/transcript.ts";

/**
 * With distinct first keys: if two ranges start with the same key, etcd sometimes stores one of them twice.
 */
const RANGES = [
  { key: "a" },
  { key: "b", rangeEnd: "d" },
  { key: "c", rangeEnd: "\0" },
  { key: "e", rangeEnd: "f" },
  { key: "\0", rangeEnd: "b" },
  { key: "d", rangeEnd: "e" },
] as const;

const someUser = fc.constantFrom("root", "ann", "bob", "");
const someRole = fc.constantFrom("root", "reader", "writer", "");
const somePassword = fc.constantFrom("p", "q", "");
const someKey = fc.constantFrom("a", "b", "bb", "c", "d", "e", "z");
const someRange = fc.oneof(
  fc.constantFrom(...RANGES),
  fc.record({ key: someKey }),
  fc
    .record({ key: someKey, rangeEnd: fc.constantFrom("b", "c", "f", "zz", "\0") })
    .filter(({ key, rangeEnd }) => rangeEnd === "\0" || key < rangeEnd),
);
const somePermission = fc
  .tuple(fc.constantFrom("READ", "WRITE", "READWRITE"), fc.constantFrom(...RANGES))
  .map(([permType, range]) => ({ permType, ...range }));
const somePut = fc.record({ key: someKey, value: fc.constantFrom("v", "w") });
const someLease = fc.constantFrom("101", "102", "103");

const someOp = fc.oneof(
  someRange.map((requestRange) => ({ requestRange })),
  somePut.map((requestPut) => ({ requestPut })),
  // Deletions without an upper bound are left out, because etcd does not check them against puts.
  someRange
    .filter((range) => !("rangeEnd" in range && range.rangeEnd === "\0"))
    .map((requestDeleteRange) => ({ requestDeleteRange })),
);
const someTxn = fc.record({
  compare: fc.array(
    fc.record({
      key: someKey,
      result: fc.constant("EQUAL"),
      target: fc.constant("VERSION"),
      version: fc.constant("1"),
    }),
    { maxLength: 2 },
  ),
  success: fc.array(someOp, { maxLength: 2 }),
  failure: fc.array(someOp, { maxLength: 2 }),
});

const call = (weight: number, name: string, request: fc.Arbitrary<object>) => ({
  weight,
  arbitrary: request.map((value) => `${name} ${JSON.stringify(value)}`),
});

const someCall = fc.oneof(
  // Calls that hash a password are slow, so they are rare.
  call(3, "UserAdd", fc.record({ name: someUser, password: somePassword })),
  // etcd 3.4 accepts an empty password after a change to it; later versions do not.
  call(2, "UserChangePassword", fc.record({ name: someUser, password: fc.constantFrom("p", "q") })),
  call(8, "Authenticate", fc.record({ name: someUser, password: somePassword })),
  call(4, "UserDelete", fc.record({ name: someUser })),
  call(12, "UserGrantRole", fc.record({ user: someUser, role: someRole })),
  call(6, "UserRevokeRole", fc.record({ name: someUser, role: someRole })),
  call(4, "UserGet", fc.record({ name: someUser })),
  call(2, "UserList", fc.constant({})),
  call(6, "RoleAdd", fc.record({ name: someRole })),
  call(3, "RoleDelete", fc.record({ role: someRole })),
  call(12, "RoleGrantPermission", fc.record({ name: someRole, perm: somePermission })),
  call(
    6,
    "RoleRevokePermission",
    fc.constantFrom(...RANGES).chain((range) => someRole.map((role) => ({ role, ...range }))),
  ),
  call(4, "RoleGet", fc.record({ role: someRole })),
  call(2, "RoleList", fc.constant({})),
  call(6, "AuthEnable", fc.constant({})),
  call(1, "AuthDisable", fc.constant({})),
  call(20, "Range", someRange),
  call(20, "Put", somePut),
  call(
    6,
    "Put",
    fc.tuple(somePut, someLease).map(([put, lease]) => ({ ...put, lease, prevKv: true })),
  ),
  call(
    10,
    "DeleteRange",
    fc.tuple(someRange, fc.boolean()).map(([range, prevKv]) => ({ ...range, prevKv })),
  ),
  call(16, "Txn", someTxn),
  call(3, "LeaseRevoke", fc.record({ ID: someLease })),
);
const someCommand = fc.tuple(fc.constantFrom("root", "root", "ann", "ann", "bob", "-"), someCall);

/**
 * Avoids two differences. With an unknown token, etcd 3.4 refuses logins. Without a token, it permits
 * revoking a lease that has no keys. Later versions and our members differ.
 */
const asker = (who: string, what: string): string => {
  if (what.startsWith("Authenticate")) return "-";
  return who === "-" && what.startsWith("LeaseRevoke") ? "root" : who;
};

/** Enables authentication and grants some permissions, so that most calls are interesting. */
const BEGINNING = [
  '- UserAdd {"name":"root","password":"p"}',
  '- UserAdd {"name":"ann","password":"p"}',
  '- UserGrantRole {"user":"root","role":"root"}',
  '- RoleAdd {"name":"reader"}',
  '- RoleGrantPermission {"name":"reader","perm":{"permType":"READWRITE","key":"b","rangeEnd":"d"}}',
  '- UserGrantRole {"user":"ann","role":"reader"}',
  ...["101", "102", "103"].map((id) => `- LeaseGrant {"ID":"${id}","TTL":"6000"}`),
  "- AuthEnable",
  '- Authenticate {"name":"root","password":"p"}',
  '- Authenticate {"name":"ann","password":"p"}',
];

describe.runIf(hasEtcd)("etcd and a member give the same answers", () => {
  test.each(effort([SEED], [SEED, SEED + 1, SEED + 2]))("to random calls (seed %i)", async (seed) => {
    const [commands] = fc.sample(fc.array(someCommand, { minLength: 150, maxLength: 150, size: "max" }), {
      seed,
      numRuns: 1,
    });
    const lines = [...BEGINNING, ...commands!.map(([who, what]) => `${asker(who, what)} ${what}`)];
    const transcript = lines.map((line) => `> ${line}`).join("\n");
    await using etcd = await startEtcd();
    await using one = await startOneMember();
    const [theirs, ours] = await Promise.all([
      playTranscript(transcript, ignoringTokens(etcd.client)),
      playTranscript(transcript, one.client),
    ]);
    expect(firstDifference(ours, theirs)).toBeUndefined();
  });
});

/** Makes etcd 3.4 ignore tokens while authentication is disabled, as later versions do. */
function ignoringTokens(etcd: TranscriptSubject): TranscriptSubject {
  return {
    call: async (path, request, token) => {
      const anonymous = etcd.call("/etcdserverpb.Auth/UserList", new Uint8Array(), undefined);
      return etcd.call(path, request, (await statusOfCall(anonymous)) === "ok" ? undefined : token);
    },
  };
}

/** Returns the first difference with the calls before it. Later ones may be consequences. */
function firstDifference(ours: string, theirs: string) {
  const lines = ours.split("\n");
  const others = theirs.split("\n");
  const at = lines.findIndex((line, index) => line !== others[index]);
  return at === -1
    ? undefined
    : { before: lines.slice(Math.max(0, at - 9), at), ours: lines[at], theirs: others[at] };
}
