import { createSocket } from "node:dgram";
import { describe, expect, it, onTestFinished, vi } from "vitest";
import { until } from "../../../../test/harness/until.ts";
import { watchAnnouncements } from "../../src/port-mapping/announcements.ts";
import type { Gateway } from "../../src/port-mapping/gateway.ts";
import type { NotForwarded } from "../../src/port-mapping/outcome.ts";
import { PortMapper } from "../../src/port-mapping/port-mapper.ts";
import { freePort } from "../free-port.ts";

const host = "127.0.0.1";
const router = "127.0.0.2";
const SILENT: NotForwarded = { state: "silent", router };

/** `answer` gets the number of requests so far. */
function setUp(answer: (gateway: Gateway, count: number) => Gateway | NotForwarded) {
  vi.useFakeTimers({ toFake: ["setTimeout", "clearTimeout", "Date"] });
  const asked = [] as number[];
  const states = [] as string[];
  const news = { announce: (_sender: string) => {} };
  const gateway: Gateway = {
    router,
    protocol: "PCP",
    async map(_, { outsidePort }) {
      asked.push(outsidePort);
      return { outsideHost: "203.0.113.7", outsidePort: 5000, seconds: 100, kind: "timed" };
    },
    unmap: async () => {},
  };
  const mapper = new PortMapper({
    networks: () => [{ host, endpoints: [{ carrier: "tcp", host, port: 4000 }], contains: () => true }],
    search: async ({ onFound }) => onFound(answer(gateway, asked.length)),
    watchAnnouncements(onNews) {
      news.announce = onNews;
      return { [Symbol.dispose]: () => {} };
    },
    onChange: ({ state }) => states.push(state),
  });
  onTestFinished(() => mapper.close().finally(() => vi.useRealTimers()));
  const pass = async (seconds: number): Promise<void> => {
    for (let at = 0; at < seconds; at += 5) {
      vi.advanceTimersByTime(5_000);
      await mapper.start();
    }
  };
  return { mapper, asked, states, news, pass };
}

describe("a mapping", () => {
  it("is renewed with its port, outlives a missed renewal, and ends with its lease", async () => {
    const { mapper, asked, states, pass } = setUp((gateway, count) => (count < 2 ? gateway : SILENT));
    await mapper.start();
    await pass(130);
    expect([asked, mapper.addresses]).toEqual([[4000, 5000], ["/ip4/203.0.113.7/tcp/5000"]]);
    await pass(3_600);
    expect([mapper.addresses, states]).toEqual([[], ["forwarded", "silent"]]);
  });

  it("counts as none if it has ended before the attempt does", async () => {
    const { mapper, states } = setUp((gateway) => ({
      ...gateway,
      map: async (...request: Parameters<Gateway["map"]>) => ({
        ...(await gateway.map(...request)),
        seconds: -1,
      }),
    }));
    await mapper.start();
    expect([mapper.addresses, states]).toEqual([[], ["silent"]]);
  });

  it("ends at once if the router has lost its address", async () => {
    const { mapper, states, pass } = setUp((gateway, count) =>
      count < 1 ? gateway : { state: "disconnected", router, protocol: "PCP" },
    );
    await mapper.start();
    await pass(50);
    expect([mapper.addresses, states]).toEqual([[], ["forwarded", "disconnected"]]);
  });

  it("is renewed once after announcements of its router, and ignores those of others", async () => {
    const { mapper, asked, news, pass } = setUp((gateway) => gateway);
    await mapper.start();
    news.announce("127.0.0.9");
    await pass(10);
    expect(asked).toEqual([4000]);
    news.announce(router);
    news.announce(router);
    await pass(10);
    expect(asked).toEqual([4000, 5000]);
  });

  it("is renewed once after many changes of network", async () => {
    const { mapper, asked } = setUp((gateway) => gateway);
    await mapper.start();
    for (let count = 0; count < 5; count++) mapper.noteNetworkChanged();
    await mapper.start();
    expect(asked).toEqual([4000, 5000]);
  });
});

it("an announcement is news if the router's epoch or address has changed", async () => {
  await using sender = createSocket("udp4");
  const port = await freePort(host);
  vi.useFakeTimers({ toFake: ["Date"] });
  onTestFinished(() => void vi.useRealTimers());
  const first = "0080000000001000cb007107";
  const restarted = "0080000000000000cb007107";
  const moved = "0080000000000000cb007108";
  const pcp = "02800000".padEnd(48, "0");
  const onNews = vi.fn<(router: string) => void>();
  using _watch = watchAnnouncements(onNews, { host, port });
  for (const hex of ["00", first, first, restarted, restarted, moved, pcp, moved, pcp])
    sender.send(Buffer.from(hex, "hex"), port, host);
  await until(() => expect(onNews.mock.calls).toEqual([[host], [host], [host], [host]]));
});
