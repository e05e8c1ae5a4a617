/** Nodes of the releases and of today agree, or say that they do not. */
import { describe, expect, it } from "vitest";
import { VERSION } from "../../packages/runtime/src/version.ts";
import { isBefore, RELEASES, releasesFrom, sampleOf } from "../harness/releases/index.ts";
import { until } from "../harness/until.ts";
import { expectSame, IN_PROCESS, newNode, startNode } from "../harness/daemons/index.ts";

describe("nodes of today and of the releases", () => {
  it("use each other's invites, and share writes with a spanning tree between them", async () => {
    const eve = newNode({ release: "0.1" });
    const fay = newNode({ release: "0.1" });
    const released = releasesFrom("0.2").map((release) => newNode({ release }));
    const [ann, ...others] = [newNode(IN_PROCESS), newNode(IN_PROCESS), newNode(IN_PROCESS), ...released];
    const all = [eve, fay, ann, ...others];
    await Promise.all(all.map((node) => node.start()));
    await eve.answer("store", "create", "--root");
    await eve.admit(ann, "--role", "admin");
    // The last invite names further members, in fields that release 0.1 does not know.
    for (const guest of [...others, fay]) await ann.admit(guest);
    // Today's commands need no process of their own.
    const clients = all.map((node) => newNode({ directory: node.dataDirectory }));
    await Promise.all(clients.map((client, at) => client.answer("put", `k${at}`, "v")));
    for (const client of clients)
      await until(async () => expect(await client.answer("count")).toBe(`${all.length}`));
    expect((await ann.answer("store", "why")).match(/in sync/g)).toHaveLength(all.length - 1);
    const versionsAt = async (node: typeof ann): Promise<string[]> => {
      const { peers } = await node.json<{ peers: { software: string; outdated?: boolean }[] }>(
        "peer",
        "list",
      );
      return [...new Set(peers.map(({ software, outdated }) => software + (outdated ? " outdated" : "")))];
    };
    const versions = releasesFrom("0.3").map((release) => `${release}.0`);
    expect(new Set(await versionsAt(ann))).toEqual(new Set(["0.1 outdated", "0.2", ...versions, VERSION]));
    for (const older of released) expect(await versionsAt(older)).toContain(VERSION);
  });

  it("show the same data until an upgrade, after which release 0.1 waits for its update", async () => {
    const ann = newNode(IN_PROCESS);
    const eve = newNode({ release: "0.1" });
    await Promise.all([ann.start(), eve.start()]);
    await eve.answer("node", "set-name", "eve");
    await ann.answer("store", "create", "notes", "--root");
    await ann.admit(eve);
    await ann.answer("put", "a", "1");
    await eve.answer("put", "b", "2");
    expect(await ann.answer("store", "sync")).toContain("(in sync)");
    expect(await eve.answer("list")).toBe(await ann.answer("list"));
    expect(await eve.digest()).toBe(await ann.digest());
    expect(await ann.answer("store", "status")).toMatch(
      /may exist only on this node\s+eve cannot confirm \(older software\)$/,
    );

    const refused = await ann.run(["store", "upgrade"]);
    expect([refused.code, refused.err]).toEqual([1, expect.stringContaining("eve may not see new data")]);
    await ann.answer("store", "upgrade", "--yes");
    await ann.answer("put", "c", "3");
    const synced = await ann.run(["store", "sync"]);
    expect(synced.out).toContain("it shows old values");
    expect(await eve.answer("store", "status")).toMatch(/update (?:it to go on|this node)/);
    expect((await eve.run(["get", "c"])).code).toBe(1);
    // Its own writes still reach the others.
    await eve.answer("put", "d", "4");
    await ann.run(["store", "sync"]);
    expect(await ann.answer("get", "d")).toBe("4");

    const token = await ann.answer("peer", "invite");
    const late = newNode({ release: "0.1" });
    await late.start();
    const tooOld = await late.run(["join", token]);
    expect(tooOld.err).toContain("this store needs a newer Lattice: update, then join again");
    await Promise.all([late.stop(), eve.stop()]);
    const updated = newNode({ ...IN_PROCESS, directory: eve.dataDirectory });
    const joining = newNode({ ...IN_PROCESS, directory: late.dataDirectory });
    await Promise.all([updated.start(), joining.start()]);
    await joining.answer("join", token);
    const all = await ann.answer("list");
    for (const node of [updated, joining]) {
      await node.answer("store", "sync");
      expect(await node.answer("--store", "notes", "list")).toBe(all);
    }
  });

  it.each(sampleOf(releasesFrom("0.3"), ["0.3"]))(
    "go on together after an upgrade to the highest level of release %s",
    async (release) => {
      const level = release === "0.3" ? "3" : "4";
      const [ann, eve] = await Promise.all([startNode(IN_PROCESS), startNode({ release })]);
      await eve.answer("store", "create", "--root");
      await eve.admit(ann, "--role", "admin");
      await ann.answer("store", "upgrade", "--level", level);
      await ann.answer("put", "a", "1", "--wait", "all");
      await eve.answer("put", "b", "2", "--wait", "all");
      expect(await eve.answer("list")).toBe("KEY  VALUE\na    1\nb    2");
      await expectSame(ann, eve);
    },
  );

  it("show the same state if they use a data directory in turn", async () => {
    const first = newNode({ release: "0.1" });
    await first.start();
    await first.answer("store", "create", "notes", "--root");
    await first.run([], "put a 1\nput b 2\ndelete a\n");
    await first.stop();
    const digests: string[] = [];
    for (const release of [undefined, ...RELEASES, undefined]) {
      const options = release ? { release, hasTodaysCommands: !isBefore(release, "0.3") } : IN_PROCESS;
      const node = await startNode({ ...options, directory: first.dataDirectory });
      digests.push(await node.digest());
      expect(await node.answer("store", "verify")).toContain(digests.at(-1)!.slice(0, 8));
      expect(await node.answer("list")).toBe("KEY  VALUE\nb    2");
      await node.stop();
    }
    expect(new Set(digests).size).toBe(1);
  });
});
