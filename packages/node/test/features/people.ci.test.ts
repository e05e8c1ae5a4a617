import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { verifyStore } from "@lattice/kernel";
import { adviceIn, reasonOf, say, toHex } from "@lattice/model";
import { DEVICES_MAX, Role } from "@lattice/systemstore";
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
import { ownActor } from "../../src/features/membership/people/actor.ts";
import { admission } from "../../src/features/membership/people/enrolment.ts";
import type { Node, RoleRequest } from "../../src/index.ts";
import { exported, imported } from "../backups.ts";

const STORES = ["notes", "child"];
const { signal } = new AbortController();

async function device(mesh: Mesh, name: string, person?: string): Promise<Node & { phrase: string }> {
  const node = await mesh.node(name);
  await node.setName(name);
  const phrase = person === undefined ? "" : await node.people.newPhrase();
  if (person !== undefined) await node.people.create({ phrase, name: person });
  return Object.assign(node, { phrase });
}

/** Ann owns the stores, and Ben has the role. Both have a phrase. */
async function team(mesh: Mesh, role = Role.WRITER) {
  const ann = await device(mesh, "laptop", "Ann");
  const ben = await device(mesh, "desk", "Ben");
  const root = await createRoot(ann);
  await createChild(ann, root);
  await share(ann, root, ben, role);
  await syncAll(ann, ben);
  return { ann, ben };
}

async function addDevice(mesh: Mesh, by: Node, name: string): Promise<Node> {
  const node = await device(mesh, name);
  await redeem(node, (await by.people.addDevice(by.open("notes"))).token);
  await syncAll(node, by, node);
  return node;
}

async function recover(node: Node, via: Node, phrase: string): Promise<void> {
  await redeem(node, via.link(via.open("notes")), phrase);
}

async function syncAll(...nodes: Node[]) {
  for (const node of nodes) await syncStoresOf(node, STORES);
}

async function expectAgreement(...nodes: Node[]) {
  await syncAll(...nodes, ...nodes);
  for (const name of STORES) {
    for (const node of nodes) expect((await verifyStore(node.open(name))).problems).toEqual([]);
    expect(new Set(nodes.map((node) => toHex(node.open(name).state!.digest()))).size).toBe(1);
  }
}

function roles(at: Node): Record<string, string> {
  const members = at.open("notes").system.members();
  return Object.fromEntries(members.map(({ name, role }) => [name, Role[role].toLowerCase()]));
}

function remove(by: Node, member: Node, more: Partial<RoleRequest> & { force?: boolean } = {}) {
  return by.roles.remove(by.open("notes"), { member: member.self, force: true, signal, ...more });
}

function removeDevice(by: Node, member: Node, more: Parameters<typeof remove>[2] = {}) {
  return remove(by, member, { device: { keep: [] }, ...more });
}

function change(by: Node, member: Node, role: Role, more: Partial<RoleRequest> = {}) {
  return by.roles.change(by.open("notes"), { member: member.self, role, ...more });
}

async function putAll(node: Node, key: string) {
  for (const name of STORES) await put(node.open(name), key, "v");
}

async function has(node: Node, key: string): Promise<boolean[]> {
  return Promise.all(STORES.map(async (name) => (await get(node.open(name), key)) !== undefined));
}

/** A time after all writes so far, and before all later ones. */
async function nextMs(mesh: Mesh): Promise<number> {
  const ms = mesh.clock.now() + 1;
  await mesh.pass(2);
  return ms;
}

describe("a device", () => {
  it("joins the person of a reader, without an admin", async () => {
    await using mesh = new Mesh();
    const { ann, ben } = await team(mesh, Role.READER);
    await ann.close();
    const phone = await addDevice(mesh, ben, "phone");
    expect(roles(phone)).toEqual({ Ann: "owner", "Ben (desk)": "reader", "Ben (phone)": "reader" });
    expect([phone.people.name, phone.people.hasPhrase]).toEqual(["Ben", false]);
    const back = await mesh.node("laptop");
    await expectAgreement(back, ben, phone);
    await removeDevice(ben, phone);
    await expectAgreement(back, ben);
    expect(roles(back)).toEqual({ Ann: "owner", "Ben (desk)": "reader" });
    expect(back.warnings()).toEqual([]);
  });

  it("is added in a plain store, and cannot remove an older one", async () => {
    await using mesh = new Mesh();
    const ann = await device(mesh, "ann");
    await ann.createStore({ name: "child", type: "", parent: await createRoot(ann) });
    const phone = await addDevice(mesh, ann, "phone");
    expect(roles(phone)).toEqual({ ann: "owner", "ann (phone)": "owner" });
    await expect(removeDevice(phone, ann)).rejects.toThrow("ann is older than this node");
  });

  it("that is stolen loses its later writes and the devices that it has added", async () => {
    await using mesh = new Mesh();
    const { ann, ben } = await team(mesh);
    const phone = await addDevice(mesh, ben, "phone");
    await putAll(phone, "honest");
    const sinceMs = await nextMs(mesh);
    await putAll(phone, "stolen");
    const extra = await addDevice(mesh, phone, "extra");
    await putAll(extra, "extra");
    await syncAll(extra, phone, ben, ann);
    expect((await removeDevice(ben, phone, { sinceMs })).devices).toEqual([phone.self, extra.self]);
    await expectAgreement(ann, ben);
    expect(roles(ann)).toEqual({ Ann: "owner", "Ben (desk)": "writer" });
    expect([await has(ben, "honest"), await has(ben, "stolen"), await has(ben, "extra")]).toEqual([
      [true, true],
      [false, false],
      [false, false],
    ]);
  });

  it("that a writer has removed loses what it writes to a child before an admin is back", async () => {
    await using mesh = new Mesh();
    const { ann, ben } = await team(mesh);
    const phone = await addDevice(mesh, ben, "phone");
    await putAll(phone, "honest");
    await syncAll(phone, ann);
    await ben.close();
    await ann.close();
    await phone.close();
    const desk = await mesh.node("desk");
    await removeDevice(desk, phone);
    await desk.close();
    await nextMs(mesh);
    const laptop = await mesh.node("laptop");
    const thief = await mesh.node("phone");
    await putAll(thief, "stolen");
    await syncAll(thief);
    await thief.close();
    await expectAgreement(await mesh.node("desk"), laptop);
    expect([await has(laptop, "honest"), await has(laptop, "stolen")]).toEqual([
      [true, true],
      [false, false],
    ]);
  });

  it("that a writer has removed keeps its writes in a child, although the admin cuts before it has them", async () => {
    await using mesh = new Mesh();
    const { ann, ben } = await team(mesh);
    const phone = await addDevice(mesh, ben, "phone");
    await syncAll(ann);
    await ann.close();
    await putAll(phone, "honest");
    await syncAll(phone);
    await removeDevice(ben, phone);
    const records = [...ben.open("notes").log.records({ from: 2 })];
    const root = records.map(({ intention, signature }) => ({ body: intention.body, signature }));
    await Promise.all([phone.close(), ben.close()]);
    const laptop = await mesh.node("laptop");
    await laptop.open("notes").ingest(root);
    await mesh.until(() => laptop.open("child").system.firstCuts().length > 0);
    const desk = await mesh.node("desk");
    await expectAgreement(desk, laptop);
    expect([await has(laptop, "honest"), await has(desk, "honest")].flat()).not.toContain(false);
  });

  it("that a promotion has missed is shown to admins", async () => {
    await using mesh = new Mesh();
    const { ann, ben } = await team(mesh);
    await ben.close();
    await change(ann, ben, Role.ADMIN);
    await ann.close();
    const desk = await mesh.node("desk");
    await addDevice(mesh, desk, "phone");
    const laptop = await mesh.node("laptop");
    await syncAll(laptop);
    expect(laptop.warnings().map((each) => say(each))).toEqual([
      expect.stringContaining("Ben (phone) has a lower role"),
    ]);
    await change(laptop, ben, Role.ADMIN);
    expect(laptop.warnings()).toEqual([]);
  });

  it("that a promotion has missed gets a role between its own and that of its person", async () => {
    await using mesh = new Mesh();
    const { ann, ben } = await team(mesh, Role.READER);
    await ben.close();
    await change(ann, ben, Role.ADMIN);
    await ann.close();
    await addDevice(mesh, await mesh.node("desk"), "phone");
    const laptop = await mesh.node("laptop");
    await syncAll(laptop);
    expect(roles(laptop)).toMatchObject({ "Ben (desk)": "admin", "Ben (phone)": "reader" });
    await change(laptop, ben, Role.WRITER);
    expect(roles(laptop)).toMatchObject({ "Ben (desk)": "writer", "Ben (phone)": "writer" });
  });

  it("stays out if its person is promoted at the same time", async () => {
    await using mesh = new Mesh();
    const { ann, ben } = await team(mesh);
    const phone = await addDevice(mesh, ben, "phone");
    await syncAll(ann);
    await Promise.all([phone.close(), ben.close()]);
    await change(ann, ben, Role.ADMIN);
    await ann.close();
    const desk = await mesh.node("desk");
    await removeDevice(desk, phone);
    await expectAgreement(await mesh.node("laptop"), desk);
    expect(roles(desk)).toEqual({ Ann: "owner", "Ben (desk)": "admin" });
  });
});

describe("a phrase", () => {
  it("removes the oldest device, even after its thief has removed the others, and brings the owner back", async () => {
    await using mesh = new Mesh();
    const { ann, ben } = await team(mesh);
    const phone = await addDevice(mesh, ann, "phone");
    await putAll(ann, "from laptop");
    await putAll(phone, "from phone");
    await syncAll(ann, phone, ben);
    const sinceMs = await nextMs(mesh);
    await putAll(ann, "stolen");
    await removeDevice(ann, phone, { sinceMs: 1 });
    await syncAll(ben);
    await ann.close();
    expect(await has(ben, "from phone")).toEqual([false, false]);

    const refusal = await removeDevice(phone, ann, { sinceMs }).catch((error: unknown) => error);
    expect(adviceIn(reasonOf(refusal)).map(({ kind }) => kind)).toEqual(["give-phrase"]);
    await expect(removeDevice(phone, ann, { phrase: ben.phrase })).rejects.toThrow("not the recovery phrase");
    await removeDevice(phone, ann, { sinceMs, phrase: ann.phrase });
    await mesh.until(() => ben.open("notes").system.isMember(phone.self));
    await expectAgreement(phone, ben);
    await phone.close();

    const fresh = await device(mesh, "new");
    await recover(fresh, ben, ann.phrase);
    await syncAll(fresh);
    await removeDevice(fresh, phone, { phrase: ann.phrase });
    await expectAgreement(fresh, ben);
    expect(roles(ben)).toEqual({ "Ann (new)": "owner", Ben: "writer" });
    expect([fresh.people.name, fresh.people.hasPhrase]).toEqual(["Ann", true]);
    expect([
      await has(fresh, "from laptop"),
      await has(fresh, "from phone"),
      await has(fresh, "stolen"),
    ]).toEqual([
      [true, true],
      [true, true],
      [false, false],
    ]);
  });

  it("brings the owner back although a thief has added many devices, archived the store and raised its level", async () => {
    await using mesh = new Mesh();
    const { ann, ben } = await team(mesh);
    const root = ann.open("notes");
    const sinceMs = await nextMs(mesh);
    const seat = { genesisHash: root.genesisHash, person: root.system.personOf(ann.self), role: Role.OWNER };
    const flood = Array.from({ length: DEVICES_MAX + 1 }, (_, at) =>
      admission(mesh.signer(`flood ${at}`), seat, {}),
    );
    await ownActor(root).write(flood);
    await ann.lifecycle.setStatus(ann.entryOf(root), "archived");
    await root.raise({ level: 99 });
    await ben.sync(ben.open("notes"));
    await ann.close();
    expect(ben.open("notes").system.devicesOf(ann.self)).toHaveLength(DEVICES_MAX - 1);
    const fresh = await device(mesh, "new");
    await recover(fresh, ben, ann.phrase);
    await removeDevice(fresh, ann, { sinceMs, phrase: ann.phrase });
    await fresh.sync(fresh.open("notes"));
    expect(roles(ben)).toEqual({ "Ann (new)": "owner", Ben: "writer" });
    await put(ben.open("notes"), "k", "v");
    expect(await get(ben.open("notes"), "k")).toBe("v");
  });

  it("and a backup bring the owner back while no member is reachable", async () => {
    await using mesh = new Mesh();
    const { ann, ben } = await team(mesh);
    await putAll(ann, "old");
    const file = await exported(ann);
    await Promise.all([ann.close(), ben.close()]);
    const fresh = await device(mesh, "new");
    await imported(fresh, file);
    await recover(fresh, fresh, ann.phrase);
    await expect(removeDevice(fresh, ann, { phrase: ann.phrase, force: false })).rejects.toThrow(
      "comes from a backup",
    );
    const restored = fresh.open("notes");
    const request = { member: ben.self, phrase: ann.phrase, signal };
    await expect(fresh.roles.change(restored, { ...request, role: Role.READER })).rejects.toThrow(
      "comes from a backup",
    );
    await expect(fresh.roles.handOver(restored, request)).rejects.toThrow("comes from a backup");
    await putAll(fresh, "new");
    const desk = await mesh.node("desk");
    await recover(fresh, desk, ann.phrase);
    await expectAgreement(fresh, desk);
    expect([roles(desk)["Ann (new)"], await has(desk, "old"), await has(desk, "new")]).toEqual([
      "owner",
      [true, true],
      [true, true],
    ]);
  });

  it("and a backup do not let a person leave before a sync, which would cut their later writes", async () => {
    await using mesh = new Mesh();
    const { ann, ben } = await team(mesh);
    const file = await exported(ben);
    await putAll(ben, "later");
    await syncAll(ben, ann);
    await Promise.all([ann.close(), ben.close()]);
    const fresh = await device(mesh, "new");
    await imported(fresh, file);
    await recover(fresh, fresh, ben.phrase);
    const request = { phrase: ben.phrase, force: false, signal };
    await expect(fresh.roles.removeOwnKeys(fresh.open("notes"), request)).rejects.toThrow(
      "comes from a backup",
    );
  });

  it("brings back a device that has left, without the warning of an earlier refusal", async () => {
    await using mesh = new Mesh();
    const { ann } = await team(mesh);
    const phone = await addDevice(mesh, ann, "phone");
    const root = phone.open("notes");
    await phone.departures.leave(root);
    await ann.sync(ann.open("notes"));
    await phone.sync(root);
    // Ben's answer is late, so his refusal is the last that the phone has heard from him.
    mesh.network.cut("phone", "desk");
    await recover(phone, ann, ann.phrase);
    expect([phone.departures.stateOf(root), phone.storeWarnings(root)]).toEqual([undefined, []]);
  });

  it("is in no file", async () => {
    await using mesh = new Mesh({ hasRealDisks: true });
    const { ann } = await team(mesh);
    await ann.close();
    const files = readdirSync(mesh.directoryOf("laptop"), { recursive: true, withFileTypes: true });
    const contents = files
      .filter((each) => each.isFile())
      .map((each) => readFileSync(join(each.parentPath, each.name)));
    expect(contents.some((bytes) => bytes.includes("laptop"))).toBe(true);
    expect(contents.some((bytes) => bytes.includes(ann.phrase.split(" ", 2).join(" ")))).toBe(false);
  });

  it("hands first place over", async () => {
    await using mesh = new Mesh();
    const { ann, ben } = await team(mesh);
    await expect(ann.roles.handOver(ann.open("notes"), { member: ben.self })).rejects.toThrow(
      "give the phrase",
    );
    expect(roles(ann)).toEqual({ Ann: "owner", Ben: "writer" });
    await putAll(ann, "before");
    await ann.roles.handOver(ann.open("notes"), { member: ben.self, phrase: ann.phrase });
    await expectAgreement(ann, ben);
    expect(roles(ben)).toEqual({ Ann: "admin", Ben: "owner" });
    await remove(ben, ann);
    expect([roles(ben), await has(ben, "before")]).toEqual([{ Ben: "owner" }, [true, true]]);
    await expect(recover(await device(mesh, "new"), ben, ann.phrase)).rejects.toThrow("no present member");
  });

  it.each(["online", "offline"])(
    "hands over a store that can be pruned while the heir is %s",
    async (heir) => {
      await using mesh = new Mesh();
      const { ann, ben } = await team(mesh);
      await ann.createStore({ name: "log", type: "", parent: ann.open("notes"), windowMs: 86_400_000 });
      await put(ann.open("log"), "k", "v");
      if (heir === "offline") await ben.close();
      await ann.roles.handOver(ann.open("notes"), { member: ben.self, phrase: ann.phrase });
      if (heir === "online") await mesh.until(() => ann.open("log").system.firstCuts().length > 0);
      await ann.pruning.prune(ann.open("log"), { isErasure: true, force: true, signal });
      const owner = heir === "online" ? ben : await mesh.node("desk");
      await mesh.until(() =>
        owner.entries().some(({ store }) => store?.isOpen && store.history.snapshot !== undefined),
      );
      await owner.sync(owner.open("log"));
      expect(await get(owner.open("log"), "k")).toBe("v");
      expect((await verifyStore(owner.open("log"))).problems).toEqual([]);
    },
  );

  it("removes a thief with a warning that its erasure no longer counts", async () => {
    await using mesh = new Mesh();
    const { ann } = await team(mesh);
    const phone = await addDevice(mesh, ann, "phone");
    await ann.createStore({ name: "log", type: "", parent: ann.open("notes"), windowMs: 86_400_000 });
    await put(ann.open("log"), "k", "v");
    const sinceMs = await nextMs(mesh);
    await ann.pruning.prune(ann.open("log"), { isErasure: true, force: true, signal });
    await phone.sync(phone.open("notes"));
    const warningsOf = async (more: Partial<RoleRequest>) =>
      (await removeDevice(phone, ann, { phrase: ann.phrase, ...more })).warnings?.map((each) => say(each));
    const warning = expect.stringMatching(/^the cut includes an erasure of "log" by Ann \(laptop\), /);
    expect(await warningsOf({ isDryRun: true })).toEqual([]);
    expect(await warningsOf({ sinceMs, isDryRun: true })).toEqual([
      warning,
      'this cuts 1 write of Ann (laptop) in "notes"',
    ]);
    expect(await warningsOf({ sinceMs })).toContainEqual(expect.stringContaining("it has gone back"));
    expect(await warningsOf({ sinceMs, isDryRun: true })).toEqual([]);
  });

  it("lowers the role of its whole person", async () => {
    await using mesh = new Mesh();
    const { ann, ben } = await team(mesh, Role.ADMIN);
    const phone = await addDevice(mesh, ben, "phone");
    await expect(change(ben, ben, Role.WRITER)).rejects.toThrow("give the phrase");
    await change(phone, phone, Role.WRITER, { phrase: ben.phrase });
    await expectAgreement(ann, ben, phone);
    const fresh = await device(mesh, "new");
    await recover(fresh, ann, ben.phrase);
    expect(new Set(Object.values(roles(fresh)))).toEqual(new Set(["owner", "writer"]));
  });
});

describe("a person", () => {
  it("goes with all devices and the phrase, and returns without a device that was removed alone", async () => {
    await using mesh = new Mesh();
    const { ann, ben } = await team(mesh);
    const phone = await addDevice(mesh, ben, "phone");
    const tablet = await addDevice(mesh, ben, "tablet");
    const open = await ben.people.addDevice(ben.open("notes"));
    await removeDevice(ben, tablet);
    await syncAll(ann);
    expect((await remove(ann, phone)).devices).toEqual([ben.self, phone.self]);
    expect(roles(ann)).toEqual({ Ann: "owner" });
    expect(ann.open("notes").system.invite(open.secretHash)?.revoked).toBe(true);
    await expect(recover(await device(mesh, "new"), ann, ben.phrase)).rejects.toThrow("no present member");
    await ann.roles.readmit(ann.open("notes"), phone.self, undefined);
    await recover(await device(mesh, "newer"), ann, ben.phrase);
    expect(roles(ann)).toEqual({
      Ann: "owner",
      "Ben (desk)": "writer",
      "Ben (phone)": "writer",
      "Ben (newer)": "writer",
    });
  });

  it("comes back with a new invite", async () => {
    await using mesh = new Mesh();
    const { ann, ben } = await team(mesh);
    await remove(ann, ben);
    await share(ann, ann.open("notes"), ben, Role.READER);
    await recover(await device(mesh, "new"), ann, ben.phrase);
    expect(roles(ann)).toEqual({ Ann: "owner", "Ben (desk)": "reader", "Ben (new)": "reader" });
  });

  it("whom a removed admin has invited stays with its phrase, if the admitted are kept", async () => {
    await using mesh = new Mesh();
    const { ann, ben } = await team(mesh, Role.ADMIN);
    const sinceMs = await nextMs(mesh);
    const cara = await device(mesh, "pc", "Cara");
    await share(ben, ben.open("notes"), cara);
    await syncAll(cara);
    await putAll(cara, "k");
    await syncAll(cara, ann);
    const { cut } = await remove(ann, ben, { sinceMs, keepsAdmitted: true });
    expect(cut?.admitted.map(({ name, isCut }) => [name, isCut])).toEqual([["Cara", true]]);
    await recover(await device(mesh, "new"), ann, cara.phrase);
    await expectAgreement(ann, cara);
    expect([Object.keys(roles(ann)).length, await has(ann, "k")]).toEqual([3, [true, true]]);
    expect(roles(ann)["Cara (new)"]).toBe("writer");
  });
});

describe("an invite", () => {
  it("is accepted by a reader, with its full role", async () => {
    await using mesh = new Mesh();
    const { ann, ben } = await team(mesh, Role.READER);
    const token = await invite(ann, ann.open("notes"), Role.ADMIN);
    await syncAll(ben);
    await ann.close();
    const cara = await device(mesh, "cara");
    await put(await redeem(cara, token), "k", "v");
    expect(roles(cara)).toEqual({ Ann: "owner", Ben: "reader", cara: "admin" });
    await expect(redeem(await device(mesh, "dan"), token)).rejects.toThrow("used by somebody else");
  });

  it("that is used twice keeps the use that its inviter has seen, and admins hear of the other", async () => {
    await using mesh = new Mesh();
    const { ann, ben } = await team(mesh);
    const token = await invite(ann, ann.open("notes"));
    await syncAll(ben);
    await ann.close();
    const dan = await device(mesh, "dan");
    await put(await redeem(dan, token), "dan", "v");
    await syncAll(dan);
    await Promise.all([dan.close(), ben.close()]);
    const laptop = await mesh.node("laptop");
    await redeem(await device(mesh, "cara"), token);
    await expectAgreement(await mesh.node("desk"), laptop);
    expect(roles(laptop)).toEqual({ Ann: "owner", Ben: "writer", cara: "writer" });
    expect(laptop.warnings().map((each) => say(each))).toEqual([
      expect.stringContaining("dan has joined with an invite that was used or closed"),
    ]);
    await laptop.roles.readmit(laptop.open("notes"), dan.self, undefined);
    expect(await get(laptop.open("notes"), "dan")).toBe("v");
  });

  it("ends with the role of its inviter", async () => {
    await using mesh = new Mesh();
    const { ann, ben } = await team(mesh, Role.ADMIN);
    const token = await invite(ben, ben.open("notes"));
    await syncAll(ann);
    await ben.close();
    await change(ann, ben, Role.WRITER);
    await expect(redeem(await device(mesh, "cara"), token)).rejects.toMatchObject({ code: "invite-invalid" });
  });
});
