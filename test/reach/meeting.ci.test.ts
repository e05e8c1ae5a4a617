import { describe, expect } from "vitest";
import { expectSame, KeyValues } from "../harness/daemons/index.ts";
import { until } from "../harness/until.ts";
import { IS_MEASURING, stopwatch } from "./figure.ts";
import { test } from "./internet.ts";
import { twoHomes } from "./two-homes.ts";

describe("two members meet", { concurrent: !IS_MEASURING }, () => {
  test("behind two routers: through a third member, then directly", async ({ internet }) => {
    const { homes, ann, ben, server } = await twoHomes(internet);
    await server.share(ann, ben);
    // These routers refuse packets that arrive too early, which spoils a later hole.
    await ann.reaches(ben, "direct");
    await Promise.all([ann.unplug(), ben.unplug(), ...homes.map((home) => home.hide())]);
    await Promise.all([
      ann.reaches(server, "offline"),
      ben.reaches(server, "offline"),
      ann.reaches(ben, "offline"),
      ben.reaches(ann, "offline"),
    ]);
    await ann.answer("put", "written", "offline");

    await Promise.all([ann.moveTo(homes[0]), ben.moveTo(homes[1])]);
    const lap = stopwatch();
    await ben.shows("written", "offline");
    lap("two NATs, first write after the network is up");
    await ann.reaches(ben, /through server|direct/);
    lap("two NATs, session through the relay");
    await ann.reaches(ben, "direct");
    lap("two NATs, direct");

    expect(await server.relayed()).toMatch(/B of 1\.0 GiB$/m);
    await server.kill();
    await ben.answer("put", "server", "gone");
    await ann.shows("server", "gone");
  });

  test("behind two routers without a third member, if one port is forwarded", async ({ internet }) => {
    const home = await internet.home();
    const other = await internet.home();
    const [ann, ben] = await Promise.all([
      internet.member("ann", home, "--announce", `${home.outside}:4000`),
      internet.member("ben", other),
    ]);
    await ann.share();
    const invite = await ann.answer("peer", "invite");
    expect((await ben.run(["team", "join", invite])).err).toMatch(
      /forward its port.*nothing listens on this port \(.*\/tcp\/4000/,
    );
    await home.forward(4000, ann);
    await ben.answer("team", "join", invite);
    await ann.reaches(ben, "direct");
    await ann.answer("put", "k", "v");
    await ben.shows("k", "v");
  });

  test("after one has changed networks while both write", async ({ internet }) => {
    const { homes, ann, ben, server } = await twoHomes(internet);
    await server.share(ann, ben);
    await using first = await KeyValues.connect(ann);
    await using second = await KeyValues.connect(ben);
    let count = 0;
    const write = () => Promise.all([first.put(`k${count++}`, "ann"), second.put(`k${count++}`, "ben")]);
    await ann.reaches(ben, "direct");
    for (const [place, network, route] of [
      ["into the other's network", homes[0], "same network"],
      ["behind a new router", await internet.home(), "direct"],
    ] as const) {
      await Promise.all([write(), ben.moveTo(network), write()]);
      const lap = stopwatch();
      await write();
      const latest = [`k${count - 2}`, `k${count - 1}`];
      await until(async () => {
        await write();
        expect([await ben.answer("get", latest[0]!), await ann.answer("get", latest[1]!)]).toEqual([
          "ann",
          "ben",
        ]);
        expect((await ann.peer(ben))!.route).toBe(route);
      });
      lap(`a member moves ${place}, direct again`);
    }
    await until(async () =>
      expect([(await first.all()).size, (await second.all()).size]).toEqual([count, count]),
    );
    await expectSame(ann, ben);
  });

  test("over IPv6 alone", async ({ internet }) => {
    const home = await internet.home();
    const [ann, ben] = await Promise.all([internet.member("ann", home), internet.member("ben", home)]);
    for (const [at, { machine }] of [ann, ben].entries())
      await machine.sh(`ip -4 address flush eth0; ip address add 2001:db8::${at + 1}/64 dev eth0 nodad`);
    const port = await ann.port();
    await until(async () =>
      expect(await ann.addresses()).toEqual(
        expect.arrayContaining([`/ip6/2001:db8::1/udp/${port}/quic-v1`, `/ip6/2001:db8::1/tcp/${port}`]),
      ),
    );
    await ann.share(ben);
    expect(await ben.answer("peer", "why", "ann")).toContain("direct, at /ip6/2001:db8::1/");
  });
});
