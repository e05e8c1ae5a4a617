/** Nodes of the releases meet what they do not know: newer addresses, files, revocations and schemas, and a lost disk. */
import { join } from "node:path";
import { beforeAll, describe, expect, it } from "vitest";
import { isForBrowsers, parseBrowserEndpoint } from "../../packages/net/src/index.ts";
import { makeContribution } from "../e2e/types/contributed-type.ts";
import { expectRefusal, expectSame, IN_PROCESS, newNode, withIdentityOf } from "../harness/daemons/index.ts";
import { effort } from "../harness/effort.ts";
import { suiteDirectory } from "../harness/temporary-directory.ts";
import { until } from "../harness/until.ts";

const RETURNS = [
  { way: "invite", release: "0.1", shown: "0.1" },
  { way: "link", release: "0.3", shown: "0.3.0" },
  { way: "link", release: "0.1", shown: "0.1" },
  { way: "invite", release: "0.3", shown: "0.3.0" },
] as const;

describe("nodes of today and of the releases", () => {
  it.each(["0.1", "0.3"] as const)(
    "meet by an invite with addresses for pages, on release %s",
    async (release) => {
      const node = newNode();
      const old = newNode({ release });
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

  // The first two cases have each way and each release once.
  it.each(effort(RETURNS.slice(0, 2), [...RETURNS]))(
    "bring the creator back after a lost disk, by $way from $release",
    async ({ way, release, shown }) => {
      const ann = newNode(IN_PROCESS);
      const eve = newNode({ release });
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
    const ann = newNode(IN_PROCESS);
    const eve = newNode({ release: "0.1" });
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
    const ann = newNode(IN_PROCESS);
    const ben = newNode(IN_PROCESS);
    const cara = newNode(IN_PROCESS);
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
});

describe("nodes with different versions of a store type", () => {
  const workshop = suiteDirectory();
  const counter = join(workshop, "counter");
  const counter2 = join(workshop, "counter2");

  beforeAll(() => {
    makeContribution({ directory: counter });
    makeContribution({ directory: counter2, edit: withReset });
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
});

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
