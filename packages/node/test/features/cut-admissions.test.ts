import { weaver } from "@lattice/proto";
import { inviteSigner, KeyKind, Role, signConsent } from "@lattice/systemstore";
import { describe, expect, it } from "vitest";
import { Mesh } from "../../../../test/harness/nodes/mesh.ts";
import { createRoot } from "../../../../test/harness/nodes/steps.ts";
import { keyOf, signerOf, SystemScript } from "../../../../test/harness/system-script.ts";
import { keyActor, ownActor } from "../../src/features/membership/people/actor.ts";
import { recoveryOf } from "../../src/features/membership/people/recovery-keys.ts";
import { admission } from "../../src/features/membership/people/enrolment.ts";

/** Ann has removed Ben. He has not heard of that, and has made an invite with which these devices have joined. */
async function addedAfterRemoval(mesh: Mesh, devices: readonly string[]) {
  const ann = await mesh.node("ann");
  await ann.people.create({ phrase: await ann.people.newPhrase(), name: "Ann" });
  const root = await createRoot(ann);
  const ben = mesh.signer("ben");
  const invite = inviteSigner(new Uint8Array(32));
  const seat = { genesisHash: root.genesisHash, person: ben.publicKey, role: Role.WRITER };
  const removeBen = () => ann.roles.change(root, { member: ben.publicKey, role: Role.UNSPECIFIED });
  await ownActor(root).write([admission(ben, seat, { name: "ben" })]);
  await removeBen();
  await keyActor(root, ben, mesh.clock).write([admission(invite, seat, { kind: KeyKind.INVITE })]);
  for (const name of devices)
    await keyActor(root, invite, mesh.clock).write([admission(mesh.signer(name), seat, { name })]);
  const readmit = (name: string, role?: Role) => ann.roles.readmit(root, mesh.signer(name).publicKey, role);
  return { readmit, removeBen, roleOf: (name: string) => root.system.roleNow(mesh.signer(name).publicKey) };
}

it("a key that a removed admin has claimed for the owner's person returns as a person of its own", async () => {
  await using mesh = new Mesh();
  const ann = await mesh.node("ann");
  await ann.people.create({ phrase: await ann.people.newPhrase(), name: "Ann" });
  const root = await createRoot(ann);
  const ben = mesh.signer("ben");
  const stranger = mesh.signer("stranger");
  const seat = { genesisHash: root.genesisHash, person: ben.publicKey, role: Role.ADMIN };
  await ownActor(root).write([admission(ben, seat, { name: "ben" })]);
  await ann.roles.change(root, { member: ben.publicKey, role: Role.UNSPECIFIED });
  const claimed = { ...seat, person: root.roster.person, role: Role.READER };
  await keyActor(root, ben, mesh.clock).write([admission(stranger, claimed, { name: "stranger" })]);
  const { to } = await ann.roles.readmit(root, stranger.publicKey, undefined);
  expect([to, root.system.personOf(stranger.publicKey)]).toEqual([Role.READER, stranger.publicKey]);
});

describe("a device that was added after the removal of its person", () => {
  it("returns only by name, with the role of its person, and goes with it", async () => {
    await using mesh = new Mesh();
    const { readmit, removeBen, roleOf } = await addedAfterRemoval(mesh, ["tablet"]);
    await readmit("ben", Role.READER);
    expect(roleOf("tablet")).toBe(Role.UNSPECIFIED);
    expect((await readmit("tablet")).warnings).toBeUndefined();
    expect(roleOf("tablet")).toBe(Role.READER);
    await removeBen();
    expect(roleOf("tablet")).toBe(Role.UNSPECIFIED);
  });

  it("returns as a person of its own, with a warning, if its invite was used twice", async () => {
    await using mesh = new Mesh();
    const { readmit, removeBen, roleOf } = await addedAfterRemoval(mesh, ["tablet", "stranger"]);
    await readmit("ben");
    expect((await readmit("stranger")).warnings).toEqual([
      "stranger returns as a person of its own: it stays if you remove the person that had added it",
    ]);
    await removeBen();
    expect(roleOf("stranger")).toBe(Role.WRITER);
  });
});

it("a removed admin cannot replace the person or the box of a recovery key that was admitted again", () => {
  const script = new SystemScript().play(
    "ann raise 4; ann admit cy admin; ann admit ben writer; ben admit pc writer person=ben",
  );
  const key = keyOf("phrase");
  const consent = signConsent(signerOf("phrase"), script.genesisHash, {
    person: keyOf("ben"),
    kind: KeyKind.RECOVERY,
  });
  const boxOf = (byte: number) => ({ tag: Uint8Array.of(1), sealed: Uint8Array.of(byte) });
  const admitTo = (person: string, box: weaver.Admit["box"] & object): weaver.SystemOp => {
    const admit = weaver.Admit.create({
      member: key,
      role: Role.WRITER,
      consent: { ...consent, person: keyOf(person) },
      box,
    });
    return { schema: 1, op: { oneofKind: "admit", admit } };
  };
  script.add("pc", admitTo("ben", boxOf(1)));
  script.play(
    "ann revoke cy none; ben revoke pc none keeps=nothing; ben admit phrase writer person=ben kind=recovery",
  );
  script.add("cy", admitTo("cy", boxOf(2)), { timeMs: 25 });

  expect(recoveryOf(script.system, key)).toEqual({ key, consent, ...boxOf(1) });
});
