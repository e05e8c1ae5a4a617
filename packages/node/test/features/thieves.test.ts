import type { Store } from "@lattice/kernel";
import { idTimestamp, type Signer } from "@lattice/model";
import { inviteSigner, KeyKind, NONCE_BYTES, Role } from "@lattice/systemstore";
import { describe, expect, it } from "vitest";
import { Mesh } from "../../../../test/harness/nodes/mesh.ts";
import { createChild, createRoot } from "../../../../test/harness/nodes/steps.ts";
import { keyActor, ownActor } from "../../src/features/membership/people/actor.ts";
import { admission } from "../../src/features/membership/people/enrolment.ts";
import { grantStep } from "../../src/features/membership/people/grants.ts";
import { keysToReadmit } from "../../src/features/membership/people/former-keys.ts";
import {
  chainEndOf,
  signChain,
  systemStep,
  type Step,
} from "../../src/features/membership/people/key-chain.ts";

const INVITE = { kind: KeyKind.INVITE };

/** Ann's node, and a thief that has her phone. */
async function theft(mesh: Mesh) {
  const ann = await mesh.node("laptop");
  await ann.people.create({ phrase: await ann.people.newPhrase(), name: "Ann" });
  const root = await createRoot(ann);
  const seat = { genesisHash: root.genesisHash, person: root.system.personOf(ann.self), role: Role.OWNER };
  const phone = mesh.signer("phone");
  const write = (signer: Signer, ...steps: Step[]) => keyActor(root, signer, { now: () => 0 }).write(steps);
  const remove = () =>
    ann.roles.change(root, { member: phone.publicKey, role: Role.UNSPECIFIED, device: { keep: [] } });
  return { ann, root, seat, phone, write, remove, invite: inviteSigner(new Uint8Array(32)) };
}

function stepDownAtOnce(root: Store, signer: Signer): Promise<unknown> {
  const member = signer.publicKey;
  const nonce = new Uint8Array(NONCE_BYTES).fill(1);
  const stepDown = { member, role: Role.UNSPECIFIED, nonce, signature: new Uint8Array(0) };
  const { id: prev, seq: prevSeq } = root.history.genesis.intention;
  const end = { prev, prevSeq, grants: [], timestamp: idTimestamp(root.system.admissionOf(member)!) };
  return root.ingest(
    signChain(signer, [systemStep({ oneofKind: "stepDown", stepDown })], { storeId: root.id, end }),
  );
}

describe("the removal of a stolen device", () => {
  it("keeps a chosen device, although the thief's use of the same invite has arrived first", async () => {
    await using mesh = new Mesh();
    const { ann, root, seat, phone, write, invite } = await theft(mesh);
    const extra = mesh.signer("extra");
    const tablet = mesh.signer("tablet");
    await ownActor(root).write([admission(phone, seat, {})]);
    await write(phone, admission(invite, seat, INVITE));
    const end = chainEndOf(root, invite.publicKey, 0);
    for (const device of [extra, tablet])
      await root.ingest(signChain(invite, [admission(device, seat, {})], { storeId: root.id, end }));
    const keep = [tablet.publicKey];
    await ann.roles.change(root, { member: phone.publicKey, role: Role.UNSPECIFIED, device: { keep } });
    const roles = [phone, invite, extra, tablet].map(({ publicKey }) => root.system.roleNow(publicKey));
    expect(roles).toEqual([Role.UNSPECIFIED, Role.UNSPECIFIED, Role.UNSPECIFIED, Role.OWNER]);
  });

  it("keeps no use of the thief because it admits a chosen device again", async () => {
    await using mesh = new Mesh();
    const { ann, root, seat, phone, write, invite } = await theft(mesh);
    const extra = mesh.signer("extra");
    const tablet = mesh.signer("tablet");
    await ownActor(root).write([admission(tablet, seat, {}), admission(invite, seat, INVITE)]);
    const end = chainEndOf(root, invite.publicKey, 0);
    await write(invite, admission(phone, seat, {}));
    const steps = [extra, tablet].map((device) => admission(device, seat, {}));
    await root.ingest(signChain(invite, steps, { storeId: root.id, end }));
    const keep = [tablet.publicKey];
    await ann.roles.change(root, { member: phone.publicKey, role: Role.UNSPECIFIED, device: { keep } });
    const roles = [extra, tablet].map(({ publicKey }) => root.system.roleNow(publicKey));
    expect(roles).toEqual([Role.UNSPECIFIED, Role.OWNER]);
  });

  it("takes the keys along that hide behind a back-dated step down", async () => {
    await using mesh = new Mesh();
    const { root, seat, phone, write, remove, invite } = await theft(mesh);
    const extra = mesh.signer("extra");
    const roles = () => [extra, invite].map(({ publicKey }) => root.system.roleNow(publicKey));
    await ownActor(root).write([admission(phone, seat, {})]);
    await write(phone, admission(extra, seat, {}), admission(invite, seat, INVITE));
    await stepDownAtOnce(root, phone);
    expect(roles()).toEqual([Role.UNSPECIFIED, Role.UNSPECIFIED]);
    await remove();
    expect(roles()).toEqual([Role.UNSPECIFIED, Role.UNSPECIFIED]);
  });

  it("cuts it in a child, although it has also consented as a recovery key", async () => {
    await using mesh = new Mesh();
    const { ann, root, seat, phone, write, remove } = await theft(mesh);
    await createChild(ann, root);
    await ownActor(root).write([admission(phone, seat, {})]);
    await write(phone, admission(phone, { ...seat, person: phone.publicKey }, { kind: KeyKind.RECOVERY }));
    await remove();
    expect(ann.open("child").system.firstCuts()).toHaveLength(1);
  });
});

describe("the removal of a person", () => {
  it("spares another person, in which its key shows afterwards", async () => {
    await using mesh = new Mesh();
    const { ann, root, seat, phone, write } = await theft(mesh);
    const cara = mesh.signer("cara");
    const tablet = mesh.signer("tablet");
    await ownActor(root).write([
      grantStep(root.system, cara.publicKey, { role: Role.OWNER }),
      admission(phone, seat, {}),
      admission(tablet, seat, {}),
    ]);
    await write(phone, admission(cara, seat, {}));
    await ann.roles.change(root, { member: cara.publicKey, role: Role.UNSPECIFIED });
    const roles = [cara, tablet].map(({ publicKey }) => root.system.roleNow(publicKey));
    expect(roles).toEqual([Role.UNSPECIFIED, Role.OWNER]);
  });
});

describe("an invite", () => {
  it("cannot hide a person that has only a recovery key, even if that steps down", async () => {
    await using mesh = new Mesh();
    const { root, seat, write, invite } = await theft(mesh);
    const hidden = mesh.signer("hidden");
    const own = { ...seat, person: invite.publicKey };
    await ownActor(root).write([admission(invite, own, INVITE)]);
    await write(invite, admission(hidden, own, { kind: KeyKind.RECOVERY }));
    expect(root.system.isMember(hidden.publicKey)).toBe(true);
    await stepDownAtOnce(root, hidden);
    expect(root.system.formerMembers().map(({ key }) => key)).toEqual([hidden.publicKey]);
  });
});

it("a readmission leaves out a device that was removed after its person", async () => {
  await using mesh = new Mesh();
  const { ann, root, write } = await theft(mesh);
  const laptop = mesh.signer("ben's laptop");
  const phone = mesh.signer("ben's phone");
  const seat = { genesisHash: root.genesisHash, person: laptop.publicKey, role: Role.WRITER };
  await ownActor(root).write([admission(laptop, seat, {})]);
  await write(laptop, admission(phone, seat, {}));
  await ann.roles.change(root, { member: laptop.publicKey, role: Role.UNSPECIFIED });
  await ann.roles.change(root, { member: phone.publicKey, role: Role.UNSPECIFIED, device: { keep: [] } });
  expect(keysToReadmit(root.system, laptop.publicKey)).toEqual([laptop.publicKey]);
});

it("a readmission names a device that its own person has removed meanwhile, and a second one lets it in", async () => {
  await using mesh = new Mesh();
  const { ann, root, write } = await theft(mesh);
  const laptop = mesh.signer("ben's laptop");
  const phone = mesh.signer("ben's phone");
  const seat = { genesisHash: root.genesisHash, person: laptop.publicKey, role: Role.WRITER };
  await ownActor(root).write([admission(laptop, seat, { name: "laptop" })]);
  await write(laptop, admission(phone, seat, { name: "phone" }));
  await ann.roles.change(root, { member: laptop.publicKey, role: Role.UNSPECIFIED });
  const nothing = { tips: [], after: new Uint8Array(0), children: [], sinceMs: 0n };
  const nonce = mesh.random.bytes(NONCE_BYTES);
  const revoke = { member: phone.publicKey, role: Role.UNSPECIFIED, nonce, ...nothing };
  await write(laptop, systemStep({ oneofKind: "revoke", revoke }));

  expect(await ann.roles.readmit(root, laptop.publicKey, undefined)).toMatchObject({
    devices: [laptop.publicKey],
    warnings: [
      {
        text: expect.stringContaining("laptop (phone) stays out"),
        advice: [{ kind: "readmit", subject: Buffer.from(phone.publicKey).toString("hex") }],
      },
    ],
  });
  expect((await ann.roles.readmit(root, phone.publicKey, undefined)).devices).toEqual([phone.publicKey]);
  expect(root.system.isMember(phone.publicKey)).toBe(true);
});
