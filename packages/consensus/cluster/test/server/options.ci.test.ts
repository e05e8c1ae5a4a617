/** The options that etcd's flags set, on a running member. */
import { etcdserverpb } from "@lattice/etcd-proto";
import { utf8 } from "@lattice/model";
import { expect, test } from "vitest";
import { freePort } from "../../../../../test/harness/free-port.ts";
import { startOneMember } from "../../../../../test/harness/clusters/local-cluster.ts";
import { statusOfCall } from "../../../../../test/harness/clusters/requests.ts";
import { until } from "../../../../../test/harness/until.ts";
import { JwtTokens } from "../../src/auth/jwt-tokens.ts";
import type { GrpcClient } from "../etcd/grpc-client.ts";
import { WatchCall } from "./watch-call.ts";

const { Auth, Cluster, KV, Maintenance, WatchRequest, WatchResponse } = etcdserverpb;
const key = utf8("k");

async function enableAuth(client: GrpcClient): Promise<void> {
  await client.ask(Auth, "UserAdd", { name: "root", password: "root" });
  await client.ask(Auth, "UserGrantRole", { user: "root", role: "root" });
  await client.ask(Auth, "AuthEnable", {});
}

async function logIn(client: GrpcClient): Promise<{ token: string }> {
  const request = { name: "root", password: "root" };
  const { token } = await client.ask<etcdserverpb.AuthenticateResponse>(Auth, "Authenticate", request);
  return { token };
}

test("the limits of requests, transactions and learners can be raised", async () => {
  await using one = await startOneMember({ requestBytesMax: 5 << 20, txnOpsMax: 200, learnersMax: 2 });
  const puts = (count: number, bytes: number) => {
    const success = Array.from({ length: count }, (_, at) => ({
      request: { oneofKind: "requestPut", requestPut: { key: utf8(`k${at}`), value: new Uint8Array(bytes) } },
    }));
    return statusOfCall(one.client.ask(KV, "Txn", { success }));
  };
  expect(await puts(200, 1)).toBe("ok");
  expect(await puts(201, 1)).toContain("too many operations");
  expect(await puts(4, 1 << 20)).toBe("ok");
  expect(await puts(5, 1 << 20)).toContain("request is too large");
  expect(await puts(1, 2 << 20)).toContain("request is too large");
  const addLearner = (port: number) =>
    statusOfCall(
      one.client.ask(Cluster, "MemberAdd", { peerURLs: [`http://127.0.0.1:${port}`], isLearner: true }),
    );
  expect([await addLearner(await freePort()), await addLearner(await freePort())]).toEqual(["ok", "ok"]);
  expect(await addLearner(await freePort())).toContain("too many learner");
});

test("an idle watch gets progress reports at the chosen interval", async () => {
  await using one = await startOneMember({ watchProgressMs: 20 });
  const stream = one.client.stream("/etcdserverpb.Watch/Watch", {}).on("error", () => {});
  const createRequest = etcdserverpb.WatchCreateRequest.create({ key, progressNotify: true });
  stream.write(
    WatchRequest.toBinary(
      WatchRequest.create({ requestUnion: { oneofKind: "createRequest", createRequest } }),
    ),
  );
  const answers: etcdserverpb.WatchResponse[] = [];
  stream.on("data", (bytes: Buffer) => answers.push(WatchResponse.fromBinary(bytes)));
  expect(await until(() => answers[1] ?? false)).toMatchObject({
    created: false,
    canceled: false,
    events: [],
  });
  stream.cancel();
});

test("a simple token lasts as long as chosen", async () => {
  await using one = await startOneMember({ tokenTtlMs: 1 });
  await enableAuth(one.client);
  const fields = await logIn(one.client);
  const refusal = await until(async () => {
    const status = await statusOfCall(one.client.ask(KV, "Range", { key }, fields));
    return status !== "ok" && status;
  });
  expect(refusal).toBe("16 etcdserver: invalid auth token");
});

test("the history is compacted automatically, also with authentication", async () => {
  await using one = await startOneMember({ autoCompaction: { mode: "periodic", retentionMs: 50 } });
  await enableAuth(one.client);
  const fields = await logIn(one.client);
  for (const value of ["a", "b"]) await one.client.ask(KV, "Put", { key, value: utf8(value) }, fields);
  const read = (revision: bigint) => statusOfCall(one.client.ask(KV, "Range", { key, revision }, fields));
  await until(async () => (await read(2n)).includes("has been compacted"));
  expect(await read(3n)).toBe("ok");
});

test("a JSON Web Token is valid until users or roles change", async () => {
  const jwt = { method: "HS256", privateKey: utf8("secret") } as const;
  await using one = await startOneMember({ jwt });
  const { client } = one;
  const use = async (fields: { token: string }) => [
    await statusOfCall(client.ask(KV, "Put", { key }, fields)),
    await statusOfCall(client.ask(KV, "Range", { key }, fields)),
  ];
  const twice = (status: string) => [status, status];
  expect(await use({ token: "junk" })).toEqual(twice("ok"));
  await enableAuth(client);
  expect(await use({ token: "junk" })).toEqual(twice("16 etcdserver: invalid auth token"));
  const first = await logIn(client);
  expect(await use(first)).toEqual(twice("ok"));

  await client.ask(Auth, "RoleAdd", { name: "r" }, first);
  expect(await use(first)).toEqual(twice("3 etcdserver: revision of auth store is old"));
  using watch = new WatchCall(client, first.token);
  watch.create({ key });
  expect(await watch.ending()).toContain("revision of auth store is old");
  const managed = [
    await statusOfCall(client.ask(Auth, "UserList", {}, first)),
    await statusOfCall(client.ask(Auth, "UserChangePassword", { name: "root", password: "x" }, first)),
    await statusOfCall(client.ask(Auth, "AuthDisable", {}, first)),
    await statusOfCall(client.ask(Maintenance, "Defragment", {}, first)),
    await statusOfCall(client.ask(KV, "Compact", { revision: 2n }, first)),
    await statusOfCall(client.stream("/etcdserverpb.Maintenance/Snapshot", first).end(Buffer.of()).toArray()),
  ];
  expect(managed).toEqual(managed.map(() => "3 etcdserver: revision of auth store is old"));
  expect(await use(await logIn(client))).toEqual(twice("ok"));

  // A client that signs its own tokens learns the current revision with its outdated one.
  const { authRevision } = await client.ask<etcdserverpb.AuthStatusResponse>(Auth, "AuthStatus", {}, first);
  const token = new JwtTokens(jwt).sign({ name: "root", authRevision: Number(authRevision) });
  expect(await use({ token })).toEqual(twice("ok"));
  expect(await statusOfCall(client.ask(Auth, "AuthStatus", {}, { token: "junk" }))).toContain("invalid auth");

  const issued = (name: string) => ({ token: new JwtTokens(jwt).sign({ name, authRevision: 2 ** 60 }) });
  expect(await use(issued("root"))).toEqual(twice("ok"));
  expect(await use(issued("nobody"))).toEqual(twice("7 etcdserver: permission denied"));
});
