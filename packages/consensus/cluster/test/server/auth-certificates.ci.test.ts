import { readFileSync } from "node:fs";
import { credentials, type ChannelCredentials } from "@grpc/grpc-js";
import { etcdserverpb } from "@lattice/etcd-proto";
import { utf8 } from "@lattice/model";
import { expect, test } from "vitest";
import { startOneMember } from "../../../../../test/harness/clusters/local-cluster.ts";
import { statusOfCall } from "../../../../../test/harness/clusters/requests.ts";
import { HttpClient } from "../http/http-client.ts";
import { WatchCall } from "./watch-call.ts";

const { Auth, KV } = etcdserverpb;

const read = (name: string): Buffer =>
  readFileSync(new URL(`../../../../wire/grpc-front/test/certificates/${name}`, import.meta.url));

/** A client certificate with the common name alice. */
function alicesChannel(): ChannelCredentials {
  return credentials.createSsl(read("authority.crt"), read("alice.key"), read("alice.crt"));
}

test("a client certificate identifies the user by its common name, unless there is a token", async () => {
  const tls = { key: read("server.key"), cert: read("server.crt"), clientCa: read("authority.crt") };
  await using one = await startOneMember({ clientTls: tls, channel: alicesChannel() });
  const { client } = one;
  await client.ask(Auth, "UserAdd", { name: "root", password: "root" });
  await client.ask(Auth, "UserGrantRole", { user: "root", role: "root" });
  await client.ask(Auth, "RoleAdd", { name: "r" });
  const perm = { permType: 2, key: utf8("own"), rangeEnd: new Uint8Array(0) };
  await client.ask(Auth, "RoleGrantPermission", { name: "r", perm });
  using early = new WatchCall(client, undefined);
  early.create({ key: utf8("own") });
  await early.created();
  using foreign = new WatchCall(client, undefined);
  foreign.create({ key: utf8("other") });
  await foreign.created();
  await client.ask(Auth, "AuthEnable", {});

  const put = (key: string, fields = {}) => statusOfCall(client.ask(KV, "Put", { key: utf8(key) }, fields));
  // The user alice does not exist yet.
  expect(await put("own")).toBe("7 etcdserver: permission denied");
  const logIn = { name: "root", password: "root" };
  const { token } = await client.ask<etcdserverpb.AuthenticateResponse>(Auth, "Authenticate", logIn);
  expect(await put("other", { token })).toBe("ok");

  await client.ask(Auth, "UserAdd", { name: "alice", options: { noPassword: true } }, { token });
  await client.ask(Auth, "UserGrantRole", { user: "alice", role: "r" }, { token });
  expect(await put("own")).toBe("ok");
  expect(await put("other")).toBe("7 etcdserver: permission denied");
  expect(await put("own", { token: "x" })).toBe("16 etcdserver: invalid auth token");
  const withPassword = client.ask(Auth, "Authenticate", { name: "alice", password: "" });
  expect(await statusOfCall(withPassword)).toBe(
    "2 auth: authentication failed, password was given for no password user",
  );
  // Both watches started before authentication was enabled, but with a known certificate.
  expect(await early.ending()).toMatch(/permission denied$/);
  expect(await foreign.ending()).toMatch(/permission denied$/);
});

test("a certificate can be required without identifying a user", async () => {
  const tls = { key: read("server.key"), cert: read("server.crt"), clientCa: read("authority.crt") };
  await using one = await startOneMember({
    clientTls: tls,
    channel: alicesChannel(),
    isCommonNameUser: false,
  });
  const { client } = one;
  for (const name of ["root", "alice"]) {
    await client.ask(Auth, "UserAdd", { name, password: name });
    await client.ask(Auth, "UserGrantRole", { user: name, role: "root" });
  }
  using early = new WatchCall(client, undefined);
  early.create({ key: utf8("k") });
  await early.created();
  await client.ask(Auth, "AuthEnable", {});
  expect(await statusOfCall(client.ask(KV, "Put", { key: utf8("k") }))).toContain("user name is empty");
  expect(await early.ending()).toContain("user name is empty");
  const http = new HttpClient(one.member, {
    ca: tls.clientCa,
    key: read("alice.key"),
    cert: read("alice.crt"),
    servername: "localhost",
  });
  expect(await http.call("auth/authenticate", { name: "root", password: "root" })).toHaveProperty("token");
});
