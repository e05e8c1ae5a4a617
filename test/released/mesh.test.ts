/** Nodes of the releases and of today agree, or say that they do not. */
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { isForBrowsers, parseBrowserEndpoint } from "../../packages/net/src/index.ts";
import { VERSION } from "../../packages/runtime/src/version.ts";
import { isSoak } from "../harness/effort.ts";
import { isBefore, RELEASES, releasesFrom, sampleOf } from "../harness/releases/index.ts";
import { until } from "../harness/until.ts";
import { makeContribution } from "../e2e/types/contributed-type.ts";
import {
  expectRefusal,
  expectSame,
  IN_PROCESS,
  newNode,
  startNode,
  withIdentityOf,
} from "../harness/daemons/index.ts";

/** A later version of the counter in docs/build/store-types.md, which can be reset to 0. */
function withReset(text: string): string {
  return text
    .replace("  rpc Get(", "  rpc Reset(ResetRequest) returns (ResetReply) {}\n  rpc Get(")
    .replace("message GetRequest {}", "message ResetRequest {}\nmessage ResetReply {}\nmessage GetRequest {}")
    .replace("  sint64 delta = 1;\n", "  sint64 delta = 1;\n  bool reset = 2;\n")
    .replace("schema: 1,", "schema: 2,\n  schemaOf: ({ reset }) => (reset ? 2 : 1),")
    .replace(
      "    if (payload.delta",
      "    if (payload.reset) {\n      tx.table('counter').delete(TOTAL);\n      return [0n];\n    }\n    if (payload.delta",
    )
    .replace("submit({ delta: amount })", "submit({ delta: amount, reset: false })")
    .replace(
      "  commands: {",
      "  commands: {\n    async reset(context) {\n      await context.submit({ delta: 0n, reset: true });\n      return {};\n    },",
    );
}

describe("nodes of today and of the releases", () => {
  it("use each other's invites, and share writes with a spanning tree between them", async () => {
    const [eve, fay] = [newNode({ release: "0.1" }), newNode({ release: "0.1" })];
    const released = releasesFrom("0.2").map((release) => newNode({ release }));
    const [ann, ...others] = [newNode(IN_PROCESS), newNode(IN_PROCESS), newNode(IN_PROCESS), ...released];
    const all = [eve, fay, ann, ...others];
    await Promise.all(all.map((node) => node.start()));
    await eve.answer("store", "create", "--root");
    await eve.admit(ann, "--role", "admin");
    // The last invite names further members, in fields that release 0.1 does not know.
    for (const guest of [...others, fay]) await ann.admit(guest);
    await Promise.all(all.map((node, at) => node.answer("put", `k${at}`, "v")));
    for (const node of all) await until(async () => expect(await node.answer("count")).toBe(`${all.length}`));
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
    const [updated, joining] = [
      newNode({ ...IN_PROCESS, directory: eve.dataDirectory }),
      newNode({ ...IN_PROCESS, directory: late.dataDirectory }),
    ];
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

  if (isSoak) describeMishaps();
});

function describeMishaps(): void {
  const workshop = mkdtempSync(join(tmpdir(), "lattice-released-"));
  const counter = join(workshop, "counter");
  const counter2 = join(workshop, "counter2");

  beforeAll(() => {
    makeContribution({ directory: counter });
    makeContribution({ directory: counter2, edit: withReset });
  });
  afterAll(() => rmSync(workshop, { recursive: true, force: true }));

  it.each(["0.1", "0.3"] as const)(
    "meet by an invite with addresses for pages, on release %s",
    async (release) => {
      const [node, old] = [newNode(), newNode({ release })];
      await Promise.all([node.start("--browsers", "--announce", "wss://localhost:1/sync"), old.start()]);
      const { addresses } = await node.json<{ addresses: string[] }>("node", "status");
      expect(
        addresses.filter(isForBrowsers).map((address) => parseBrowserEndpoint(address)!.isTls),
      ).toContain(true);
      await node.answer("store", "create", "--root");
      await node.admit(old);
      await old.answer("put", "a", "1");
      await old.stop();
      await old.start();
      await expectSame(old, node);
    },
  );

  it.each([
    { way: "link", release: "0.1", shown: "0.1" },
    { way: "invite", release: "0.1", shown: "0.1" },
    { way: "link", release: "0.3", shown: "0.3.0" },
    { way: "invite", release: "0.3", shown: "0.3.0" },
  ] as const)(
    "bring the creator back after a lost disk, by $way from $release",
    async ({ way, release, shown }) => {
      const [ann, eve] = [newNode(IN_PROCESS), newNode({ release })];
      await Promise.all([ann.start(), eve.start()]);
      await ann.answer("store", "create", "--root");
      await ann.answer("put", "a", "1");
      await ann.admit(eve, "--role", "admin");
      const token = await (way === "link" ? ann : eve).answer("peer", way);
      await ann.kill();
      const back = await withIdentityOf(ann);
      await back.answer("join", token);
      await back.answer("put", "a", `${await back.answer("get", "a")}2`);
      await back.answer("store", "sync");
      expect(await eve.answer("get", "a")).toBe("12");
      expect((await back.answer("peer", "list")).split(/\s+/)).toContain(shown);
    },
  );

  it("never show a file as a value on release 0.1, which waits for its update", async () => {
    const [ann, eve] = [newNode(IN_PROCESS), newNode({ release: "0.1" })];
    await Promise.all([ann.start(), eve.start()]);
    await ann.answer("store", "create", "--root");
    const content = "x".repeat(600_000);
    expect((await ann.run(["put", "photo", "-"], content)).code).toBe(0);
    await eve.run(["join", await ann.answer("peer", "invite")]);
    await until(async () => expect(await eve.answer("store", "status")).toMatch(/update (?:it|this node)/));
    expect(await eve.run(["get", "photo"])).toMatchObject({ code: 1, out: "" });
    await eve.stop();
    const updated = newNode({ ...IN_PROCESS, directory: eve.dataDirectory });
    await updated.start();
    await updated.answer("store", "sync");
    expect(await updated.answer("get", "photo")).toBe(content);
  });

  it("agree on a revocation after release 0.1 is updated, which relays until then", async () => {
    const [ann, ben, cara] = [newNode(IN_PROCESS), newNode(IN_PROCESS), newNode(IN_PROCESS)];
    const eve = newNode({ release: "0.1" });
    await Promise.all([ann, ben, cara, eve].map((node) => node.start()));
    await Promise.all([eve.answer("node", "set-name", "eve"), cara.answer("node", "set-name", "cara")]);
    await ann.answer("store", "create", "--root");
    for (const guest of [eve, ben, cara]) await ann.admit(guest);
    await cara.answer("put", "kept", "1", "--wait", "3");
    await ann.answer("store", "sync");
    await ben.stop();

    expect(await ann.answer("peer", "revoke", "cara", "--dry-run")).toContain(
      "eve shows old values, and still syncs with cara, until it is updated",
    );
    expectRefusal(await ann.run(["peer", "revoke", "cara"]), /eve may show old values.*cannot be undone/);
    // The older node applies this write before the fence arrives, and must take it back after its update.
    await ann.stop();
    await cara.answer("put", "cut", "1");
    await cara.answer("store", "sync");
    await cara.stop();
    await eve.stop();
    await ann.start();
    await ann.answer("peer", "revoke", "cara", "--yes");
    await ann.answer("put", "later", "1");
    await eve.start();
    await until(() => ann.answer("store", "sync").then((text) => expect(text).toContain("(in sync)")));
    expect(await eve.answer("store", "status")).toMatch(/update (?:it to go on|this node)/);
    expect(await eve.answer("list")).toBe("KEY   VALUE\ncut   1\nkept  1");

    const right = "KEY    VALUE\nkept   1\nlater  1";
    await ann.stop();
    await ben.start();
    await until(async () => expect(await ben.answer("list")).toBe(right));
    await eve.stop();
    const updated = newNode({ ...IN_PROCESS, directory: eve.dataDirectory });
    await updated.start();
    await until(async () => expect(await updated.answer("list")).toBe(right));
    expect(await updated.digest()).toBe(await ben.digest());
  });

  it.each(["0.1", "0.3"] as const)(
    "use the new operations of a store type only after an upgrade, beside %s",
    async (release) => {
      const eve = newNode({ release });
      const ann = newNode();
      await Promise.all([eve.start("--types", counter), ann.start("--types", counter2)]);
      await eve.answer("store", "create", "score", "--root", "--type", "example:counter");
      await eve.answer("increment", "5");
      await eve.admit(ann, "--role", "admin");
      await ann.answer("increment", "2");
      const early = await ann.run(["reset"]);
      expect([early.code, early.err]).toEqual([
        1,
        expect.stringContaining("needs schema 2 of example:counter"),
      ]);
      await eve.answer("store", "sync");
      expect([await eve.answer("get"), await ann.answer("get")]).toEqual(["7", "7"]);

      await ann.answer("store", "upgrade", "--yes");
      await ann.answer("reset");
      await ann.run(["store", "sync"]);
      // Release 0.1 shows old values without being asked to.
      const stale = release === "0.1" ? [] : ["--stale"];
      expect([await eve.answer("get", ...stale), await ann.answer("get")]).toEqual(["7", "0"]);
      expect(await eve.answer("store", "status")).toMatch(/update (?:it to go on|this node)/);
      await eve.stop();

      // With the old store type, today's command waits as well, instead of showing old values.
      const waiting = newNode({ directory: eve.dataDirectory });
      await waiting.start("--types", counter);
      const read = await waiting.run(["get"]);
      expect([read.code, read.out, read.err]).toEqual([1, "", expect.stringContaining("update this node")]);
      expect(await waiting.answer("get", "--stale")).toBe("7");
      await waiting.stop();
      const updated = newNode({ directory: eve.dataDirectory });
      await updated.start("--types", counter2);
      expect(await updated.answer("get")).toBe("0");
    },
  );
}
