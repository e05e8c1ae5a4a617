/** A node that works while its child stores are still closed. */
import { admit } from "@lattice/kernel";
import { hlcToMs, signerFromSeed, toHex, utf8, type Clock } from "@lattice/model";
import type { Transport } from "@lattice/net";
import { describe, expect, it, vi, type MockInstance } from "vitest";
import { Mesh } from "../../../test/harness/nodes/mesh.ts";
import {
  createChild,
  createRoot,
  get,
  invite,
  put,
  redeem,
  share,
} from "../../../test/harness/nodes/steps.ts";
import { INVENTORY_TABLES, type Node } from "../src/index.ts";
import { DIALS_AT_ONCE_MAX, START_DELAY_MS } from "../src/limits.ts";

const HOUR_MS = 3_600_000;

function restart(mesh: Mesh, name: string): Promise<Node> {
  return mesh.node(name, { opensChildrenLater: true, wrap: ({ clock }) => ({ clock: resting(clock) }) });
}

/** With this clock, the background rests until a call needs all stores. */
function resting(clock: Clock): Clock {
  return {
    now: () => clock.now(),
    after: (ms, callback) => (ms === START_DELAY_MS ? () => {} : clock.after(ms, callback)),
  };
}

function openNames(node: Node): string[] {
  return node.entries().flatMap((entry) => (entry.store ? node.storeName(entry) : []));
}

/** Ann and Ben have `notes`, with `a` and `b` below it, and `deep` below `b`. */
async function team(mesh: Mesh): Promise<{ ann: Node; ben: Node }> {
  const ann = await mesh.node("ann");
  const ben = await mesh.node("ben");
  const notes = await createRoot(ann);
  await createChild(ann, notes, "a");
  await createChild(ann, await createChild(ann, notes, "b"), "deep");
  await share(ann, notes, ben);
  await mesh.until(() => openNames(ben).length === 4);
  return { ann, ben };
}

describe("a node that opens its roots later", () => {
  it.each(["member", "newcomer", "command"])("opens all stores for a %s", async (caller) => {
    await using mesh = new Mesh();
    const { ann: before, ben } = await team(mesh);
    const token = await invite(before, before.open("notes"));
    await ben.close();
    const ann = await mesh.node("ann", {
      opensRootsLater: true,
      wrap: ({ clock }) => ({ clock: resting(clock) }),
    });
    await mesh.pass(1_000);
    expect(openNames(ann)).toEqual([]);
    if (caller === "member") await mesh.node("ben").then(() => mesh.until(() => ann.livePeers().length > 0));
    else if (caller === "newcomer") await redeem(await mesh.node("cara"), token);
    else await mesh.device("ann").client.store.digest({ store: "notes" });
    expect(openNames(ann)).toHaveLength(4);
  });
});

describe("a node that opens its child stores later", () => {
  it("opens only the store that is needed and those above it, and syncs them both ways", async () => {
    await using mesh = new Mesh();
    const { ann: before, ben } = await team(mesh);
    await before.close();
    await put(ben.open("deep"), "his", "1");
    const ann = await restart(mesh, "ann");
    await ann.whenOpen("deep");
    const hers = ann.open("deep");
    const his = ben.open("deep");
    await put(hers, "hers", "2");
    await mesh.until(async () => (await get(hers, "his")) === "1" && (await get(his, "hers")) === "2");
    expect(openNames(ann)).toEqual(["notes", "b", "deep"]);
    await ann.whenStarted();
    expect(openNames(ann)).toHaveLength(4);
  });

  it("lets a member's session wait for its store instead of refusing it", async () => {
    await using mesh = new Mesh();
    const { ann: before, ben } = await team(mesh);
    await before.close();
    const ann = await restart(mesh, "ann");
    await mesh.until(() => ann.livePeers().length === 1);
    await put(ben.open("a"), "k", "v");
    const synced = ben.sync(ben.open("a"));
    await mesh.pass(100);
    expect(openNames(ann)).toEqual(["notes"]);
    await ann.whenStarted();
    expect(await synced).toMatchObject([{ error: "", same: true }]);
    expect(await get(ann.open("a"), "k")).toBe("v");
  });

  it("can be closed while sessions and calls wait", async () => {
    await using mesh = new Mesh();
    await (await team(mesh)).ann.close();
    const ann = await restart(mesh, "ann");
    await mesh.until(() => ann.livePeers().length === 1);
    await mesh.pass(100);
    const waiting = ann.whenOpen("a");
    await ann.close();
    await expect(waiting).resolves.toBeUndefined();
  });

  it("knows the names that closed stores gave themselves, so it never picks one of two", async () => {
    await using mesh = new Mesh();
    const { ann: before } = await team(mesh);
    const rename = (from: string, name: string) =>
      before.open(from).submitSystem({ oneofKind: "setName", setName: { name } });
    await rename("deep", "notes");
    await rename("a", "first");
    await before.close();
    const ann = await restart(mesh, "ann");
    expect(() => ann.resolve("notes")).toThrow(/could be/);
    await ann.whenOpen("first");
    expect(openNames(ann)).toEqual(["notes", "first"]);
    await ann.whenOpen("no such store");
    expect(openNames(ann)).toHaveLength(4);
  });

  it("opens all stores first if it does not know their names, as after an update", async () => {
    await using mesh = new Mesh();
    const { ann: before } = await team(mesh);
    const key = utf8(`store-name/${toHex(before.open("a").id)}`);
    await before.close();
    const inventory = mesh.device("ann").disk.open("meta", INVENTORY_TABLES);
    expect(inventory.transaction((table) => table("settings").delete(key))).toBe(true);
    await inventory.close();
    const first = await restart(mesh, "ann");
    expect(openNames(first)).toHaveLength(4);
    await first.close();
    expect(openNames(await restart(mesh, "ann"))).toEqual(["notes"]);
  });

  it("finishes leaving without waiting for the background", async () => {
    await using mesh = new Mesh();
    const { ann, ben: before } = await team(mesh);
    mesh.cut(ann, before);
    await before.departures.leave(before.open("notes"));
    await before.close();
    mesh.heal(ann, before);
    const ben = await restart(mesh, "ben");
    await mesh.until(() => ben.departures.stateOf(ben.open("notes"))?.kind === "left");
    expect(ann.open("notes").system.isFormerMember(ben.self)).toBe(true);
  });

  it("corrects the times in all stores together, although only one was open", async () => {
    await using mesh = new Mesh();
    const { ann: before, ben } = await team(mesh);
    await before.close();
    mesh.cut(before, ben);
    mesh.device("ann").clock.jump(HOUR_MS);
    const wrong = await restart(mesh, "ann");
    await wrong.whenStarted();
    for (const name of ["a", "deep"]) await put(wrong.open(name), "k", "early");
    await wrong.close();
    mesh.device("ann").clock.correct();
    mesh.heal(before, ben);
    const ann = await restart(mesh, "ann");
    await ann.whenOpen("a");
    await put(ann.open("a"), "k", "late");
    await ann.sync(ann.open("a"));
    await ann.settleTimes(ann.open("a"));
    const a = ben.open("a");
    const deep = ben.open("deep");
    await mesh.until(async () => (await get(a, "k")) === "late" && (await get(deep, "k")) === "early");
    for (const { log } of [a, deep])
      expect(hlcToMs(log.head.maxTimestamp)).toBeLessThan(mesh.clock.now() + 60_000);
  });
});

it("in a large team, a node first dials the members that it has seen last", async () => {
  await using mesh = new Mesh();
  const { ann: before, ben } = await team(mesh);
  const others = Array.from({ length: 10 * DIALS_AT_ONCE_MAX }, () => signerFromSeed(mesh.random.bytes(32)));
  await Promise.all(others.map(({ publicKey }) => admit(before.open("notes"), publicKey)));
  await Promise.all([before.close(), ben.close()]);
  let open: MockInstance<Transport["open"]>;
  await mesh.node("ann", { wrap: ({ transport }) => void (open = vi.spyOn(transport, "open")) });
  await mesh.until(() => open.mock.calls.length > 0);
  expect(open!.mock.calls[0]![0]).toEqual(ben.self);
});
