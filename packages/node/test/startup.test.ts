/** A node that works while its child stores are still closed. */
import { join } from "node:path";
import { admit, type Store } from "@lattice/kernel";
import {
  equalBytes,
  hlcToMs,
  signerFromSeed,
  systemClock,
  systemRandom,
  toHex,
  utf8,
  type Clock,
} from "@lattice/model";
import { openLmdbStorage } from "@lattice/storage";
import { describe, expect, it, vi } from "vitest";
import { INVENTORY_TABLES, type Node } from "../src/index.ts";
import { DIALS_AT_ONCE_MAX, START_DELAY_MS } from "../src/limits.ts";
import { createRoot, eventually, get, join2, Mesh, put, turns, until } from "./mesh.ts";

const HOUR_MS = 3_600_000;

/** With this clock, the background rests until a call needs all stores. */
function restingClock(aheadMs = 0): Clock {
  return {
    now: () => systemClock.now() + aheadMs,
    after: (ms, callback) => (ms === START_DELAY_MS ? () => {} : systemClock.after(ms, callback)),
  };
}

function restart(mesh: Mesh, name: string, aheadMs = 0): Promise<Node> {
  return mesh.node(name, { clock: restingClock(aheadMs), opensChildrenLater: true });
}

function openNames(node: Node): string[] {
  return node.entries().flatMap((entry) => (entry.store ? node.storeName(entry) : []));
}

async function createChild(node: Node, parent: Store, name: string): Promise<Store> {
  return (await node.createStore({ name, type: "", parent })).store!;
}

/** Ann and Ben have `notes`, with `a` and `b` below it, and `deep` below `b`. */
async function team(mesh: Mesh): Promise<{ ann: Node; ben: Node }> {
  const [ann, ben] = [await mesh.node("ann"), await mesh.node("ben")];
  const notes = await createRoot(ann);
  await createChild(ann, notes, "a");
  await createChild(ann, await createChild(ann, notes, "b"), "deep");
  await join2(ann, notes, ben);
  await eventually(() => openNames(ben).length === 4);
  return { ann, ben };
}

describe("a node that opens its child stores later", () => {
  it("opens only the store that is needed and those above it, and syncs them both ways", async () => {
    await using mesh = new Mesh();
    const { ann: before, ben } = await team(mesh);
    await before.close();
    await put(ben.open("deep"), "his", "1");
    const ann = await restart(mesh, "ann");
    await ann.whenOpen("deep");
    const [hers, his] = [ann.open("deep"), ben.open("deep")];
    await put(hers, "hers", "2");
    await until(
      [hers, his],
      async () => (await get(hers, "his")) === "1" && (await get(his, "hers")) === "2",
    );
    expect(openNames(ann)).toEqual(["notes", "b", "deep"]);
    await ann.whenStarted();
    expect(openNames(ann)).toHaveLength(4);
  });

  it("lets a member's session wait for its store instead of refusing it", async () => {
    await using mesh = new Mesh();
    const { ann: before, ben } = await team(mesh);
    await before.close();
    const ann = await restart(mesh, "ann");
    await eventually(() => ann.livePeers().length === 1);
    await put(ben.open("a"), "k", "v");
    const synced = ben.sync(ben.open("a"));
    await turns();
    expect(openNames(ann)).toEqual(["notes"]);
    await ann.whenStarted();
    expect(await synced).toMatchObject([{ error: "", same: true }]);
    expect(await get(ann.open("a"), "k")).toBe("v");
  });

  it("can be closed while sessions and calls wait", async () => {
    await using mesh = new Mesh();
    await (await team(mesh)).ann.close();
    const ann = await restart(mesh, "ann");
    await eventually(() => ann.livePeers().length === 1);
    await turns();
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
    const path = join(mesh.directoryOf("ann"), "meta.db");
    const inventory = openLmdbStorage({ path, tables: [...INVENTORY_TABLES], durability: "journal" });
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
    mesh.network.cut(ann.self, before.self);
    await before.departures.leave(before.open("notes"));
    await before.close();
    mesh.network.heal(ann.self, before.self);
    const ben = await restart(mesh, "ben");
    await eventually(() => ben.departures.stateOf(ben.open("notes"))?.kind === "left");
    expect(ann.open("notes").system.isFormerMember(ben.self)).toBe(true);
  });

  it("corrects the times in all stores together, although only one was open", async () => {
    await using mesh = new Mesh();
    const { ann: before, ben } = await team(mesh);
    await before.close();
    mesh.network.cut(before.self, ben.self);
    const wrong = await restart(mesh, "ann", HOUR_MS);
    await wrong.whenStarted();
    for (const name of ["a", "deep"]) await put(wrong.open(name), "k", "early");
    await wrong.close();
    mesh.network.heal(before.self, ben.self);
    const ann = await restart(mesh, "ann");
    await ann.whenOpen("a");
    await put(ann.open("a"), "k", "late");
    await ann.sync(ann.open("a"));
    await ann.settleTimes(ann.open("a"));
    const [a, deep] = [ben.open("a"), ben.open("deep")];
    await until([a, deep], async () => (await get(a, "k")) === "late" && (await get(deep, "k")) === "early");
    for (const { log } of [a, deep]) expect(hlcToMs(log.head.maxTimestamp)).toBeLessThan(Date.now() + 60_000);
  });
});

it("in a large team, a node first dials the members that it has seen last", async () => {
  await using mesh = new Mesh();
  const { ann: before, ben } = await team(mesh);
  const others = Array.from({ length: 10 * DIALS_AT_ONCE_MAX }, () => signerFromSeed(systemRandom.bytes(32)));
  await Promise.all(others.map(({ publicKey }) => admit(before.open("notes"), publicKey)));
  await Promise.all([before.close(), ben.close()]);
  const dialled: Uint8Array[] = [];
  const transportOf = mesh.network.transport.bind(mesh.network);
  vi.spyOn(mesh.network, "transport").mockImplementation((self) => {
    const transport = transportOf(self);
    const open = transport.open.bind(transport);
    transport.open = (peer, ...rest) => {
      dialled.push(peer);
      return open(peer, ...rest);
    };
    return transport;
  });
  await mesh.node("ann");
  await eventually(() => dialled.length > 0);
  expect(equalBytes(dialled[0]!, ben.self)).toBe(true);
});
