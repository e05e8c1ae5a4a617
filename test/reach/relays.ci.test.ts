import { randomBytes } from "node:crypto";
import { describe, expect } from "vitest";
import { expectVerified, KeyValues } from "../harness/daemons/index.ts";
import { until } from "../harness/until.ts";
import { IS_MEASURING, stopwatch } from "./figure.ts";
import { test } from "./internet.ts";
import type { Member } from "./member.ts";
import { twoHomes } from "./two-homes.ts";

describe("a relay", { concurrent: !IS_MEASURING }, () => {
  test("stays in use behind symmetric NATs, returns after a restart, and keeps to its settings", async ({
    internet,
  }) => {
    const { ann, ben, server } = await twoHomes(internet, { isSymmetric: true, serverFlags: ["--no-relay"] });
    await server.share(ann, ben);
    await until(async () =>
      expect((await ann.run(["peer", "why", "ben"])).out).toContain("start server without --no-relay"),
    );

    await server.kill();
    await server.start("--relay-quota", "1");
    await ann.reaches(ben, "through server");
    await until(async () =>
      expect((await ann.answer("peer", "why", "ben")) + (await ben.answer("peer", "why", "ann"))).toContain(
        "symmetric NAT",
      ),
    );
    expect((await ben.peer(ann))!.route).toBe("through server");

    await until(async () => {
      await fill(ann, 3);
      expect((await ann.run(["peer", "why", "ben"])).out).toContain(
        "through server: the quota for today is used up",
      );
    });
    expect((await server.peer(ann))!.relayed).toBe("1.0 MiB of 1.0 MiB");
    // The relay is a member, so the writes still arrive through its copy.
    await ann.answer("put", "after", "the quota");
    await ben.shows("after", "the quota");
  });

  test("that disappears during a transfer is replaced by another", async ({ internet }) => {
    const { homes, ann, ben, server } = await twoHomes(internet, { isSymmetric: true });
    const spare = await internet.member("spare", internet);
    await server.share(ann, ben, spare);
    await spare.stop();
    await ann.reaches(ben, "through server");
    await homes[0].router.sh("tc qdisc add dev eth0 root tbf rate 1mbit burst 32k latency 200ms");
    await fill(ann, 24);
    await until(async () => expect(await server.relayed()).toMatch(/^(\d{3,}\.\d KiB|[\d.]+ MiB)/m));
    await server.unplug();
    const lap = stopwatch();
    expect((await ben.run(["get", "last"])).code).not.toBe(0);

    await homes[0].router.sh("tc qdisc delete dev eth0 root");
    await spare.start();
    await ann.reaches(ben, "through spare");
    lap("a relay vanishes, through the next one");
    await ben.shows("last", "written");
    expect(await ben.answer("count")).toBe("25");
    await expectVerified(ben);
  });
});

/** Writes values of 256 KiB, and then the key `last`. */
async function fill(member: Member, count: number): Promise<void> {
  await using values = await KeyValues.connect(member);
  for (let at = 0; at < count; at++) await values.put(`k${at}`, randomBytes(128 << 10).toString("hex"));
  await values.put("last", "written");
}
