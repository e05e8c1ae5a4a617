import { say } from "@lattice/model";
import { daemon } from "@lattice/proto";
import { acceptSession, SYNC_PROTOCOL } from "@lattice/sync";
import { decodeStoreLink, encodeStoreLink, Role } from "@lattice/systemstore";
import { describe, expect, it } from "vitest";
import { Mesh } from "../../../../test/harness/nodes/mesh.ts";
import {
  createChild,
  createRoot,
  get,
  put,
  redeem,
  share,
  syncStoresOf,
} from "../../../../test/harness/nodes/steps.ts";
import type { Node } from "../../src/index.ts";

const NAMES = ["ann", "ben", "cat"] as const;
const STORES = ["notes", "child", "grandchild"];

function syncAll(node: Node): Promise<void> {
  return syncStoresOf(node, STORES);
}

/** Ann has created the stores, and everybody has written to each. */
async function team(mesh: Mesh) {
  const nodes = { ann: await mesh.node("ann"), ben: await mesh.node("ben"), cat: await mesh.node("cat") };
  const { ann, ben, cat } = nodes;
  for (const name of NAMES) await nodes[name].setName(name);
  const root = await createRoot(ann);
  await createChild(ann, root);
  await createChild(ann, ann.open("child"), "grandchild");
  await share(ann, root, ben, Role.ADMIN);
  await share(ann, root, cat);
  for (const name of NAMES) await syncAll(nodes[name]);
  for (const name of NAMES) {
    for (const store of STORES) await put(nodes[name].open(store), name, "before");
    await syncAll(nodes[name]);
  }
  return nodes;
}

async function loseDisk(mesh: Mesh, node: Node): Promise<Node> {
  const device = mesh.device(node.name);
  await device.stop();
  device.loseDisk();
  return device.start();
}

async function joinWarnings(node: Node, link: string): Promise<string[]> {
  const all = [];
  for await (const { warnings = [] } of node.join(link)) all.push(...warnings);
  return all.map((warning) => say(warning));
}

function linkOf(node: Node): string {
  return node.link(node.open("grandchild"));
}

it.each([
  ["ann", "cat"],
  ["cat", "ann"],
] as const)(
  "%s returns with a link from %s, who is offline by then, and continues all logs",
  async (lost, away) => {
    await using mesh = new Mesh();
    const nodes = await team(mesh);
    const link = linkOf(nodes[away]);
    await nodes[away].close();
    const back = await loseDisk(mesh, nodes[lost]);
    expect(await joinWarnings(back, link)).toEqual([expect.stringContaining(`not connected: ${away};`)]);
    expect(back.name).toBe(lost);
    for (const store of STORES)
      await put(back.open(store), lost, `${await get(back.open(store), lost)} and after`);
    const late = await mesh.node(away);
    await syncAll(late);
    for (const store of STORES)
      expect([await get(late.open(store), lost), late.open(store).log.forkCount()]).toEqual([
        "before and after",
        0,
      ]);
    expect(back.warnings()).toEqual([]);
  },
);

it.each(["ann", "cat"] as const)(
  "%s returns with an invite, and cannot write before the first sync",
  async (lost) => {
    await using mesh = new Mesh();
    const nodes = await team(mesh);
    const back = await loseDisk(mesh, nodes[lost]);
    const { token } = await nodes.ben.invite(nodes.ben.open("notes"), { role: Role.READER, expiresInMs: 0 });
    const early: unknown[] = [];
    for await (const { stage, entry } of back.join(token))
      if (stage === "admitted") early.push(await put(entry!.store!, "k", "v").catch(String));
    expect(early).toEqual([expect.stringContaining("until its earlier writes are back")]);
    for (const store of STORES) await put(back.open(store), "k", "v");
    await syncAll(back);
    expect(STORES.map((store) => nodes.ben.open(store).log.forkCount())).toEqual([0, 0, 0]);
  },
);

it("a link admits no stranger and leaves no store behind", async () => {
  await using mesh = new Mesh();
  const nodes = await team(mesh);
  const link = linkOf(nodes.cat);
  const stranger = await mesh.node("stranger");
  await expect(redeem(stranger, link)).rejects.toMatchObject({ code: "permission-denied" });
  for (const name of NAMES) await nodes[name].close();
  await expect(redeem(stranger, link)).rejects.toMatchObject({ code: "unavailable" });
  expect(stranger.entries()).toEqual([]);
});

it("a member that closes the first channel is asked again", async () => {
  await using mesh = new Mesh();
  const { ann, ben } = await team(mesh);
  const link = decodeStoreLink(linkOf(ben))!;
  const busy = mesh.transport("busy");
  let count = 0;
  busy.handle(SYNC_PROTOCOL, (channel) =>
    count++ === 0 ? channel.abort() : void acceptSession(channel, { clock: mesh.clock, admit: () => false }),
  );
  const members = [{ peer: busy.self, addresses: busy.addresses() }];
  await expect(redeem(ann, encodeStoreLink({ ...link, members }))).rejects.toThrow(
    "it does not know this node",
  );
});

it("a damaged or forged link is rejected, and so is one to a child", async () => {
  await using mesh = new Mesh();
  const { ann, ben } = await team(mesh);
  const { genesis, members } = decodeStoreLink(linkOf(ben))!;
  const { intention, signature } = ben.open("child").log.at(1);
  const forged = [genesis.body, intention.body].map((body) =>
    encodeStoreLink({ members, genesis: { body, signature: signature! } }),
  );
  for (const link of [linkOf(ben).slice(0, -3), ...forged])
    await expect(redeem(ann, link)).rejects.toMatchObject({ code: "invite-invalid" });
});

it("a link changes nothing for a node that has the store", async () => {
  await using mesh = new Mesh();
  const { ann, ben } = await team(mesh);
  expect(await redeem(ann, linkOf(ben))).toBe(ann.open("notes"));
  expect(ann.warnings()).toEqual([]);
});

it("a return whose contact disappears continues with another one", async () => {
  await using mesh = new Mesh();
  const { ann, ben, cat } = await team(mesh);
  const back = await loseDisk(mesh, ann);
  mesh.cut(back, cat);
  const opened = new AbortController();
  const cut = (async () => {
    for await (const { kind } of back.events.subscribe(opened.signal))
      if (kind === "store-opened") return mesh.cut(back, ben);
  })();
  await expect(redeem(back, linkOf(ben))).rejects.toThrow("the first sync");
  await cut;
  await expect(back.returns.resume(back.entries()[0]!.store!)).rejects.toThrow("join again");
  mesh.heal(back, cat);
  expect(await get(await redeem(back, linkOf(ben)), "ann")).toBe("before");
  expect(back.warnings()).toEqual([]);
});

it("a keeper that only a link names gets no writes, and no lasting session", async () => {
  await using mesh = new Mesh();
  const ann = await mesh.node("ann");
  const stranger = await mesh.node("stranger");
  const { client } = mesh.device("ann");
  await client.node.createTeam({ name: "flat" });
  const { genesis } = decodeStoreLink((await client.store.link({ store: "flat" })).link)!;
  const stores = [
    daemon.ExportedStore.create({ genesis: genesis.body, genesisSignature: genesis.signature }),
  ];
  const { entry } = await stranger.importer.finish(daemon.ExportHeader.create({ stores }));
  const members = [{ peer: stranger.self, addresses: stranger.addresses(), isKeeper: true }];
  await ann.findByLink(encodeStoreLink({ genesis, members }));
  const { dialCount } = mesh.network;
  await mesh.pass(120_000);
  expect([entry.store!.log.head.wseq, ann.livePeers(), ann.keepersOf(ann.open("flat"))]).toEqual([1, [], []]);
  expect(dialCount).toBeGreaterThan(0);
});

it("a stranger that a link names gets no writes, even if the log is still here", async () => {
  await using mesh = new Mesh();
  const nodes = await team(mesh);
  const { genesis } = decodeStoreLink(linkOf(nodes.ben))!;
  for (const name of NAMES) await nodes[name].close();
  mesh.device("ann").disk.remove("meta");
  const ann = await mesh.node("ann");
  const stranger = await mesh.node("stranger");
  const stores = [
    daemon.ExportedStore.create({ genesis: genesis.body, genesisSignature: genesis.signature }),
  ];
  const { entry } = await stranger.importer.finish(daemon.ExportHeader.create({ stores }));
  const store = await redeem(
    ann,
    encodeStoreLink({ genesis, members: [{ peer: stranger.self, addresses: stranger.addresses() }] }),
  );
  expect(await stranger.sync(entry.store!)).toMatchObject([{ error: "", same: false }]);
  expect([await get(store, "ann"), entry.store!.log.head.wseq]).toEqual(["before", 1]);
  await expect(put(store, "k", "v")).rejects.toThrow("sync with a member");
  await redeem(ann, linkOf(await mesh.node("ben")));
  await put(store, "k", "v");
  await mesh.until(() => ann.livePeers().length === 1);
  expect(entry.store!.log.head.wseq).toBe(1);
});

it("a member that is returning itself does not end the wait", async () => {
  await using mesh = new Mesh();
  const { ann, ben, cat } = await team(mesh);
  await cat.close();
  ben.open("child").gate.set("returning", () => ({ kind: "returning", waitsFor: "sync", holders: [] }));
  const back = await loseDisk(mesh, ann);
  expect(await joinWarnings(back, linkOf(ben))).toContainEqual(
    expect.stringMatching(/^store child: .*has the whole store/),
  );
  ben.open("child").gate.set("returning", undefined);
  await syncAll(back);
  expect(back.warnings()).toEqual([]);
});

it("an old child that arrives after the return waits too, but a new one does not", async () => {
  await using mesh = new Mesh();
  const { ann, ben, cat } = await team(mesh);
  await cat.close();
  await createChild(ann, ann.open("notes"), "late");
  await ann.sync(ann.open("notes"));
  await ben.close();
  const back = await loseDisk(mesh, ann);
  await redeem(back, linkOf(await mesh.node("cat")));
  const { store } = await back.createStore({ name: "new", type: "", parent: back.open("child") });
  await put(store!, "k", "v");
  const events = back.events.subscribe(new AbortController().signal);
  void mesh.node("ben");
  for await (const { kind } of events) if (kind === "store-opened") break;
  await expect(put(back.open("late"), "k", "v")).rejects.toThrow("until its earlier writes are back");
  await mesh.until(() => back.warnings().length === 0);
});

describe.each(["notes", "grandchild"])("if only a member that is away has the last write to %s", (name) => {
  /** Ben loses the write, but keeps Cat's receipt for it. */
  async function waiting(mesh: Mesh) {
    const { ann, cat, ben: first } = await team(mesh);
    const { disk } = mesh.device("ben");
    await first.close();
    const old = disk.image();
    await put(ann.open(name), "last", "kept");
    await ann.holdings.wait(ann.open(name), ({ length }) => length === 2, { timeoutMs: 60_000 });
    const second = await mesh.node("ben");
    await syncAll(second);
    const back = await loseDisk(mesh, ann);
    await Promise.all([second.close(), cat.close()]);
    disk.restore(new Map([...old, ["meta", disk.image().get("meta")!]]));
    expect(await joinWarnings(back, linkOf(await mesh.node("ben")))).toEqual([
      expect.stringContaining("connect to cat, or resume writes"),
    ]);
    return back;
  }

  it("that store waits for the member, also after a restart", async () => {
    await using mesh = new Mesh();
    await (await waiting(mesh)).close();
    const ann = await mesh.node("ann");
    await syncAll(ann);
    await expect(put(ann.open(name), "k", "v")).rejects.toThrow("connect to cat");
    await put(ann.open("child"), "k", "v");
    await mesh.node("cat");
    await mesh.until(() => ann.warnings().length === 0);
    await put(ann.open(name), "k", "v");
    expect([await get(ann.open(name), "last"), ann.open(name).log.forkCount()]).toEqual(["kept", 0]);
  });

  it("the user can accept a fork, which loses nothing", async () => {
    await using mesh = new Mesh();
    const ann = await waiting(mesh);
    expect(await ann.returns.resume(ann.open("notes"))).toBe(1);
    await put(ann.open(name), "k", "v");
    const cat = await mesh.node("cat");
    await syncAll(cat);
    const store = cat.open(name);
    expect([await get(store, "last"), await get(store, "k"), store.log.forkCount()]).toEqual([
      "kept",
      "v",
      1,
    ]);
    expect(ann.warnings()).toEqual([]);
  });
});
