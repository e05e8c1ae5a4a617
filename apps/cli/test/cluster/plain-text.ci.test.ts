/** When members and their clients go without TLS. Addresses beyond the loopback are only parsed, never used. */
import { once } from "node:events";
import { readFileSync } from "node:fs";
import { createServer, type AddressInfo } from "node:net";
import { join } from "node:path";
import { mayLogInAt, openClusterClient } from "@lattice/cluster/client";
import { etcdserverpb } from "@lattice/etcd-proto";
import { describe, expect, test } from "vitest";
import { until } from "../../../../test/harness/until.ts";
import { parseFlagWords } from "../../src/cluster/start/flag-words.ts";
import { memberOptions } from "../../src/cluster/start/member-options.ts";
import { readSettings } from "../../src/cluster/start/read-settings.ts";
import { run } from "../harness.ts";
import { ClusterCommands } from "./cluster-commands.ts";

const PKI = join(import.meta.dirname, "../../../../packages/consensus/raft-net/test/certificates");
const CERT = join(PKI, "member.crt");
const KEY = join(PKI, "member.key");
const CA = join(PKI, "cluster.crt");

/** Each word in capitals stands for several flags. */
const SHORT: Readonly<Record<string, readonly string[]>> = {
  OWN: ["--name", "a", "--data", "d"],
  PAIR: ["--cert-file", CERT, "--key-file", KEY],
  PEER_PAIR: ["--peer-cert-file", CERT, "--peer-key-file", KEY],
  PEER_CA: ["--peer-trusted-ca-file", CA],
};

async function read(line: string) {
  const words = line.split(" ").flatMap((word) => SHORT[word] ?? word);
  return await memberOptions(await readSettings(parseFlagWords(words), {}));
}

describe.each(["client", "peer"] as const)("--%s without a certificate", (side) => {
  test.each(["10.0.0.1:1", "0.0.0.0:1", "[::]:1", "[fd00::1]:1", "n1:1", "127.example.org:1"])(
    "needs http:// at %s",
    async (address) => {
      await expect(read(`OWN --${side} ${address}`)).rejects.toThrow(
        `or write --${side} http://${address} if`,
      );
      expect((await read(`OWN --${side} http://${address}`))[side]).toMatchObject({
        port: 1,
        tls: undefined,
      });
    },
  );

  test.each(["127.0.0.1:1", "127.0.9.9:1", "[::1]:1", "[0::1]:1", "localhost:1"])(
    "has the same addresses with and without http:// at %s",
    async (address) => {
      const start = `OWN --initial a=${address} --${side}`;
      expect(await read(`${start} http://${address}`)).toEqual(await read(`${start} ${address}`));
    },
  );
});

test("a network address uses TLS if there is a certificate", async () => {
  const { client, peer } = await read(
    "OWN PAIR PEER_PAIR PEER_CA --client 10.0.0.1:1 --peer https://10.0.0.1:2",
  );
  expect(client).toMatchObject({ advertise: ["https://10.0.0.1:1"], tls: { cert: expect.any(String) } });
  expect(peer.listen).toEqual([{ host: "10.0.0.1", port: 2, tls: true }]);
});

test.each([
  "OWN --client unix:///run/member",
  "--listen-client-urls http://0.0.0.0:1 --listen-peer-urls http://0.0.0.0:2 --listen-metrics-urls http://0.0.0.0:3",
  "PAIR --listen-client-urls https://10.0.0.1:1,http://127.0.0.1:1 --listen-metrics-urls http://0.0.0.0:3",
  "PAIR --listen-metrics-urls https://0.0.0.0:3",
  "PEER_PAIR --listen-peer-urls https://10.0.0.1:2,http://10.0.0.1:3",
  "--like-etcd --client-cert-auth=false --peer-auto-tls=false --cert-file=",
])("%s is accepted", async (line) => {
  await expect(read(line)).resolves.toBeDefined();
});

test.each([
  ["OWN --client https://127.0.0.1:1", "needs --cert-file"],
  ["OWN --client unixs:///run/member", "needs --cert-file"],
  ["OWN --peer https://127.0.0.1:1", "needs --peer-cert-file"],
  ["OWN PAIR --client http://10.0.0.1:1", "has no TLS, but the member has a certificate"],
  ["OWN PEER_PAIR PEER_CA --peer http://10.0.0.1:1", "has no TLS, but the member has a certificate"],
  ["OWN PEER_PAIR --peer 10.0.0.1:1", "anyone could connect as a member"],
  ["--like-etcd --client 10.0.0.1:1", "would let anyone on the network"],
  ["PAIR --listen-client-urls http://10.0.0.1:1", "--cert-file would have no effect"],
  ["--like-etcd --client-cert-auth", "--client-cert-auth would have no effect"],
  ["--auto-tls", "--auto-tls would have no effect"],
  ["PEER_PAIR PEER_CA --listen-peer-urls http://10.0.0.1:1", "--peer-cert-file would have no effect"],
  ["--like-etcd --peer-client-cert-auth", "--peer-client-cert-auth would have no effect"],
  ["--peer-auto-tls --peer-client-cert-file c", "member certificates need TLS"],
])("%s is refused: %s", async (line, text) => {
  await expect(read(line)).rejects.toThrow(text);
});

test.each([
  [["get", "k", "--endpoints", "http://127.0.0.1:1"], "--cacert"],
  [["import", "--from", "http://127.0.0.1:1"], "--from-cacert"],
])("cluster %j refuses %s", async (words, flag) => {
  expect(await run(["cluster", ...words, flag, CA])).toMatchObject({
    code: 2,
    err: expect.stringContaining(`${flag} would have no effect at http://127.0.0.1:1`),
  });
});

test.each([
  ["https://a:1", "https://b:1", true],
  ["a:1", "http://b:1", true],
  ["https://a:1", "http://b:1", false],
  ["a:1", "http://localhost:1", false],
])("a password for %s may go to a member that reports %s: %s", (given, reported, expected) => {
  expect(mayLogInAt(reported, { endpoints: [given] })).toBe(expected);
});

test("a user who connects with TLS does not log in at a plain address that a member reports", async () => {
  let connectionCount = 0;
  await using plain = createServer((socket) => {
    connectionCount += 1;
    socket.destroy();
  });
  await once(plain.listen(0, "127.0.0.1"), "listening");
  const reported = `http://127.0.0.1:${(plain.address() as AddressInfo).port}`;
  const cluster = await ClusterCommands.ofEmpty("n1");
  const tls = { cert: readFileSync(CERT), key: readFileSync(KEY) };
  const client = { ...cluster.local.options("n1").client, tls, advertise: [reported] };
  const { member } = await cluster.local.start("n1", { client });
  await cluster.local.clock.hurry(member.ready());
  await until(async () => (await cluster.answer("member", "list", "--cacert", CA)).includes(reported));
  const endpoints = [cluster.env.LATTICE_ENDPOINTS];
  await using admin = await openClusterClient({
    endpoints,
    tls: { ca: readFileSync(CA) },
    timeoutMs: 120_000,
  });
  await admin.auth.userAdd(etcdserverpb.AuthUserAddRequest.create({ name: "root", password: "secret" }));
  await admin.auth.userGrantRole({ user: "root", role: "root" });
  await admin.auth.authEnable({});
  await cluster.answer("status", "--cacert", CA, "--user", "root:secret");
  expect(connectionCount).toBe(0);
});

test("a member that is added without a scheme gets the TLS of the others", async () => {
  const cluster = await ClusterCommands.ofEmpty("n1");
  const peerTls = { cert: readFileSync(CERT), key: readFileSync(KEY), ca: readFileSync(CA) };
  const { member } = await cluster.local.start("n1", { peerTls });
  await cluster.local.clock.hurry(member.ready());
  const address = await cluster.local.addressOf("n2");
  const { err } = await cluster.run("member", "add", address, "--learner");
  expect(err).toContain(`--peer https://${address} --join`);
  expect(await cluster.answer("member", "list")).toContain(`https://${address}`);
});
