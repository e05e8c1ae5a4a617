import { describe, expect } from "vitest";
import { until } from "../harness/until.ts";
import { IS_MEASURING, stopwatch } from "./figure.ts";
import { test } from "./internet.ts";
import { twoHomes } from "./two-homes.ts";

describe("a node", { concurrent: !IS_MEASURING }, () => {
  test("dials few of a liar's addresses, and none that is private or loopback", async ({ internet }) => {
    const home = await internet.home();
    const inside = [
      "127.0.0.1:7001",
      "192.168.5.1:7002",
      "10.1.1.1:7003",
      "localhost:7004",
      "[::ffff:192.168.5.1]:7005",
    ];
    const outside = Array.from({ length: 10 }, (_, at) => `198.51.100.1:${7100 + at}`);
    const [ann, liar] = await Promise.all([internet.member("ann", home), internet.member("liar", internet)]);
    await liar.share(ann);
    const sent = await ann.machine.recordSent("th dport 7000-7999");
    await liar.stop();
    await liar.start(...[...inside, ...outside].flatMap((address) => ["--announce", address]));
    await until(async () =>
      expect((await ann.run(["peer", "why", "liar"])).out).toContain(
        "/ip4/192.168.5.1/tcp/7002: not dialled",
      ),
    );
    await liar.stop();

    expect((await ann.run(["peer", "why", "liar"])).out).toContain("/dns/localhost/tcp/7004: not dialled");
    expect((await sent()).toSorted()).toEqual(outside.slice(0, 3));
  });

  test("binds only the loopback if it listens only there, also to reach another machine", async ({
    internet,
  }) => {
    const [ann, server] = await Promise.all([
      internet.member("ann", await internet.home(), "--listen", "127.0.0.1", "--browsers"),
      internet.member("server", internet),
    ]);
    await server.share(ann);
    await server.answer("put", "city", "Bern");
    await ann.shows("city", "Bern");
    const sockets = (await ann.machine.sh("ss -Hnau; ss -Hnlt")).trim().split("\n");
    expect(new Set(sockets.map((line) => /(\S+):\d+ /.exec(line)![1]))).toEqual(new Set(["127.0.0.1"]));
  });

  test("leaves a stranger alone that has a member's private address in another network", async ({
    internet,
  }) => {
    const { homes, ann, ben, server } = await twoHomes(internet);
    await ben.moveTo(homes[1]);
    const stranger = await internet.member("stranger", homes[0], "--listen", `0.0.0.0:${await ben.port()}`);
    expect(stranger.host).toBe(ben.host);
    const sent = await ann.machine.recordSent();
    await server.share(ann, ben);
    await ann.reaches(ben, "direct");

    // Beside the members: its own router, and the groups for multicast DNS and UPnP.
    const hosts = new Set((await sent()).map((address) => address.split(":")[0]));
    expect(hosts).toEqual(
      new Set([server.host, homes[1].outside, "127.0.0.1", "192.168.5.1", "224.0.0.251", "239.255.255.250"]),
    );
    expect((await ann.run(["peer", "connect", `${ben.host}:${await ben.port()}`])).err).toContain(
      "share no store",
    );
  });

  test("on loopback sends nothing beyond it", async ({ internet }) => {
    const ann = await internet.member("ann", await internet.home(), "--listen", "127.0.0.1");
    const ben = internet.memberOn(ann.machine, "ben");
    const sent = await ann.machine.recordSent();
    await ben.start("--listen", "127.0.0.1");
    await ann.share(ben);
    await Promise.all([ann.stop(), ben.stop()]);
    expect(new Set((await sent()).map((address) => address.split(":")[0]))).toEqual(new Set(["127.0.0.1"]));
  });

  test("catches up after it has slept for a day, and wakes with the same address in another network", async ({
    internet,
  }) => {
    const { ann, ben, server } = await twoHomes(internet);
    await server.share(ann, ben);
    await ann.reaches(ben, "direct");
    const { host } = ben;
    process.kill(ben.pid, "SIGSTOP");
    await ben.moveTo(await internet.home());
    expect(ben.host).toBe(host);
    expect(await ben.run(["node", "doctor"])).toMatchObject({
      code: 1,
      out: expect.stringContaining("is running, but does not answer"),
    });
    await Promise.all([ann.reaches(ben, "offline"), server.reaches(ben, "offline")]);
    for (const { pid } of [ann, ben, server]) process.kill(pid, "SIGUSR2");
    await ann.answer("put", "while", "asleep");

    process.kill(ben.pid, "SIGCONT");
    const lap = stopwatch();
    await ben.shows("while", "asleep");
    lap("first write after a day of sleep");
    await ben.answer("put", "now", "awake");
    await ann.shows("now", "awake");
    await ann.reaches(ben, "direct");
  });
});
