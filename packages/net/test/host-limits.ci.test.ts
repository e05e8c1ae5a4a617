import { once } from "node:events";
import { connect } from "node:net";
import { systemClock } from "@lattice/model";
import { expect, onTestFinished, test, vi } from "vitest";
import { WebSocket } from "ws";
import { HostLimits } from "../src/host-limits.ts";
import { isForBrowsers, openLibp2pTransport, type ConnectionRefusal } from "../src/index.ts";
import { seedOf } from "./seed-of.ts";

const CLIENT = "203.0.113.7";

test.each([
  ["10.0.0.1", [CLIENT], CLIENT],
  ["::ffff:10.0.0.1", [`${CLIENT}:4711`], CLIENT],
  ["::1", ["[2001:db8::1]:4711"], "2001:db8::1"],
  ["::1", ["2001:db8::1:54711"], "2001:db8::1"],
  ["::1", ["2001:db8::1"], "2001:db8::1"],
  ["10.0.0.1", [`192.0.2.1, ${CLIENT}`, "10.0.0.2"], CLIENT],
  ["10.0.0.1", [`${CLIENT}, unknown`], "10.0.0.1"],
  ["10.0.0.1", undefined, "10.0.0.1"],
  ["10.0.1.1", [CLIENT], "10.0.1.1"],
])("a request from %s for %j is that of %s", (host, header, client) => {
  expect(new HostLimits({ trustProxy: ["10.0.0.0/24", "::1"] }).clientOf(host, header)).toBe(client);
});

test.each(["", "localhost", "10.0.0.1:80", "10.0.0.0/", "10.0.0.0/33", "::/129"])(
  "%j is not a proxy",
  (proxy) => {
    expect(() => new HostLimits({ trustProxy: [proxy] })).toThrow("give an IP address or a subnet");
  },
);

test("each host except a proxy gets 64 connections a second", () => {
  let nowMs = 0;
  const limits = new HostLimits({ trustProxy: ["::1"] }, { ...systemClock, steadyMs: () => nowMs });
  const takenOf = (host: string) => Array.from({ length: 100 }).filter(() => limits.mayConnect(host)).length;
  expect([CLIENT, "192.0.2.1", "::1"].map(takenOf)).toEqual([64, 64, 100]);
  nowMs = 999;
  expect(takenOf(CLIENT)).toBe(0);
  nowMs = 1_000;
  expect(takenOf(CLIENT)).toBe(64);
});

test("a public /48 of IPv6 is one host, without the proxy in it", () => {
  const limits = new HostLimits({ trustProxy: ["2001:db8::1"] }, { ...systemClock, steadyMs: () => 0 });
  const takenOf = (hosts: string) =>
    Array.from({ length: 100 }).filter((_, at) => limits.mayConnect(hosts.replace("*", `${at}`))).length;
  expect(["2001:db8::1", "2001:db8:0:*00::2", "2001:db8:1::*"].map(takenOf)).toEqual([100, 64, 64]);
  expect(["::ffff:192.0.2.*", "fd00::*"].map(takenOf)).toEqual([100, 100]);
});

/** All connections fall into one second. */
async function listening(trustProxy: string[]) {
  const refusals: ConnectionRefusal[] = [];
  const node = await openLibp2pTransport({
    seed: seedOf(1),
    listen: [{ host: "127.0.0.1" }],
    browsers: { carriers: ["websocket"] },
    trustProxy,
    onRefusal: (refusal) => refusals.push(refusal),
  });
  const time = vi.spyOn(systemClock, "steadyMs").mockReturnValue(0);
  onTestFinished(() => node.close().finally(() => time.mockRestore()));
  const port = Number(/\/tcp\/(\d+)/.exec(node.addresses().find(isForBrowsers)!)![1]);
  const forward = (client: string) =>
    once(new WebSocket(`ws://127.0.0.1:${port}`, { headers: { "x-forwarded-for": client } }), "open");
  return { port, refusals, forward };
}

test("the clients of an unknown proxy count as one host", async () => {
  const { refusals, forward } = await listening([]);
  for (let at = 0; at < 65; at++) await forward(`192.0.2.${at}`);
  expect(refusals).toEqual([{ limit: "host", host: "127.0.0.1" }]);
});

test("the clients of a trusted proxy have a limit each, and one together", async () => {
  const { port, refusals, forward } = await listening(["127.0.0.1"]);
  const spare = Array.from({ length: 40 }, () => connect(port, "127.0.0.1").on("error", () => {}));
  await Promise.all(spare.map((socket) => once(socket.resume(), "connect")));
  await Promise.all(Array.from({ length: 128 }, (_, at) => forward(`2001:db8:${at}::1`)));
  await Promise.all(Array.from({ length: 65 }, () => forward(CLIENT)));
  await forward("192.0.2.1");
  expect(refusals).toEqual([
    { limit: "host", host: CLIENT },
    { limit: "total", host: "192.0.2.1" },
  ]);
});
