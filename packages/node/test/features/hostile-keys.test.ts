import type { Store } from "@lattice/kernel";
import { revocationOp } from "@lattice/kernel/internal";
import type { PubKey, Signer } from "@lattice/model";
import type { sync } from "@lattice/proto";
import {
  decodeInviteToken,
  DEVICES_MAX,
  inviteSigner,
  KeyKind,
  revocationName,
  Role,
  signConsent,
} from "@lattice/systemstore";
import { expect, it } from "vitest";
import { Mesh } from "../../../../test/harness/nodes/mesh.ts";
import { createRoot, share } from "../../../../test/harness/nodes/steps.ts";
import { keyOf, SystemScript } from "../../../../test/harness/system-script.ts";
import { inviteCredentials } from "../../src/features/membership/joining/credentials.ts";
import { admissionCuts } from "../../src/features/membership/members/revocations.ts";
import { ownActor } from "../../src/features/membership/people/actor.ts";
import { recoveryKeysOf } from "../../src/features/membership/people/recovery-keys.ts";
import { closingSteps } from "../../src/features/membership/people/invite-closing.ts";
import { admission } from "../../src/features/membership/people/enrolment.ts";
import {
  chainEndOf,
  ingestChain,
  signChain,
  systemStep,
  type Step,
} from "../../src/features/membership/people/key-chain.ts";

const INVITE = { kind: KeyKind.INVITE };
const NONE = Role.UNSPECIFIED;

/** Ann owns the store. Ben and Mal have no nodes, and Ben's phone is stolen. */
async function team(mesh: Mesh, role = Role.WRITER) {
  const ann = await mesh.node("ann");
  const root = await createRoot(ann);
  await root.raise({ level: 3 });
  const [ben, phone, mal] = ["ben", "phone", "mal"].map((name) => mesh.signer(name)) as [
    Signer,
    Signer,
    Signer,
  ];
  const seatOf = ({ publicKey }: Signer, seated = role) => ({
    genesisHash: root.genesisHash,
    person: publicKey,
    role: seated,
  });
  const endOf = ({ publicKey }: Signer) => chainEndOf(root, publicKey, 0);
  const writeAt = (end: sync.ChainEnd, signer: Signer, ...steps: Step[]) =>
    ingestChain(root, signChain(signer, steps, { storeId: root.id, end }));
  const write = (signer: Signer, ...steps: Step[]) => writeAt(endOf(signer), signer, ...steps);
  const revocation = (member: PubKey, nonce = mesh.random.bytes(16)) =>
    systemStep(revocationOp(root, { member, role: NONE, nonce, children: [] }, []));
  await ownActor(root).write([admission(mal, seatOf(mal, Role.READER), {}), admission(ben, seatOf(ben), {})]);
  const beforePhone = endOf(phone);
  await write(
    ben,
    systemStep({ oneofKind: "setMemberName", setMemberName: { name: "ben" } }),
    admission(phone, seatOf(ben), {}),
  );
  return {
    ann,
    root,
    system: root.system,
    ben,
    phone,
    mal,
    seatOf,
    endOf,
    beforePhone,
    writeAt,
    write,
    revocation,
  };
}

it("an invite admits no further invite and no stranger, and revokes nobody", async () => {
  await using mesh = new Mesh();
  const { system, ben, phone, mal, seatOf, write, revocation } = await team(mesh, Role.ADMIN);
  const [first, second, stranger] = [1, 2, 3].map((byte) => inviteSigner(new Uint8Array(32).fill(byte))) as [
    Signer,
    Signer,
    Signer,
  ];
  await write(phone, admission(first, seatOf(ben), INVITE));
  await write(
    first,
    admission(second, seatOf(ben), INVITE),
    admission(stranger, seatOf(stranger), {}),
    revocation(mal.publicKey),
  );
  expect([second, stranger, mal].map(({ publicKey }) => system.roleNow(publicKey))).toEqual([
    NONE,
    NONE,
    Role.READER,
  ]);
});

it("finds the cut of an admission by a creator that hides as an invite", () => {
  const { system, context } = new SystemScript({ kind: "recovery" }).play(`
    ann raise 3; ann admit bob owner; s: ann step-down none
    bob admit ann writer person=bob kind=invite after=s
    bob revoke ann none after=s; ann admit eve writer`);
  const root = { system, replica: { projection: { lineage: context.ancestry } } } as Store;
  expect(system.kindOf(keyOf("ann"))).toBe(KeyKind.INVITE);
  expect(admissionCuts(root, keyOf("eve"))).toMatchObject([{ by: keyOf("bob") }]);
});

it("reports damage if the log has lost the use of an invite that it closes", async () => {
  await using mesh = new Mesh();
  const { root, ben, seatOf, write } = await team(mesh);
  const invite = mesh.signer("invite");
  const tablet = mesh.signer("tablet");
  await write(ben, admission(invite, seatOf(ben), INVITE));
  const name = systemStep({ oneofKind: "setMemberName", setMemberName: { name: "x" } });
  const [use] = await write(invite, admission(tablet, seatOf(ben), {}), name);
  root.log.write((writer) => writer.table("index").delete(use!));
  const close = () => closingSteps(root, invite.publicKey, mesh.random, [tablet.publicKey]);
  expect(close).toThrow(expect.objectContaining({ code: "corrupt" }));
});

it("a key cannot give two revocations one name", async () => {
  await using mesh = new Mesh();
  const { root, system, ben, phone, seatOf, write, revocation } = await team(mesh, Role.ADMIN);
  const extra = mesh.signer("extra");
  const nonce = new Uint8Array(16);
  await write(
    phone,
    admission(extra, seatOf(ben), {}),
    revocation(extra.publicKey, nonce),
    revocation(root.author, nonce),
  );
  expect([system.roleNow(extra.publicKey), system.revocationsOf(root.author)]).toEqual([NONE, undefined]);
});

it("a device cannot hide as an invite, nor outlive its person", async () => {
  await using mesh = new Mesh();
  const { ann, root, system, ben, phone, seatOf, write } = await team(mesh, Role.ADMIN);
  const stepDown = {
    member: phone.publicKey,
    role: NONE,
    nonce: new Uint8Array(16),
    signature: new Uint8Array(0),
  };
  const after = revocationName(phone.publicKey, stepDown.nonce);
  await write(
    phone,
    admission(phone, seatOf(phone), { ...INVITE, after }),
    systemStep({ oneofKind: "stepDown", stepDown }),
  );
  expect(system.isMember(phone.publicKey)).toBe(true);
  await ann.roles.change(root, { member: ben.publicKey, role: NONE });
  expect(system.roleNow(phone.publicKey)).toBe(NONE);
});

it("a grant in another person does not keep a device in its own", async () => {
  await using mesh = new Mesh();
  const { root, system, ben, phone, mal, seatOf, write, revocation } = await team(mesh);
  await write(mal, admission(phone, seatOf(mal, Role.READER), {}));
  expect(root.roster.mayRevoke(ben.publicKey, phone.publicKey)).toBe(true);
  const [id] = await write(ben, revocation(phone.publicKey));
  expect([system.voidReason(id!), system.roleNow(phone.publicKey)]).toEqual(["", Role.READER]);
  expect(system.devicesOf(ben.publicKey)).toEqual([ben.publicKey]);
});

it("a device cannot rename its person from before its admission", async () => {
  await using mesh = new Mesh();
  const { system, ben, phone, beforePhone, writeAt } = await team(mesh);
  await writeAt(
    beforePhone,
    phone,
    systemStep({ oneofKind: "setMemberName", setMemberName: { name: "Ann", isOfPerson: true } }),
  );
  expect(system.personName(ben.publicKey)).toBe("ben");
});

it("a copied consent does not put a device behind a flood", async () => {
  await using mesh = new Mesh();
  const { root, system, ben, phone, seatOf, endOf, writeAt } = await team(mesh);
  const tablet = mesh.signer("tablet");
  const early = endOf(phone);
  const admit = admission(tablet, seatOf(ben), {});
  await writeAt(chainEndOf(root, ben.publicKey, mesh.clock.now() + 1_000), ben, admit);
  const flood = Array.from({ length: DEVICES_MAX }, (_, at) =>
    admission(mesh.signer(`flood ${at}`), seatOf(ben), {}),
  );
  await writeAt(early, phone, ...flood, admit);
  expect(system.isMember(tablet.publicKey)).toBe(true);
});

it("a copied tag or box does not block a recovery", async () => {
  await using mesh = new Mesh();
  const { ann, root, system, ben, mal, seatOf, endOf, writeAt } = await team(mesh);
  const cara = await mesh.node("cara");
  const fresh = await mesh.node("fresh");
  const phrase = await cara.people.newPhrase();
  await cara.people.create({ phrase });
  const early = endOf(mal);
  await share(ann, root, cara);
  const { tag, sealed } = recoveryKeysOf(system, cara.self)[0]!;
  const box = { tag, sealed };
  const forgery = (name: string, by: Signer, sealed: Uint8Array) =>
    admission(mesh.signer(name), seatOf(by, Role.READER), {
      kind: KeyKind.RECOVERY,
      box: { ...box, sealed },
    });
  await writeAt(early, mal, forgery("junk", mal, new Uint8Array(80)));
  await writeAt({ ...endOf(ben), timestamp: early.timestamp }, ben, forgery("copy", ben, box.sealed));
  expect(system.recoveryKeys()).toHaveLength(3);
  for await (const _step of fresh.join(ann.link(root), { phrase }));
  expect(system.devicesOf(cara.self)).toEqual([cara.self, fresh.self]);
});

it("a newcomer consents only to the person and the role of its invite", async () => {
  await using mesh = new Mesh();
  const { ann, root, mal, endOf } = await team(mesh);
  const token = decodeInviteToken((await ann.invite(root, { role: Role.WRITER, expiresInMs: 0 })).token);
  const { enrol } = inviteCredentials(token, (await mesh.node("cara")).people.profile);
  const invite = inviteSigner(token.secret);
  const { signature: consent } = signConsent(invite, root.genesisHash, {
    person: invite.publicKey,
    ...INVITE,
  });
  const offer = {
    role: Role.WRITER,
    end: endOf(invite),
    sealed: new Uint8Array(0),
    after: new Uint8Array(0),
    consent,
    genesisId: root.history.genesis.intention.id,
  };
  const lure = signConsent(invite, root.genesisHash, { person: mal.publicKey, ...INVITE }).signature;
  for (const each of [consent, lure])
    expect(await enrol!({ ...offer, consent: each, person: mal.publicKey })).toBeUndefined();
  expect(await enrol!({ ...offer, person: invite.publicKey, role: Role.READER })).toBeUndefined();
  expect(await enrol!({ ...offer, person: invite.publicKey })).toHaveLength(1);
});
