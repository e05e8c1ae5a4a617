/** Fills etcd or Lattice with the same data, and describes everything that must survive a move. */
import { authpb, etcdserverpb } from "@lattice/etcd-proto";
import type { ClusterClient } from "../../src/client/index.ts";

export const ROOT = { name: "root", password: "root's pässword" };
export const READER = { name: "reader", password: "reading" };
export const ALL_KEYS = { key: Uint8Array.of(0), rangeEnd: Uint8Array.of(0) };

const bytes = (text: string): Buffer => Buffer.from(text);

export async function fillKeys({ kv, lease }: ClusterClient): Promise<void> {
  for (const id of [7n, 0x7fff_ffff_ffff_fff0n, 9n])
    await lease.leaseGrant({ id, ttl: 1_000n + (id % 100n) });
  for (let at = 0; at < 40; at++) {
    const puts = [0, 1, 2].map((each): etcdserverpb.RequestOp => {
      const value = Buffer.alloc(at % 13 === 0 ? 9_000 : 10 * at, at);
      const requestPut = { key: bytes(`k/${(at * 3 + each) % 50}`), value, lease: [0n, 7n, 9n][at % 3]! };
      return { request: { oneofKind: "requestPut", requestPut: etcdserverpb.PutRequest.create(requestPut) } };
    });
    await kv.txn({ success: puts });
    if (at % 10 === 9) await kv.deleteRange({ key: bytes("k/1"), rangeEnd: bytes("k/2") });
  }
  await kv.put({ key: Uint8Array.of(0, 255), lease: 0x7fff_ffff_ffff_fff0n });
  await kv.put({ key: Buffer.alloc(4_096, "l"), value: bytes("the longest key") });
  await kv.compact({ revision: 25n, physical: true });
  await lease.leaseRevoke({ id: 9n });
}

/** Enables authentication. */
export async function fillUsers({ auth }: ClusterClient): Promise<void> {
  for (const user of [ROOT, READER]) await auth.userAdd(user);
  await auth.userAdd({ name: "by-certificate", options: { noPassword: true } });
  for (const name of ["root", "readers"]) await auth.roleAdd({ name });
  const perm = { permType: authpb.Permission_Type.READ, key: bytes("k/"), rangeEnd: bytes("k0") };
  await auth.roleGrantPermission({ name: "readers", perm });
  await auth.userGrantRole({ user: "root", role: "root" });
  await auth.userGrantRole({ user: "reader", role: "readers" });
  await auth.authEnable({});
}

/** Nothing may write meanwhile. */
export async function pictureOf(client: ClusterClient): Promise<object> {
  const { kvs, header } = await client.kv.range(ALL_KEYS);
  const { revision } = header!;
  const { hash, compactRevision } = await client.maintenance.hashKV({});
  const oldest = compactRevision > 1n ? compactRevision : 1n;
  return plain({
    ...{ revision, compactRevision, hash, kvs },
    oldest: (await client.kv.range({ ...ALL_KEYS, revision: oldest })).kvs,
    history: await historyOf(client, { after: oldest, last: revision }),
    leases: await leasesOf(client),
    ...(await usersOf(client)),
  });
}

async function historyOf(
  client: ClusterClient,
  { after, last }: { after: bigint; last: bigint },
): Promise<object[]> {
  const history: object[] = [];
  if (after === last) return history;
  for await (const { events } of client.watch({ ...ALL_KEYS, startRevision: after + 1n, prevKv: true })) {
    history.push(...events);
    if (events.at(-1)?.kv?.modRevision === last) break;
  }
  return history;
}

async function leasesOf({ lease }: ClusterClient): Promise<object[]> {
  const ids = (await lease.leaseLeases({})).leases.map(({ id }) => id).toSorted((a, b) => (a < b ? -1 : 1));
  return await Promise.all(
    ids.map(async (id) => {
      const { grantedTTL, keys } = await lease.leaseTimeToLive({ id, keys: true });
      return { id, grantedTTL, keys: keys.toSorted((a, b) => Buffer.compare(a, b)) };
    }),
  );
}

async function usersOf({ auth }: ClusterClient): Promise<object> {
  const { users } = await auth.userList({});
  const { roles } = await auth.roleList({});
  const granted = roles.filter((role) => role !== "root");
  return {
    users: await Promise.all(users.map(async (name) => [name, (await auth.userGet({ name })).roles])),
    roles,
    permissions: await Promise.all(granted.map(async (role) => (await auth.roleGet({ role })).perm)),
  };
}

function plain(value: object): object {
  function replace(this: Record<string, unknown>, name: string): unknown {
    const each = this[name];
    if (each instanceof Uint8Array) return Buffer.from(each).toString("latin1");
    return typeof each === "bigint" ? String(each) : each;
  }
  return JSON.parse(JSON.stringify(value, replace)) as object;
}
