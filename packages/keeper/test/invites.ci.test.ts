/** Somebody who has seen an invite or a phrase, against a team with a keeper. */
import type { Offered, Store } from "@lattice/kernel";
import { cipherOf } from "@lattice/kernel/internal";
import { HeldKeys, offerIn, recipientOf, type RootCipher } from "@lattice/keyring";
import { toHex, utf8, type Signer } from "@lattice/model";
import {
  admission,
  chainEndOf,
  enrolByTicket,
  ownActor,
  systemStep,
  type Offer,
} from "@lattice/node/internal/people";
import { weaver } from "@lattice/proto";
import { JOIN_PROTOCOL, requestJoin } from "@lattice/sync";
import {
  decodeInviteToken,
  inviteId,
  inviteSeed,
  inviteSigner,
  KeyKind,
  proveInvite,
  Role,
} from "@lattice/systemstore";
import { describe, expect, it } from "vitest";
import { contentOf, join, put } from "../../../test/harness/nodes/client-steps.ts";
import type { Device } from "../../../test/harness/nodes/device.ts";
import { Mesh } from "../../../test/harness/nodes/mesh.ts";
import {
  backUpKeeper,
  founded,
  namesOn,
  onKeeper,
  recovered,
  started,
  TEAM,
  findingsOn,
  withPhrase,
} from "./scene.ts";

const DAY_MS = 86_400_000;
const NOTHING = new Uint8Array(0);

/** Sends the keeper what `sign` makes of its offer, as modified software would. */
async function enrolAtKeeper(
  mesh: Mesh,
  text: string,
  sign: (invite: Signer, offer: Offer) => Promise<Offered[]>,
) {
  const token = decodeInviteToken(text);
  const { genesisHash, secret, helpers } = token;
  await using transport = mesh.transport("mal");
  const member = mesh.signer("mal").publicKey;
  const channel = await transport.open(helpers![0]!.peer, JOIN_PROTOCOL, helpers![0]);
  await requestJoin(channel, {
    genesisHash,
    proof: { secretHash: inviteId(token), proof: proveInvite(secret, { genesisHash, member }) },
    enrol: (offer) => sign(inviteSigner(secret), offer),
    nodeName: "",
    addresses: [],
    clock: mesh.clock,
  });
}

/** Whether the holder of the token could read what the device writes now, if it got the log. */
async function opensNextWrite({ node }: Device, token: string): Promise<boolean> {
  const root = node.open("team");
  await root.state!.call("put", { key: utf8("k"), value: utf8("secret") });
  const held = new HeldKeys(root.genesisHash, [recipientOf(inviteSeed(decodeInviteToken(token).secret))]);
  for (const at of [...root.system.ops()]) {
    const offer = offerIn(at, (id) => root.system.op(id)!.op!);
    if (offer !== undefined) held.add(offer);
  }
  return held.get((cipherOf(root) as RootCipher).keyring.writingKey()!.id) !== undefined;
}

function offerFor(root: Store, invite: Signer, nowMs: number): Offer {
  const { system, history } = root;
  const key = invite.publicKey;
  const seat = {
    person: system.personOf(key),
    role: system.highestRole(key),
    end: chainEndOf(root, key, nowMs),
  };
  return { ...seat, sealed: NOTHING, after: NOTHING, genesisId: history.genesis.intention.id };
}

describe("with a leaked invite or phrase", () => {
  it("a keeper takes no part of an enrolment, so the invitee has only its own phrase", async () => {
    await using mesh = new Mesh();
    const { ann } = await founded(mesh);
    const { token } = await ann.client.store.invite(TEAM);
    await onKeeper(ann);
    await ann.stop();
    const [, phrase] = await withPhrase(mesh, "thief");
    const thief = { ...mesh.device("thief").node.people.profile, signer: mesh.signer("mal") };
    const planting = enrolAtKeeper(mesh, token, async (invite, offer) =>
      enrolByTicket(invite, offer, thief).slice(0, 1),
    );
    await expect(planting).rejects.toThrow("the enrolment is invalid");
    const withoutEffect = enrolAtKeeper(mesh, token, async (invite, offer) =>
      enrolByTicket(invite, offer, { ...thief, name: "x".repeat(300) }),
    );
    await expect(withoutEffect).rejects.toThrow("the enrolment is invalid");
    const [ben, own] = await withPhrase(mesh, "ben");
    await join(ben, token);
    const { link } = await ben.client.store.link(TEAM);
    expect(
      (await ben.client.store.listPeers(TEAM)).phrases!.phrases.filter((each) => each.own),
    ).toMatchObject([{ name: "ben" }]);
    await expect(recovered(mesh, "spy", { token: link, phrase })).rejects.toThrow("no present member");
    await recovered(mesh, "tablet", { token: link, phrase: own });
  });

  it("a leaked phrase stays dead after its person has returned with a new one", async () => {
    await using mesh = new Mesh();
    const { ann } = await founded(mesh);
    const [ben, leaked] = await withPhrase(mesh, "ben");
    await join(ben, (await ann.client.store.invite(TEAM)).token);
    await mesh.pass(2_000);
    await ann.client.store.revoke({ ...TEAM, member: "ben" });
    const { phrase } = await ben.client.node.newPhrase({});
    await ben.client.node.createPerson({ phrase, force: true });
    await mesh.pass(2_000);
    await join(ben, (await ann.client.store.invite(TEAM)).token);
    await put(ann, "later");
    await mesh.pass(5_000);
    const { link: token } = await ann.client.store.link(TEAM);
    await expect(recovered(mesh, "spy", { token, phrase: leaked })).rejects.toThrow("no present member");
    const tablet = await recovered(mesh, "tablet", { token, phrase });
    await mesh.until(async () => "later" in (await contentOf(tablet)));
  });

  it("an admin that has seen a closed code cannot pose as the owner unnoticed", async () => {
    await using mesh = new Mesh();
    const { ann, invite } = await founded(mesh);
    const mal = await invite("cara", "admin");
    const { token } = await ann.client.store.addDevice(TEAM);
    await join(await started(mesh, "phone"), token);
    await mesh.pass(5_000);
    const root = mal.node.open("team");
    const code = inviteSigner(decodeInviteToken(token).secret);
    const spy = mesh.signer("spy");
    const offer = offerFor(root, code, mesh.clock.now());
    await root.ingest(enrolByTicket(code, offer, { ...mal.node.people.profile, signer: spy }));
    await ownActor(root).write([
      admission(spy, { genesisHash: root.genesisHash, person: offer.person, role: Role.ADMIN }, {}),
    ]);
    await mesh.pass(5_000);
    const { system } = ann.node.open("team");
    const isOwn = system.devicesOf(ann.self).some((key) => toHex(key) === toHex(spy.publicKey));
    const findings = findingsOn(ann).join();
    expect([isOwn, findings.includes("comes from a closed invite")]).toEqual([false, false]);
  });

  it("an expired code opens no new write, although its maker stays offline", async () => {
    await using mesh = new Mesh();
    const { ann, invite } = await founded(mesh);
    const ben = await invite("ben");
    const cara = await invite("cara");
    const { token } = await ben.client.store.addDevice(TEAM);
    await mesh.pass(2_000);
    await Promise.all([ann.stop(), ben.stop()]);
    expect(await opensNextWrite(cara, token)).toBe(true);
    mesh.skip(365 * DAY_MS);
    expect(await opensNextWrite(cara, token)).toBe(false);
  });

  it("a withdrawn invite opens no new write", async () => {
    await using mesh = new Mesh();
    const { ann } = await founded(mesh);
    const { token, invite } = await ann.client.store.invite(TEAM);
    expect(await opensNextWrite(ann, token)).toBe(true);
    await ann.client.store.uninvite({ ...TEAM, invite: toHex(invite) });
    expect(await opensNextWrite(ann, token)).toBe(false);
  });

  it("a readmission says that it brings the phrase back", async () => {
    await using mesh = new Mesh();
    const { ann } = await founded(mesh);
    await join((await withPhrase(mesh, "ben"))[0], (await ann.client.store.invite(TEAM)).token);
    await mesh.pass(2_000);
    await ann.client.store.revoke({ ...TEAM, member: "ben" });
    expect((await ann.client.store.readmit({ ...TEAM, member: "ben" })).warnings.join()).toContain(
      "the old recovery phrase works again",
    );
  });

  it("a recovery does not take a history that hides a removal", async () => {
    await using mesh = new Mesh({ hasKeeperDirectories: true });
    const { ann, invite, phrase } = await founded(mesh);
    await invite("ben");
    await onKeeper(ann);
    const rollBack = await backUpKeeper(mesh);
    await mesh.pass(60_000);
    await ann.client.store.revoke({ ...TEAM, member: "ben" });
    await onKeeper(ann);
    const { link: token } = await ann.client.store.link(TEAM);
    await Promise.all([ann.stop(), mesh.device("ben").stop()]);
    await rollBack();
    await expect(recovered(mesh, "tablet", { token, phrase })).rejects.toThrow(
      "lacks changes of the members that the link knows",
    );
    expect(await namesOn(await recovered(mesh, "tablet", { token, phrase, force: true }))).toContain("ben");
    await expect(recovered(mesh, "tablet", { token, phrase })).rejects.toThrow(
      "lacks changes of the members",
    );
  });
});

it("a closing cuts the rows of a thief that has used the same invite at the keeper", async () => {
  await using mesh = new Mesh();
  const { ann, invite } = await founded(mesh);
  const cara = await invite("cara", "admin");
  const { token } = await ann.client.store.addDevice(TEAM);
  await onKeeper(ann);
  const phone = await started(mesh, "phone");
  const thief = await started(mesh, "thief");
  for (const own of [ann, phone]) mesh.cut(own, mesh.keeper(), cara, thief);
  await join(phone, token);
  await join(thief, token);
  await mesh.pass(2_000);
  await put(thief, "stolen");
  await mesh.until(async () => "stolen" in (await contentOf(cara)));
  mesh.heal(ann, mesh.keeper(), cara);
  await mesh.until(async () => !("stolen" in (await contentOf(cara))), 60_000);
  const revokes = [...cara.node.open("team").system.ops()].flatMap(({ op: { op } }) =>
    op.oneofKind === "revoke" ? [op.revoke] : [],
  );
  expect(revokes.filter(({ isClosing }) => isClosing !== true)).toEqual([]);
});

describe("a member that has seen the invite for a group", () => {
  async function group(mesh: Mesh) {
    const { ann, invite } = await founded(mesh);
    const mal = await invite("mal");
    const { token } = await ann.client.store.invite({ ...TEAM, uses: 3 });
    for (const name of ["ben", "cara"]) await join(await started(mesh, name), token);
    await mesh.pass(2_000);
    return { ann, mal, root: mal.node.open("team"), ticket: inviteSigner(decodeInviteToken(token).secret) };
  }

  it("evicts nobody with its own removal, after it has made the ticket its device", async () => {
    await using mesh = new Mesh();
    const { ann, mal, root, ticket } = await group(mesh);
    await ownActor(root).write([
      admission(ticket, { genesisHash: root.genesisHash, person: mal.self, role: Role.READER }, {}),
    ]);
    await mesh.pass(2_000);
    await ann.client.store.revoke({ ...TEAM, member: "mal", force: true });
    expect(await namesOn(ann)).toEqual(["ann", "ben", "cara"]);
  });

  it("cannot let in more than that allows, except with a warning until the closing", async () => {
    await using mesh = new Mesh();
    const { ann, mal, root, ticket } = await group(mesh);
    await ann.stop();
    for (const name of ["first", "second"]) {
      const newcomer = { ...mal.node.people.profile, signer: mesh.signer(name), name };
      await root.ingest(enrolByTicket(ticket, offerFor(root, ticket, mesh.clock.now()), newcomer));
    }
    expect(findingsOn(mal).join()).toContain("second has joined with an invite that was used up");
    await ann.start();
    await mesh.pass(10_000);
    expect(await namesOn(ann)).toEqual(["ann", "ben", "cara", "first", "mal"]);
  });
});

describe("a member that gives a key a second grant", () => {
  const ticketFields = { kind: KeyKind.INVITE, uses: 100, expiresMs: 2n ** 42n };

  it("lets no spare key in with its removal", async () => {
    await using mesh = new Mesh();
    const { ann } = await founded(mesh);
    const mal = await started(mesh, "mal");
    const { token } = await ann.client.store.invite(TEAM);
    await join(mal, token);
    await mesh.pass(5_000);
    const root = mal.node.open("team");
    const ticket = inviteSigner(decodeInviteToken(token).secret);
    const spy = { ...mal.node.people.profile, signer: mesh.signer("spy"), name: "spy" };
    await root.ingest(enrolByTicket(ticket, offerFor(root, ticket, mesh.clock.now()), spy));
    await ownActor(root).write([
      admission(ticket, { genesisHash: root.genesisHash, person: mal.self, role: Role.READER }, {}),
    ]);
    await mesh.pass(5_000);
    await ann.client.store.revoke({ ...TEAM, member: toHex(mal.self), force: true });
    expect(await namesOn(ann)).toEqual(["ann"]);
  });

  it.each([
    ["a ticket", ticketFields],
    ["an older invite", { kind: KeyKind.INVITE }],
  ])("keeps its past if it makes itself %s", async (_, fields) => {
    await using mesh = new Mesh();
    const { ann, invite } = await founded(mesh);
    const mal = await invite("mal", "admin");
    await join(await started(mesh, "cara"), (await mal.client.store.invite(TEAM)).token);
    const root = mal.node.open("team");
    await ownActor(root).write([
      admission(
        mesh.signer("mal"),
        { genesisHash: root.genesisHash, person: mal.self, role: Role.READER },
        fields,
      ),
    ]);
    await mesh.pass(120_000);
    await ann.client.store.revoke({ ...TEAM, member: toHex(mal.self), force: true });
    expect(await namesOn(ann)).toEqual(["ann", "cara"]);
  });

  it("ends the code that it has made a ticket of its own", async () => {
    await using mesh = new Mesh();
    const { ann, invite } = await founded(mesh);
    const ben = await invite("ben");
    const mal = await invite("mal");
    const { token } = await ben.client.store.addDevice(TEAM);
    await mesh.pass(2_000);
    const root = mal.node.open("team");
    const code = inviteSigner(decodeInviteToken(token).secret);
    await ownActor(root).write([
      admission(code, { genesisHash: root.genesisHash, person: mal.self, role: Role.READER }, ticketFields),
    ]);
    await mesh.pass(120_000);
    expect([ann.node.open("team").system.roleNow(code.publicKey), await opensNextWrite(ann, token)]).toEqual([
      Role.UNSPECIFIED,
      false,
    ]);
  });
});

it("an admin cannot reopen a code that another has withdrawn", async () => {
  await using mesh = new Mesh();
  const { ann, invite } = await founded(mesh);
  const mal = await invite("mal", "admin");
  const ben = await invite("ben");
  const { token } = await ben.client.store.addDevice(TEAM);
  await mesh.pass(2_000);
  await ben.stop();
  const root = mal.node.open("team");
  const code = inviteSigner(decodeInviteToken(token).secret);
  await ann.client.store.uninvite({ ...TEAM, invite: toHex(inviteId(decodeInviteToken(token))) });
  await mesh.pass(2_000);
  const spy = { ...mal.node.people.profile, signer: mesh.signer("spy"), name: "spy" };
  await root.ingest(enrolByTicket(code, offerFor(root, code, mesh.clock.now()), spy));
  const tips = [root.system.admissionOf(spy.signer.publicKey)!];
  const revoke = weaver.Revoke.create({
    member: code.publicKey,
    nonce: new Uint8Array(16),
    tips,
    isClosing: true,
  });
  await ownActor(root).write([systemStep({ oneofKind: "revoke", revoke }, tips)]);
  expect(root.system.devicesOf(ben.self)).toHaveLength(2);
  await ben.start();
  await mesh.pass(120_000);
  expect(await namesOn(ann)).toEqual(["ann", "ben", "mal"]);
});
