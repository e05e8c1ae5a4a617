/** What the commands show about a store that three nodes write to. */
import { once } from "node:events";
import { createInterface } from "node:readline";
import { beforeAll, describe, expect, it } from "vitest";
import { expectVerified, IN_PROCESS, sharedNode, type Daemon } from "../harness/daemons/index.ts";
import { until } from "../harness/until.ts";

const alice = sharedNode(IN_PROCESS);
const bob = sharedNode(IN_PROCESS);
const carol = sharedNode(IN_PROCESS);
const store = "shared";

beforeAll(async () => {
  await Promise.all(
    [alice, bob, carol].map((node, at) => node.answer("node", "set-name", ["alice", "bob", "carol"][at]!)),
  );
  await alice.createWithoutAccount(store);
  await bob.joinWithoutAccount(await alice.answer("peer", "invite"));
  await carol.joinWithoutAccount(await alice.answer("peer", "invite", "--role", "admin"));
  await syncAll(alice, bob, carol);
});

/** Twice, so that what the first gets from the last also reaches the others. */
async function syncAll(...nodes: readonly Daemon[]): Promise<void> {
  for (const node of [...nodes, ...nodes]) await node.answer("store", "sync", "--store", store);
}

describe("after two concurrent writes", () => {
  beforeAll(async () => {
    // The two writes must be concurrent.
    await Promise.all([alice.stop(), carol.stop()]);
    await bob.answer("put", "color", "blue");
    await bob.stop();
    await carol.start();
    await carol.answer("put", "color", "red");
    await Promise.all([alice.start(), bob.start()]);
    await syncAll(alice, bob, carol);
  });

  it("a conflict is reported until a new value resolves it", async () => {
    const { heads } = await alice.json<{ heads: { value: string }[] }>("inspect", "color");
    expect(heads.map(({ value }) => value).sort()).toEqual(["blue", "red"]);
    const { out, err } = await alice.run(["get", "color"]);
    expect(out.trimEnd()).toBe(heads[0]!.value);
    expect(err).toContain("conflict");
    await alice.answer("put", "color", "purple");
    await syncAll(alice, bob, carol);
    for (const node of [alice, bob, carol]) {
      expect(await node.run(["get", "color"])).toEqual({ code: 0, out: "purple\n", err: "" });
    }
  });

  it("store history draws the branches, latest first", async () => {
    const drawing = await alice.answer("store", "history", "--limit", "0");
    const lines = drawing.split("\n").filter((line) => line.includes("*"));
    expect(lines[0]).toMatch(/alice.*purple/);
    expect(lines.at(-1)).toMatch(/genesis/);
    expect(drawing).toMatch(/^├/m);
    expect(drawing).toMatch(/bob.*"value":"blue"/);
    expect(drawing).toMatch(/carol.*"value":"red"/);
    expect(drawing).toMatch(/admit bob as writer/);
    const { intentions } = await alice.json<{ intentions: unknown[] }>("store", "history", "--limit", "0");
    expect(lines).toHaveLength(intentions.length);
  });

  it("debug prints tips, log, intention, floating, forks and digest", async () => {
    const tips = await bob.json<{ tips: { name: string; seq: number; id: string }[] }>("debug", "tips");
    // The keys of the two invites have no name.
    expect(tips.tips.map(({ name }) => name).sort()).toEqual(["", "", "alice", "bob", "carol"]);
    expect(await bob.answer("debug", "tips")).toMatch(/AUTHOR +(NAME +)?SEQ +/);

    const log = (await bob.answer("debug", "log", "--limit", "0")).split("\n");
    const status = await bob.json<{ intention_count: number; floating_count: number }>("store", "status");
    expect(log).toHaveLength(status.intention_count);
    expect(log[0]).toMatch(/^1 .*genesis/);

    const hash = /^\S+\s+([0-9a-f]{8})/.exec(log.at(-1)!)![1]!;
    expect(await bob.answer("debug", "intention", hash)).toContain(hash);
    expect(await bob.answer("debug", "floating")).toBe("");
    expect(status.floating_count).toBe(0);
    expect(await bob.answer("debug", "forks")).toBe("");
    expect(await bob.answer("debug", "digest", "--verbose")).toContain(await carol.digest());
  });

  it("store status and store verify agree with the peers", async () => {
    await expectVerified(carol);
    const verified = await carol.json<{ peers: { name: string; verdict: string }[] }>("store", "verify");
    const verdicts = Object.fromEntries(verified.peers.map(({ name, verdict }) => [name, verdict]));
    expect(verdicts).toEqual({ alice: "same", bob: "same" });
    expect(await carol.answer("store", "status")).toMatch(/member count +3/);
  });
});

it("watch --json prints the writes of other nodes", async () => {
  await alice.answer("put", "news/1", "old");
  const watching = bob.spawn("watch", "news/", "--json");
  const ended = once(watching, "close");
  const lines = createInterface({ input: watching.stdout })[Symbol.asyncIterator]();
  const next = async () => JSON.parse((await lines.next()).value as string) as Record<string, unknown>;
  await alice.answer("store", "sync");
  let event = await next();
  while (event["kind"] !== "ready") {
    expect(event).toMatchObject({ kind: "put", key: "news/1", value: "old" });
    event = await next();
  }
  await alice.answer("put", "news/2", "fresh");
  event = await next();
  // A change from before can arrive if it happened while the stream was starting.
  while (event["key"] === "news/1") event = await next();
  expect(event).toMatchObject({ kind: "put", key: "news/2", value: "fresh", conflicted: false });
  // Carol can delete only a value that has reached her too.
  await until(async () => expect(await carol.answer("get", "news/2")).toBe("fresh"));
  await carol.answer("delete", "news/2");
  expect(await next()).toMatchObject({ kind: "delete", key: "news/2" });
  watching.kill("SIGTERM");
  expect(await ended).toEqual([0, null]);
});
