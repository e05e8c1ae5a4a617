/** What level 4 gives a team with a keeper: invites for groups, phrases that come and go, and leaving as a person. */
import { toHex, type Hash, type PubKey } from "@lattice/model";
import {
  actorOf,
  admission,
  closingSteps,
  keyActor,
  ownActor,
  systemStep,
} from "@lattice/node/internal/people";
import { keyInviteId, KeyKind, Role, signNotice } from "@lattice/systemstore";
import { describe, expect, it, vi } from "vitest";
import { contentOf, join, put } from "../../../test/harness/nodes/client-steps.ts";
import type { Device } from "../../../test/harness/nodes/device.ts";
import { Mesh } from "../../../test/harness/nodes/mesh.ts";
import { founded, namesOn, onKeeper, recovered, started, TEAM, findingsOn, withPhrase } from "./scene.ts";

async function joined(mesh: Mesh, name: string, token: string): Promise<Device> {
  const device = await started(mesh, name);
  await join(device, token);
  return device;
}

async function linkOf({ client }: Device): Promise<string> {
  return (await client.store.link(TEAM)).link;
}

describe("an invite for a group", () => {
  it("admits its number of people at once, while only the keeper is online", async () => {
    await using mesh = new Mesh();
    const { ann } = await founded(mesh);
    await put(ann, "before");
    const { token } = await ann.client.store.invite({ ...TEAM, uses: 3 });
    await onKeeper(ann);
    await ann.stop();
    const [ben] = await withPhrase(mesh, "ben");
    const group = [ben, ...(await Promise.all(["cara", "dan"].map((name) => started(mesh, name))))];
    await Promise.all(group.map((each) => join(each, `https://app.example/join#${token}`)));
    await expect(joined(mesh, "eve", token)).rejects.toThrow("used");
    await mesh.pass(3_000);
    for (const each of group) await put(each, each.name);
    await ann.start();
    await mesh.pass(10_000);
    for (const each of [ann, ...group])
      expect(Object.keys(await contentOf(each))).toEqual(["before", "ben", "cara", "dan"]);
    expect((await ann.client.store.listInvites(TEAM)).invites).toMatchObject([
      { state: "used", uses: 3, usedCount: 3 },
    ]);
    expect([
      ann.node.open("team").status().forkCount,
      (await ann.client.store.status(TEAM)).forkCount,
    ]).toEqual([1, 0]);
    expect(findingsOn(ann)).toEqual([]);
  });

  it("ends with a removal, so that the removed does not return under a new key", async () => {
    await using mesh = new Mesh();
    const { ann } = await founded(mesh);
    const { token } = await ann.client.store.invite({ ...TEAM, uses: 5 });
    await joined(mesh, "ben", token);
    await joined(mesh, "cara", token);
    await mesh.pass(2_000);
    await ann.client.store.revoke({ ...TEAM, member: "ben" });
    await mesh.pass(2_000);
    await expect(joined(mesh, "ben again", token)).rejects.toThrow("withdrawn");
    expect(await namesOn(ann)).toEqual(["ann", "cara"]);
  });

  it("lets no removed member back in", async () => {
    await using mesh = new Mesh();
    const { ann, invite } = await founded(mesh);
    const ben = await invite("ben");
    await ann.client.store.revoke({ ...TEAM, member: "ben" });
    await mesh.pass(2_000);
    await expect(join(ben, (await ann.client.store.invite({ ...TEAM, uses: 2 })).token)).rejects.toThrow(
      "ask an admin to readmit you",
    );
  });

  it("brings back a person who has left, twice, without the keys that had gone before, until an admin removes them", async () => {
    await using mesh = new Mesh();
    const { ann } = await founded(mesh);
    const group = async () => (await ann.client.store.invite({ ...TEAM, uses: 5 })).token;
    const [ben, oldPhrase] = await withPhrase(mesh, "ben");
    await join(ben, await group());
    const sold = await recovered(mesh, "sold", { token: await linkOf(ann), phrase: oldPhrase });
    await sold.client.store.leave(TEAM);
    const { phrase } = await ben.client.node.newPhrase({});
    await ben.client.node.replacePhrase({ phrase, oldPhrase });
    await mesh.pass(2_000);
    const keys = () => {
      const { system } = ann.node.open("team");
      return [
        system.personOf(ben.self),
        ...system.recoveryKeysOf(ben.self),
        ...system.devicesOf(ben.self),
      ].map((key) => toHex(key));
    };
    const before = keys();
    expect(before).toHaveLength(3);
    const leave = () => ben.client.store.leaveAsPerson({ ...TEAM, phrase }).then(() => mesh.pass(2_000));
    for (const round of ["first", "second"]) {
      await leave();
      const token = await group();
      await expect(join(sold, token)).rejects.toThrow("no former device");
      await join(ben, token);
      await mesh.pass(2_000);
      await expect(join(sold, token)).rejects.toThrow("no former device");
      expect(keys(), round).toEqual(before);
    }
    await leave();
    await ann.client.store.revoke({ ...TEAM, member: "ben" });
    await expect(join(ben, await group())).rejects.toThrow("ask an admin to readmit you");
    const recover = async (name: string) => await recovered(mesh, name, { token: await linkOf(ann), phrase });
    await expect(recover("early")).rejects.toThrow("ask an admin to readmit you");
    await ann.client.store.readmit({ ...TEAM, member: "ben" });
    expect(keys()).toEqual(before);
    await recover("late");
  });

  it("can be withdrawn, and its users stay", async () => {
    await using mesh = new Mesh();
    const { ann } = await founded(mesh);
    const { token, invite } = await ann.client.store.invite({ ...TEAM, uses: 5 });
    await joined(mesh, "ben", token);
    await mesh.pass(2_000);
    await ann.client.store.uninvite({ ...TEAM, invite: toHex(invite) });
    await mesh.pass(2_000);
    await expect(joined(mesh, "cara", token)).rejects.toThrow("withdrawn");
    expect(await namesOn(ann)).toEqual(["ann", "ben"]);
  });

  it("loses no user to a closing that has not seen it", async () => {
    await using mesh = new Mesh();
    const { ann } = await founded(mesh);
    const { token, invite } = await ann.client.store.invite({ ...TEAM, uses: 5 });
    await onKeeper(ann);
    await ann.stop();
    const [ben] = await withPhrase(mesh, "ben");
    await join(ben, token);
    await mesh.pass(2_000);
    await put(ben, "work");
    await onKeeper(ben);
    await Promise.all([ben.stop(), mesh.keeper().stop()]);
    await ann.start();
    // A forced removal closes it like this, and so does an older node.
    const root = ann.node.open("team");
    const { key } = root.system.invite(invite as Hash)!;
    await ownActor(root).write(closingSteps(root, key as PubKey, mesh.random));
    mesh.keeper().start();
    await mesh.pass(60_000);
    expect(findingsOn(ann)).toEqual([
      expect.stringContaining("has joined with an invite that was used or closed"),
    ]);
    await ann.client.store.readmit({ ...TEAM, member: toHex(ben.self) });
    await ben.start();
    await mesh.until(async () => "work" in (await contentOf(ann)), 60_000);
    expect([await namesOn(ann), findingsOn(ann)]).toEqual([["ann", "ben"], []]);
  });

  it.each([
    [{ role: "admin", uses: 2 }, "only readers or writers"],
    [{ uses: 101 }, "1 to 100 people"],
  ])("is refused with %o", async (request, text) => {
    await using mesh = new Mesh();
    const { ann } = await founded(mesh);
    await expect(ann.client.store.invite({ ...TEAM, ...request })).rejects.toThrow(text);
  });
});

describe("a phrase", () => {
  it("can be added after the join", async () => {
    await using mesh = new Mesh();
    const { ann, invite } = await founded(mesh);
    await put(ann, "before");
    const ben = await invite("ben");
    const { phrase } = await ben.client.node.newPhrase({});
    expect(await ben.client.node.createPerson({ phrase, name: "ben" })).toMatchObject({
      uncovered: [],
      warnings: [expect.stringContaining("can remove only the devices that you add from now on")],
    });
    await mesh.pass(2_000);
    const token = await linkOf(ben);
    await Promise.all([ann.stop(), ben.stop()]);
    const short = phrase.replace(/(\w{4})\w+/g, "$1");
    const tablet = await recovered(mesh, "tablet", { token, phrase: short });
    await mesh.until(async () => "before" in (await contentOf(tablet)));
  });

  it("can be replaced, and the old one then opens nothing", async () => {
    await using mesh = new Mesh();
    const { ann } = await founded(mesh);
    const [ben, oldPhrase] = await withPhrase(mesh, "ben");
    await join(ben, (await ann.client.store.invite(TEAM)).token);
    const { phrase } = await ben.client.node.newPhrase({});
    expect((await ben.client.node.replacePhrase({ phrase })).warnings).toEqual([
      expect.stringContaining("still works"),
    ]);
    expect((await ben.client.node.replacePhrase({ phrase, oldPhrase })).warnings).toEqual([]);
    await mesh.pass(60_000);
    await put(ben, "later");
    const token = await linkOf(ben);
    await onKeeper(ben);
    await ben.stop();
    await expect(recovered(mesh, "spy", { token, phrase: oldPhrase })).rejects.toThrow("no present member");
    const tablet = await recovered(mesh, "tablet", { token, phrase });
    await mesh.until(async () => "later" in (await contentOf(tablet)));
    expect(await namesOn(ann)).toEqual(["ann", "ben", "ben (tablet)"]);
  });

  it("that was replaced gives no device to a thief that has used it later", async () => {
    await using mesh = new Mesh();
    const { ann, invite } = await founded(mesh);
    const [ben, oldPhrase] = await withPhrase(mesh, "ben");
    const cara = await invite("cara");
    await join(ben, (await ann.client.store.invite(TEAM)).token);
    await mesh.pass(2_000);
    const token = await linkOf(cara);
    await Promise.all([ann.stop(), cara.stop(), mesh.keeper().stop()]);
    await ben.client.node.replacePhrase({ phrase: (await ben.client.node.newPhrase({})).phrase, oldPhrase });
    await ben.stop();
    await mesh.pass(2_000);
    await cara.start();
    await recovered(mesh, "spy", { token, phrase: oldPhrase });
    await ben.start();
    await mesh.pass(60_000);
    await Promise.all([cara.stop(), mesh.device("spy").stop(), ann.start()]);
    await mesh.pass(60_000);
    expect(await namesOn(ann)).toEqual(["ann", "ben", "cara"]);
  });

  it("that was replaced gives no device to a thief that has reached the admin first, after a readmission", async () => {
    await using mesh = new Mesh();
    const { ann } = await founded(mesh);
    const [ben, oldPhrase] = await withPhrase(mesh, "ben");
    await join(ben, (await ann.client.store.invite(TEAM)).token);
    await mesh.pass(2_000);
    await ann.client.store.revoke({ ...TEAM, member: "ben" });
    await ann.client.store.readmit({ ...TEAM, member: "ben" });
    await mesh.pass(120_000);
    const token = await linkOf(ann);
    await Promise.all([ann.stop(), mesh.keeper().stop()]);
    await ben.client.node.replacePhrase({
      phrase: (await ben.client.node.newPhrase({})).phrase,
      oldPhrase,
    });
    await ben.stop();
    await mesh.pass(2_000);
    await ann.start();
    await (await recovered(mesh, "spy", { token, phrase: oldPhrase })).stop();
    await ben.start();
    await mesh.pass(120_000);
    expect(await namesOn(ann)).toEqual(["ann", "ben"]);
    expect(ann.node.open("team").system.recoveryKeysOf(ben.self)).toHaveLength(1);
  });

  it.each([KeyKind.RECOVERY, KeyKind.INVITE])(
    "that was replaced leaves no hidden key of kind %i",
    async (kind) => {
      await using mesh = new Mesh();
      const { ann } = await founded(mesh);
      const [ben, oldPhrase] = await withPhrase(mesh, "ben");
      await join(ben, (await ann.client.store.invite(TEAM)).token);
      await mesh.pass(2_000);
      const root = ben.node.open("team");
      const hidden = mesh.signer("hidden");
      const seat = {
        genesisHash: root.genesisHash,
        person: root.system.personOf(ben.self),
        role: Role.WRITER,
      };
      const stepDown = {
        ...signNotice(hidden, root.genesisHash, new Uint8Array(16)),
        member: hidden.publicKey,
      };
      await actorOf(root, oldPhrase, mesh.clock).write([
        admission(hidden, seat, { kind, expiresMs: 2n ** 42n }),
        ...(kind === KeyKind.RECOVERY ? [systemStep({ oneofKind: "stepDown", stepDown })] : []),
      ]);
      const { phrase } = await ben.client.node.newPhrase({});
      await ben.client.node.replacePhrase({ phrase, oldPhrase });
      await mesh.pass(120_000);
      await keyActor(root, hidden, mesh.clock).write([admission(mesh.signer("spy"), seat, { name: "spy" })]);
      await mesh.pass(2_000);
      expect(ann.node.open("team").system.devicesOf(ben.self)).toEqual([ben.self]);
      await recovered(mesh, "tablet", { token: await linkOf(ann), phrase });
    },
  );

  it("that was replaced leaves no used invite open, nor one that was made with that", async () => {
    await using mesh = new Mesh();
    const { ann } = await founded(mesh);
    const [ben, oldPhrase] = await withPhrase(mesh, "ben");
    await join(ben, (await ann.client.store.invite(TEAM)).token);
    await mesh.pass(2_000);
    const root = ben.node.open("team");
    const seat = { genesisHash: root.genesisHash, person: root.system.personOf(ben.self), role: Role.WRITER };
    const hidden = [mesh.signer("first"), mesh.signer("second")];
    let maker = actorOf(root, oldPhrase, mesh.clock);
    for (const invite of hidden) {
      await maker.write([admission(invite, seat, { kind: KeyKind.INVITE, expiresMs: 2n ** 42n })]);
      maker = keyActor(root, invite, mesh.clock);
      await maker.write([admission(mesh.signer("ben"), seat, { secretHash: keyInviteId(invite.publicKey) })]);
    }
    await ben.client.node.replacePhrase({ phrase: (await ben.client.node.newPhrase({})).phrase, oldPhrase });
    await mesh.pass(120_000);
    for (const invite of hidden)
      await keyActor(root, invite, mesh.clock).write([admission(mesh.signer("spy"), seat, { name: "spy" })]);
    await mesh.pass(2_000);
    expect(ann.node.open("team").system.devicesOf(ben.self)).toEqual([ben.self]);
  });

  it.each(["mal", "eve"])(
    "that is a ticket too is listed, and goes with its person: a ticket of %s",
    async (name) => {
      await using mesh = new Mesh();
      const { ann, invite } = await founded(mesh);
      const eve = await invite("eve");
      const mal = await invite("mal");
      const hidden = mesh.signer("hidden");
      const root = ann.node.open("team");
      await Promise.all([mesh.pass(2_000), mesh.keeper().stop()]);
      const grant = async ({ node, self }: Device, fields: Parameters<typeof admission>[2]) => {
        const seat = { genesisHash: root.genesisHash, person: root.system.personOf(self), role: Role.WRITER };
        await ownActor(node.open("team")).write([admission(hidden, seat, fields)]);
        await mesh.pass(100);
      };
      await grant(name === "mal" ? mal : eve, { kind: KeyKind.INVITE, uses: 1, expiresMs: 2n ** 42n });
      await grant(mal, { kind: KeyKind.RECOVERY });
      await mesh.until(() => root.system.standingOf(hidden.publicKey)?.terms.length === 2);
      expect(root.system.recoveryKeysOf(mal.self).map(toHex)).toContain(toHex(hidden.publicKey));
      await ann.client.store.revoke({ ...TEAM, member: "mal", force: true });
      await mesh.pass(120_000);
      expect(root.system.roleNow(hidden.publicKey)).toBe(Role.UNSPECIFIED);
    },
  );

  it("that an admin removes leaves its person in, and does not come back with a join", async () => {
    await using mesh = new Mesh();
    const { ann } = await founded(mesh);
    const [ben, phrase] = await withPhrase(mesh, "ben");
    await join(ben, (await ann.client.store.invite(TEAM)).token);
    await mesh.pass(2_000);
    const { key } = (await ann.client.store.listPeers(TEAM)).phrases!.phrases.at(-1)!;
    await ann.client.store.revokeDevice({ ...TEAM, device: toHex(key), keep: [toHex(ben.self)] });
    await join(ben, (await ann.client.store.invite({ ...TEAM, role: "admin" })).token);
    await mesh.pass(2_000);
    expect(await namesOn(ann)).toEqual(["ann", "ben"]);
    await expect(recovered(mesh, "spy", { token: await linkOf(ann), phrase })).rejects.toThrow(
      "no present member",
    );
  });

  it("that has created the store is replaced with a warning", async () => {
    await using mesh = new Mesh();
    const { ann, phrase: oldPhrase } = await founded(mesh);
    const { phrase } = await ann.client.node.newPhrase({});
    const { warnings } = await ann.client.node.replacePhrase({ phrase, oldPhrase });
    expect(warnings).toEqual([expect.stringContaining("has created the store")]);
    await onKeeper(ann);
    const token = await linkOf(ann);
    await expect(recovered(mesh, "spy", { token, phrase: oldPhrase })).rejects.toThrow("no present member");
    const tablet = await recovered(mesh, "tablet", { token, phrase });
    expect((await tablet.client.store.listPeers(TEAM)).peers.map(({ role }) => role)).toEqual([
      "owner",
      "owner",
    ]);
  });

  it("that a thief has added goes with the stolen device", async () => {
    await using mesh = new Mesh();
    const { ann } = await founded(mesh);
    const phone = await joined(mesh, "phone", (await ann.client.store.addDevice(TEAM)).token);
    const { phrase } = await phone.client.node.newPhrase({});
    await phone.client.node.replacePhrase({ phrase });
    await mesh.pass(2_000);
    expect((await ann.client.store.listPeers(TEAM)).phrases!.phrases.map(({ other }) => other)).toEqual([
      undefined,
      true,
    ]);
    await ann.client.store.revokeDevice({ ...TEAM, device: "phone" });
    await mesh.pass(2_000);
    await expect(recovered(mesh, "spy", { token: await linkOf(ann), phrase })).rejects.toThrow(
      "no present member",
    );
  });
});

it("first place goes to a person only when it has confirmed all its devices", async () => {
  await using mesh = new Mesh();
  const { ann, invite, phrase } = await founded(mesh);
  const ben = await invite("ben", "admin");
  const { token } = await ben.client.store.addDevice(TEAM);
  await onKeeper(ben);
  await ben.stop();
  await joined(mesh, "phone", token);
  await mesh.pass(5_000);
  const handOver = () => ann.client.store.handOver({ ...TEAM, member: toHex(ben.self), phrase });
  await expect(handOver()).rejects.toThrow("ben (phone) cannot become an owner yet");
  await ben.start();
  await mesh.pass(60_000);
  await handOver();
  const { peers } = await ann.client.store.listPeers(TEAM);
  expect(peers.filter(({ role }) => role === "owner")).toHaveLength(2);
});

it("a hand-over names a device that arrives while the keeper is told", async () => {
  await using mesh = new Mesh();
  const { ann, invite, phrase } = await founded(mesh);
  const ben = await invite("ben");
  const { token } = await ben.client.store.addDevice(TEAM);
  await onKeeper(ben);
  await ben.stop();
  vi.spyOn(await ann.node.keepers(), "untold").mockImplementationOnce(async () => {
    const phone = await joined(mesh, "phone", token);
    await mesh.until(() => ann.node.open("team").system.memberName(phone.self) === "ben (phone)");
    return [];
  });

  const request = { ...TEAM, member: toHex(ben.self), phrase };
  const { warnings } = await ann.client.store.handOver(request);

  expect(warnings.at(-1)).toBe(
    "ben (phone) keeps its role, because a promotion has missed it: if it is safe, an owner can give ben the higher role again",
  );
});

describe("a person that leaves", () => {
  it("takes its devices and its phrase out, and leaves their writes", async () => {
    await using mesh = new Mesh();
    const { ann } = await founded(mesh);
    const [ben, phrase] = await withPhrase(mesh, "ben");
    await join(ben, (await ann.client.store.invite(TEAM)).token);
    const phone = await joined(mesh, "phone", (await ben.client.store.addDevice(TEAM)).token);
    await mesh.pass(2_000);
    await Promise.all([put(ben, "of ben"), put(phone, "of the phone")]);
    await expect(phone.client.store.leaveAsPerson(TEAM)).rejects.toThrow("phrase");
    await phone.client.store.leaveAsPerson({ ...TEAM, phrase });
    await mesh.pass(60_000);
    const { peers, phrases } = await ann.client.store.listPeers(TEAM);
    expect([peers.length, phrases!.phrases.length, Object.keys(await contentOf(ann))]).toEqual([
      1,
      1,
      ["of ben", "of the phone"],
    ]);
    await expect(recovered(mesh, "spy", { token: await linkOf(ann), phrase })).rejects.toThrow(
      "no present member",
    );
  });
});

it("members hear that the team has moved, and write no more into the old store", async () => {
  await using mesh = new Mesh();
  const { ann, invite } = await founded(mesh);
  const ben = await invite("ben");
  const { id } = await ann.client.store.create({ name: "team2" });
  await ann.client.store.announceMove({ ...TEAM, to: "team2" });
  await mesh.pass(2_000);
  await expect(put(ben, "lost")).rejects.toThrow(`has moved the team to the store ${toHex(id).slice(0, 8)}`);
});
