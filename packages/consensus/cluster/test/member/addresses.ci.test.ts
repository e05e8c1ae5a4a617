/** An address has several spellings, and an IPv6 address can have a zone. */
import { networkInterfaces } from "node:os";
import type { etcdserverpb } from "@lattice/etcd-proto";
import { utf8 } from "@lattice/model";
import { expect, test } from "vitest";
import { LocalCluster } from "../../../../../test/harness/clusters/local-cluster.ts";
import { askCluster, statusOfCall, valueOf } from "../../../../../test/harness/clusters/requests.ts";
import { openClusterClient } from "../../src/client/index.ts";
import { readPeerUrl, shareAddress } from "../../src/member/membership/peer-url.ts";
import { firstMemberId } from "../../src/member/start/identity.ts";

const [LOOPBACK] = Object.entries(networkInterfaces()).find(([, all]) => all?.[0]?.internal === true)!;

test.each([
  ["[::1]:1", "[0:0:0:0:0:0:0:1]:1", true],
  ["[2001:DB8::A]:1", "[2001:db8:0::a]:1", true],
  ["[::ffff:7f00:1]:1", "127.0.0.1:1", true],
  ["localhost:1", "[::ffff:127.0.0.1]:1", true],
  ["[fe80::1%25eth0]:1", "[FE80:0::1%eth0]:1", true],
  ["[fe80::1%25eth0]:1", "[fe80::1%25eth1]:1", false],
  ["[fe80::1%25eth0]:1", "[fe80::1]:1", false],
  ["[::1]:1", "[0::1]:2", false],
])("%s is the same address as %s: %s", async (one, other, expected) => {
  expect(await shareAddress([readPeerUrl(one, false)], [readPeerUrl(other, false)])).toBe(expected);
});

test("a member finds itself in another spelling, and its id follows from the list as it is written", async () => {
  await using cluster = new LocalCluster();
  const { peerPort: port } = await cluster.seatOf("m1");
  const short = `http://[::1]:${port}`;
  const long = `http://[0:0:0:0:0:0:0:1]:${port}`;
  const start = (members: Record<string, string>) =>
    cluster.start("m1", {
      peer: { host: "127.0.0.1", port, advertise: short },
      initial: { members, token: "t" },
    });
  await expect(start({ m1: short, m2: long })).rejects.toThrow("members have the same address");
  const m1 = await start({ m1: long });
  expect(m1.member.id).toBe(firstMemberId("t", [long]));
  await cluster.clock.hurry(m1.member.ready());
  const added = askCluster(m1, "MemberAdd", { peerURLs: [short], isLearner: true });
  expect(await statusOfCall(added)).toContain("Peer URLs already exists");
});

test("members and clients connect to addresses with a zone", async () => {
  await using cluster = new LocalCluster();
  // This form of the loopback address also exists if IPv6 is turned off.
  const host = `::ffff:127.0.0.1%${LOOPBACK}`;
  const urlOf = (port: number): string => `http://[::ffff:127.0.0.1%25${LOOPBACK}]:${port}`;
  const first = await cluster.seatOf("m1");
  const second = await cluster.seatOf("m2");
  const initial = { members: { m1: urlOf(first.peerPort), m2: urlOf(second.peerPort) } };
  const m1 = await cluster.start("m1", { initial, peer: { host, port: first.peerPort } });
  const m2 = await cluster.start("m2", {
    initial,
    peer: { host, port: second.peerPort },
    client: { host, port: second.clientPort },
  });
  await cluster.clock.hurry(Promise.all([m1.member.ready(), m2.member.ready()]));
  const { members } = await askCluster<etcdserverpb.MemberListResponse>(m1, "MemberList", {
    linearizable: true,
  });
  const listed = members.find(({ name }) => name === "m2")!;
  expect(listed).toMatchObject({ peerURLs: [initial.members.m2], clientURLs: [urlOf(second.clientPort)] });

  await using client = await openClusterClient({ endpoints: listed.clientURLs });
  await client.kv.put({ key: utf8("k"), value: utf8("v") });
  expect(await valueOf(m1, "k")).toBe("v");
});
