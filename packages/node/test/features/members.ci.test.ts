import { existsSync } from "node:fs";
import { join } from "node:path";
import { syncStores, verifyStore, admit, type Store } from "@lattice/kernel";
import { formatStoreId, say, toHex } from "@lattice/model";
import { makeAppeal, verifyAppeal } from "@lattice/sync";
import { Role } from "@lattice/systemstore";
import { describe, expect, it } from "vitest";
import { Mesh } from "../../../../test/harness/nodes/mesh.ts";
import {
  createChild,
  createRoot,
  get,
  invite,
  put,
  redeem,
  share,
  syncStoresOf,
} from "../../../../test/harness/nodes/steps.ts";
import type { Node } from "../../src/index.ts";

const STORES = ["notes", "child", "grandchild"];
const DAY_MS = 86_400_000;
const NONE = Role.UNSPECIFIED;

function syncAll(node: Node, stores = STORES): Promise<void> {
  return syncStoresOf(node, stores);
}

/** Ann owns three nested stores, Ben is an admin, and Cat has the given role. */
async function team(mesh: Mesh, role = Role.WRITER) {
  const nodes = { ann: await mesh.node("ann"), ben: await mesh.node("ben"), cat: await mesh.node("cat") };
  const { ann, ben, cat } = nodes;
  for (const [name, node] of Object.entries(nodes)) await node.setName(name);
  const root = await createRoot(ann);
  await createChild(ann, root);
  await createChild(ann, ann.open("child"), "grandchild");
  await share(ann, root, ben, Role.ADMIN);
  await share(ann, root, cat, role);
  for (const node of [ann, ben, cat]) await syncAll(node);
  return nodes;
}

function roleOf(at: Node, member: Node): Role {
  return at.open("notes").system.roleNow(member.self);
}

function change(by: Node, member: Node, role: Role, more = {}) {
  return by.roles.change(by.open("notes"), { member: member.self, role, ...more });
}

async function values(node: Node): Promise<(string | undefined)[]> {
  return Promise.all(STORES.map((name) => get(node.open(name), "k")));
}

async function putAll(node: Node, value: string) {
  for (const name of STORES) await put(node.open(name), "k", value);
}

/** Resolves as soon as the child has a cut for the revocation with this name. */
async function untilCut(child: Store, name: Uint8Array): Promise<void> {
  const { promise, resolve } = Promise.withResolvers<void>();
  const check = () => {
    if (child.system.cutOf(name) !== undefined) resolve();
  };
  const stopListening = child.listen({ systemChanged: check });
  check();
  await promise;
  stopListening();
}

async function expectAgreement(...nodes: Node[]) {
  for (const node of nodes) await syncAll(node);
  for (const name of STORES) {
    for (const node of nodes) expect((await verifyStore(node.open(name))).problems).toEqual([]);
    expect(new Set(nodes.map((node) => toHex(node.open(name).state!.digest()))).size).toBe(1);
  }
}

it("stores that an admin has paused with a raise go on when a revocation cuts it", async () => {
  await using mesh = new Mesh();
  const { ann, ben, cat } = await team(mesh);
  for (const name of STORES) await ben.open(name).raise({ level: 99 });
  await syncAll(ben);
  expect(cat.open("child").gate.find("needs-update")).toBeDefined();
  await change(ann, ben, NONE, { sinceMs: 1 });
  await putAll(ann, "v");
  await expectAgreement(ann, cat);
  expect(await values(cat)).toEqual(["v", "v", "v"]);
});

it("a step that needs an admin names that role at once, and writes nothing", async () => {
  await using mesh = new Mesh();
  const { ann, cat } = await team(mesh, Role.READER);
  const parent = cat.open("notes");
  const create = () => cat.createStore({ name: "x", type: "", parent });
  await expect(create()).rejects.toThrow("a reader cannot create a child store, which needs the role admin");
  await expect(admit(parent, mesh.signer("dan").publicKey)).rejects.toThrow("needs the role admin");
  await change(ann, cat, Role.WRITER);
  await syncAll(cat);
  await expect(create()).rejects.toThrow("a writer cannot create a child store, which needs the role admin");
  expect([...parent.system.ops()].filter(({ op }) => op.op.oneofKind === "childAdd")).toHaveLength(1);
});

describe("a revocation", () => {
  it("takes back what a friend has accepted meanwhile, in all stores, and the member is told", async () => {
    await using mesh = new Mesh();
    const { ann, ben, cat } = await team(mesh);
    await putAll(cat, "before");
    await syncAll(cat);
    mesh.cut(ann, ben, cat);
    await change(ann, cat, NONE);
    await putAll(cat, "after");
    await syncAll(cat);
    expect(await values(ben)).toEqual(["after", "after", "after"]);
    mesh.heal(ann, ben);
    await expectAgreement(ann, ben);
    for (const node of [ann, ben]) expect(await values(node)).toEqual(["before", "before", "before"]);
    await putAll(ann, "secret");
    await syncAll(ann);
    await syncAll(cat);
    expect(await values(cat)).toEqual(["after", "after", "after"]);
    expect(cat.storeWarnings(cat.open("child")).map((each) => say(each))).toEqual([
      expect.stringContaining("ben says that ann has removed this node"),
    ]);
    for (const name of ["notes", "child"])
      await expect(put(cat.open(name), "k", "lost")).rejects.toMatchObject({
        code: "permission-denied",
        message: expect.stringMatching(/ann has removed this node.*ask an admin to readmit you$/),
      });
    expect(await values(cat)).toEqual(["after", "after", "after"]);
  });

  it("is remembered by the member across a restart, until a member accepts it again", async () => {
    await using mesh = new Mesh();
    const ann = await mesh.node("ann");
    const cat = await mesh.node("cat");
    await ann.setName("ann");
    await share(ann, await createRoot(ann), cat);
    const stateAt = (node: Node) => node.departures.stateOf(node.open("notes"));
    const restartOffline = async (node: Node): Promise<Node> => {
      await node.close();
      mesh.cut(ann, cat);
      return mesh.node("cat");
    };
    await change(ann, cat, NONE);
    await syncAll(cat, ["notes"]);
    await syncAll(cat, ["notes"]);
    const told = stateAt(cat);
    expect(told).toEqual({ kind: "removed", text: expect.stringMatching(/^ann has removed this node/) });
    const again = await restartOffline(cat);
    expect(stateAt(again)).toEqual(told);
    await expect(put(again.open("notes"), "k", "lost")).rejects.toThrow("takes no new writes");

    mesh.heal(ann, cat);
    await share(ann, ann.open("notes"), again);
    expect(stateAt(again)).toBeUndefined();
    await put(again.open("notes"), "k", "back");
    expect(stateAt(await restartOffline(again))).toBeUndefined();
  });

  it("keeps later writes from the member if a child store syncs before its root", async () => {
    await using mesh = new Mesh();
    const { ann, ben, cat } = await team(mesh);
    mesh.cut(ann, ben, cat);
    await change(ann, cat, NONE);
    await put(ann.open("child"), "k", "secret");
    await syncStores(ann.open("child"), ben.open("child"));
    expect([await get(ben.open("child"), "k"), roleOf(ben, cat)]).toEqual(["secret", Role.WRITER]);
    await syncAll(cat);
    expect(await get(cat.open("child"), "k")).toBeUndefined();
  });

  it("gets its cut in a child from an admin that holds the child", async () => {
    await using mesh = new Mesh();
    const { ann, ben, cat } = await team(mesh);
    await ann.lifecycle.syncChildren(ann.open("notes"), "none");
    await ann.lifecycle.delete(ann.resolve("child"), { force: false });
    await put(cat.open("grandchild"), "k", "before");
    await syncAll(cat);
    const { cut } = await change(ann, cat, NONE);
    expect(cut?.uncutChildren).toEqual(["child"]);
    const [name] = ann.open("notes").system.standingOf(cat.self)!.revocations;
    await mesh.until(() => ben.open("grandchild").system.cutOf(name!) !== undefined);
    expect(await get(ben.open("grandchild"), "k")).toBe("before");
    const later = await ben.createStore({ name: "later", type: "", parent: ben.open("child") });
    expect(later.store!.system.cutOf(name!)?.tips).toEqual([]);
  });

  it("that overtakes the member's last write in a child does not cut it", async () => {
    await using mesh = new Mesh();
    const { ann, ben, cat } = await team(mesh);
    const dan = await mesh.node("dan");
    await share(ann, ann.open("notes"), dan);
    for (const node of [dan, ben]) await syncAll(node);
    await ann.lifecycle.syncChildren(ann.open("notes"), "none");
    await ann.lifecycle.delete(ann.resolve("child"), { force: false });
    mesh.cut(cat, ann, ben, dan);
    mesh.cut(ann, ben, dan);
    await put(cat.open("child"), "k", "before");
    await mesh.pass(10);
    await change(ann, cat, NONE);
    const child = ben.open("child");

    await Promise.all([
      syncStores(cat.open("child"), dan.open("child")),
      syncStores(ann.open("notes"), ben.open("notes")),
    ]);
    expect(await get(child, "k")).toBeUndefined();
    await mesh.pass(10_000);

    expect(await get(child, "k")).toBe("before");
    const cuts = [...child.system.ops()].filter(({ op }) => op.op.oneofKind === "cut");
    expect(cuts).toHaveLength(1);
  });

  it("keeps a write in a child that is still on its way from another member", async () => {
    await using mesh = new Mesh();
    const { ann, ben, cat } = await team(mesh);
    const dan = await mesh.node("dan");
    await share(ann, ann.open("notes"), dan);
    for (const node of [dan, ben]) await syncAll(node);
    // Ann drops her copy of the child, so Ben has to write the cut there.
    await ann.lifecycle.syncChildren(ann.open("notes"), "none");
    await ann.lifecycle.delete(ann.resolve("child"), { force: false });
    const child = ben.open("child");

    // Cat's write can reach Ben only through Dan. Dan's packets to Ben are held up, but their session stays open.
    mesh.cut(cat, ann, ben);
    mesh.cut(ann, dan);
    mesh.network.cut("dan", "ben");
    await put(cat.open("child"), "k", "before");
    await syncStores(cat.open("child"), dan.open("child"));
    mesh.cut(cat, dan);

    // The revocation is dated after the write, and reaches Ben first.
    mesh.skip(1);
    await change(ann, cat, NONE);
    await syncAll(ann, ["notes"]);
    expect([roleOf(ben, cat), await get(child, "k")]).toEqual([NONE, undefined]);

    mesh.network.heal("dan", "ben");
    await ben.sync(child);
    const [name] = ann.open("notes").system.standingOf(cat.self)!.revocations;
    await untilCut(child, name!);

    expect(await get(child, "k")).toBe("before");
    const [lastWrite] = cat.open("child").history.local.tips(cat.self);
    expect(child.system.cutOf(name!)?.tips.map(toHex)).toEqual([toHex(lastWrite!.id)]);
  });

  it.each([false, true])(
    "from an earlier time cuts admissions, unless they are kept: %s",
    async (keepsAdmitted) => {
      await using mesh = new Mesh();
      const { ann, ben } = await team(mesh);
      await putAll(ben, "before");
      const sinceMs = mesh.clock.now() + 1;
      await mesh.pass(2);
      await putAll(ben, "after");
      const dan = await mesh.node("dan");
      await put(await share(ben, ben.open("notes"), dan), "dan", "here");
      await syncAll(dan);
      await syncAll(ben);
      const { cut } = await change(ann, ben, NONE, { sinceMs, isDryRun: true });
      expect(cut?.stores.map(({ cutCount }) => cutCount)).toEqual([3, 1, 1]);
      expect(cut?.admitted.map(({ isCut }) => isCut)).toEqual([true]);
      expect(roleOf(ann, ben)).toBe(Role.ADMIN);
      await change(ann, ben, NONE, { sinceMs, keepsAdmitted, force: !keepsAdmitted });
      await mesh.until(() => STORES.every((name) => ann.open(name).replica.projection.poisonCount() > 0));
      expect(await values(ann)).toEqual(["before", "before", "before"]);
      expect(await get(ann.open("notes"), "dan")).toBe(keepsAdmitted ? "here" : undefined);
      if (keepsAdmitted) return;
      expect(ann.warnings().map((each) => say(each))).toEqual([
        expect.stringContaining("readmit or revoke it"),
      ]);
      await ann.roles.readmit(ann.open("notes"), dan.self, undefined);
      expect(await get(ann.open("notes"), "dan")).toBe("here");
    },
  );

  it("is lifted by a new invite but not by an old one, and the writes in between stay cut", async () => {
    await using mesh = new Mesh();
    const { ann, ben, cat } = await team(mesh);
    const old = await invite(ann, ann.open("notes"));
    await change(ann, cat, NONE);
    await syncAll(ann);
    await put(cat.open("child"), "between", "x");
    await expect(redeem(cat, old)).rejects.toThrow("removed after the invite was made");
    await redeem(cat, await invite(ann, ann.open("notes")));
    await putAll(cat, "back");
    await expectAgreement(cat, ann, ben);
    expect(await values(ben)).toEqual(["back", "back", "back"]);
    expect(await get(ben.open("child"), "between")).toBeUndefined();
  });
});

describe("a node that has missed a readmission", () => {
  it("learns it from the member itself, if nobody else is online", async () => {
    await using mesh = new Mesh();
    const { ann, ben, cat } = await team(mesh);
    await change(ann, cat, NONE);
    await expectAgreement(ann, ben);
    await ben.close();
    await ann.roles.readmit(ann.open("notes"), cat.self, undefined);
    await expectAgreement(ann, cat);
    await ann.close();
    await putAll(cat, "back");
    const again = await mesh.node("ben");
    await mesh.until(() => roleOf(again, cat) === Role.WRITER);
    await expectAgreement(again, cat);
    expect(await values(again)).toEqual(["back", "back", "back"]);
  });

  it("accepts only a signed change of the members that it lacks, by a member", async () => {
    await using mesh = new Mesh();
    const { ann, ben, cat } = await team(mesh);
    const atAnn = ann.open("notes");
    const atCat = cat.open("notes");
    expect(verifyAppeal(atAnn, makeAppeal(atCat))).toBe(false);
    await ann.close();
    await change(ben, cat, Role.READER);
    await syncAll(cat);
    const appeal = makeAppeal(atCat);
    await Promise.all([ben.close(), cat.close()]);
    const back = await mesh.node("ann");
    expect(verifyAppeal(back.open("notes"), appeal)).toBe(true);
    expect(verifyAppeal(back.open("child"), appeal)).toBe(false);
    const forged = appeal.signatures.map((each) => each.map((byte, at) => (at === 0 ? byte ^ 1 : byte)));
    for (const signatures of [forged, forged.map(() => new Uint8Array(0))])
      expect(verifyAppeal(back.open("notes"), { ...appeal, signatures })).toBe(false);
    await change(back, ben, NONE);
    expect(verifyAppeal(back.open("notes"), appeal)).toBe(false);
  });
});

describe("leaving", () => {
  it.each([Role.READER, Role.WRITER])(
    "waits for a member, and keeps the last writes, with role %i",
    async (role) => {
      await using mesh = new Mesh();
      const { ann, ben, cat } = await team(mesh, role);
      await Promise.all([ann.close(), ben.close()]);
      if (role === Role.WRITER) await putAll(cat, "last");
      await cat.departures.leave(cat.open("notes"));
      expect(cat.departures.stateOf(cat.open("notes"))?.kind).toBe("leaving");
      await expect(put(cat.open("child"), "k", "late")).rejects.toMatchObject({ code: "permission-denied" });
      await cat.close();
      const again = await mesh.node("cat");
      const back = await mesh.node("ben");
      await mesh.until(() => again.departures.stateOf(again.open("notes"))?.kind === "left");
      expect(roleOf(back, cat)).toBe(NONE);
      expect(await values(back)).toEqual(STORES.map(() => (role === Role.WRITER ? "last" : undefined)));
      await back.roles.readmit(back.open("notes"), cat.self, undefined);
      await mesh.until(() => again.departures.stateOf(again.open("notes")) === undefined);
      expect(roleOf(again, cat)).toBe(role);
    },
  );

  it("is refused to the last owner", async () => {
    await using mesh = new Mesh();
    const { ann, ben } = await team(mesh);
    await expect(ann.departures.leave(ann.open("notes"))).rejects.toThrow("only owner");
    await change(ann, ben, Role.OWNER);
    await ann.departures.leave(ann.open("notes"));
    expect(ann.departures.stateOf(ann.open("notes"))?.kind).toBe("left");
    expect([roleOf(ben, ann), roleOf(ben, ben)]).toEqual([NONE, Role.OWNER]);
  });

  it("is cancelled with a warning if the node becomes the last owner meanwhile", async () => {
    await using mesh = new Mesh();
    const { ann, ben, cat } = await team(mesh);
    await change(ann, ben, Role.OWNER);
    await syncAll(ann);
    await ben.close();
    await ann.departures.leave(ann.open("notes"));
    await Promise.all([ann.close(), cat.close()]);
    const unaware = await mesh.node("ben");
    await unaware.departures.leave(unaware.open("notes"));
    await mesh.node("cat");
    await mesh.until(() => unaware.departures.stateOf(unaware.open("notes")) === undefined);
    await unaware.close();
    const again = await mesh.node("ben");
    const warnings = () => again.storeWarnings(again.open("child")).map((each) => say(each));
    const text =
      "this node has not left the store, because it is now the only owner: make another member an owner first, then leave again";
    expect(warnings()).toEqual([text]);
    expect(again.warnings().map((each) => say(each))).toEqual([expect.stringContaining(text)]);
    mesh.skip(8 * DAY_MS);
    expect(warnings()).not.toContain(text);
    mesh.skip(-8 * DAY_MS);
    await change(again, cat, Role.OWNER);
    expect(warnings()).not.toContain(text);
  });

  it("fails if the node learns during the call that it is the last owner", async () => {
    await using mesh = new Mesh();
    const { ann, ben, cat } = await team(mesh);
    await change(ann, ben, Role.OWNER);
    await syncAll(ann);
    mesh.cut(ben, ann, cat);
    await ann.departures.leave(ann.open("notes"));
    mesh.heal(ben, cat);
    await expect(ben.departures.leave(ben.open("notes"))).rejects.toThrow("only owner");
  });

  it("ends with a readmission, even if the node was removed before it could announce it", async () => {
    await using mesh = new Mesh();
    const { ann, ben, cat } = await team(mesh, Role.READER);
    await Promise.all([ben.close(), cat.close()]);
    await change(ann, cat, NONE);
    await ann.close();
    const again = await mesh.node("cat");
    await again.departures.leave(again.open("notes"));
    const back = await mesh.node("ann");
    await again.departures.leave(again.open("notes"));
    expect(again.departures.stateOf(again.open("notes"))?.kind).toBe("left");
    await back.roles.readmit(back.open("notes"), cat.self, undefined);
    await mesh.until(() => again.departures.stateOf(again.open("notes")) === undefined);
  });

  it("lets the node delete its copy by force if no member answers", async () => {
    await using mesh = new Mesh();
    const { ann, ben, cat } = await team(mesh);
    await Promise.all([ann.close(), ben.close()]);
    await cat.departures.leave(cat.open("notes"));
    await expect(cat.lifecycle.delete(cat.resolve("notes"), { force: false })).rejects.toThrow("or force it");
    await cat.lifecycle.delete(cat.resolve("notes"), { force: true });
    expect(cat.entries()).toEqual([]);
  });

  it("deletes the copy after 30 days", async () => {
    await using mesh = new Mesh({ hasRealDisks: true });
    const { cat } = await team(mesh);
    await putAll(cat, "last");
    const root = cat.open("notes");
    const directory = join(mesh.directoryOf("cat"), "stores", formatStoreId(root.id));
    await cat.departures.leave(root);
    mesh.skip(29 * DAY_MS);
    await cat.departures.advance(root);
    expect(existsSync(directory)).toBe(true);
    mesh.skip(2 * DAY_MS);
    await cat.departures.advance(root);
    expect([cat.entries(), existsSync(directory)]).toEqual([[], false]);
  });
});

describe("the status of a store", () => {
  it("closes the stores below it, and keeps what was written meanwhile", async () => {
    await using mesh = new Mesh();
    const { ann, ben, cat } = await team(mesh);
    mesh.cut(cat, ann, ben);
    await ben.lifecycle.setStatus(ben.resolve("child"), "archived");
    await putAll(cat, "meanwhile");
    mesh.heal(cat, ben);
    await syncAll(cat);
    await expect(get(cat.open("grandchild"), "k")).rejects.toThrow(
      'ben has archived the store "child" above',
    );
    expect(await get(cat.open("notes"), "k")).toBe("meanwhile");
    await expect(cat.lifecycle.setStatus(cat.resolve("child"), "active")).rejects.toThrow("a writer cannot");
    await ben.lifecycle.setStatus(ben.resolve("child"), "active");
    expect(await values(ben)).toEqual(["meanwhile", "meanwhile", "meanwhile"]);
  });

  it("is final after a destruction, and each member deletes its own copy", async () => {
    await using mesh = new Mesh();
    const { ann, ben } = await team(mesh);
    await expect(ben.lifecycle.setStatus(ben.resolve("child"), "destroyed")).rejects.toThrow("ask an owner");
    await expect(ann.lifecycle.delete(ann.resolve("child"), { force: true })).rejects.toThrow("in use");
    await ann.lifecycle.setStatus(ann.resolve("child"), "destroyed");
    await expect(ann.lifecycle.setStatus(ann.resolve("child"), "active")).rejects.toThrow("has destroyed");
    await ann.lifecycle.delete(ann.resolve("child"), { force: false });
    await syncAll(ben);
    await ann.close();
    expect([(await mesh.node("ann")).entries().length, ben.entries().length]).toEqual([1, 3]);
  });
});

it("a child that was deleted here comes back with this node's earlier writes, and without a fork", async () => {
  await using mesh = new Mesh();
  const { ann, ben, cat } = await team(mesh);
  mesh.cut(cat, ann, ben);
  await putAll(cat, "first");
  await cat.lifecycle.syncChildren(cat.open("notes"), "other-*, more");
  await expect(cat.lifecycle.delete(cat.resolve("child"), { force: false })).rejects.toThrow(
    "only on this node",
  );
  mesh.heal(cat, ann);
  await syncAll(cat);
  await cat.lifecycle.delete(cat.resolve("child"), { force: false });
  await cat.lifecycle.syncChildren(cat.open("notes"), "c*d");
  await syncAll(cat);
  await putAll(cat, "second");
  await expectAgreement(cat, ann);
  expect(STORES.map((name) => ann.open(name).log.forkCount())).toEqual([0, 0, 0]);
});
