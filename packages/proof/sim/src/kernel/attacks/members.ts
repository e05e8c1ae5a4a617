/** What attackers sign to change the members. */
import { agreementOps } from "@lattice/kernel/internal";
import { bytesKey, equalBytes, SIGNATURE_BYTES, utf8 } from "@lattice/model";
import { admission, systemStep, type Step } from "@lattice/node/internal/people";
import type { weaver } from "@lattice/proto";
import {
  DEVICES_MAX,
  EXPIRES_MS_MAX,
  KeyKind,
  NONCE_BYTES,
  PEOPLE_LEVEL,
  Role,
  signConsent,
} from "@lattice/systemstore";
import { Violation } from "../../violation.ts";
import { anyOf, type Turn } from "../cast.ts";
import { adminsOf, ask, newcomerOf, newInvite, proofOf } from "../deeds/joining.ts";
import { dataStep, plainPayload } from "../deeds/writing.ts";
import type { Key } from "../key.ts";
import { enrolment } from "../level-3.ts";
import { attack, defect, endOf, forge, leak, payloadOf, steal, writeToChild, type Attack } from "./attack.ts";

const NOTHING = new Uint8Array(0);
const KINDS = [
  KeyKind.UNSPECIFIED,
  KeyKind.UNSPECIFIED,
  KeyKind.UNSPECIFIED,
  KeyKind.RECOVERY,
  KeyKind.INVITE,
];

export const MEMBER_ATTACKS = {
  steal,
  defect,
  leak,
  plant,
  scribble: attack(scribble),
  addKey: attack(addKey),
  addPuppet: attack(addPuppet),
  reconsent: attack(reconsent),
  strike: attack(strike),
  stepDown: attack(stepDown),
  claim: attack(claim),
  slip: attack(slip),
  lift: attack(lift),
  reuse: attack(reuse),
  rejoin: attack(rejoin),
  raiseEarly: attack(raiseEarly),
  floodDevices: attack(floodDevices),
};

function scribble(at: Attack): Promise<void> {
  if (!at.random.chance(0.5)) return writeToChild(at, payloadOf(at));
  return forge(at, {
    what: "writes",
    steps: [dataStep(plainPayload(utf8("key"), utf8("junk")))],
    to: "the root",
  });
}

/** Sends only the first step of an enrolment, so that the invite stays open for the person that it was made for. */
async function plant(turn: Turn): Promise<void> {
  const key = leak(turn);
  if (key === undefined) return;
  const at = { ...turn, key, role: turn.site.root.system.highestRole(key.publicKey) };
  const added = newKey(at, key.person);
  const steps = [admit(at, added, { person: key.person, kind: KeyKind.RECOVERY })];
  await forge(at, { what: "plants a recovery key", steps, to: added.name });
}

function addKey(at: Attack): Promise<void> {
  const { random, key } = at;
  const role = random.chance(0.15) ? Math.min(at.role + 1, Role.OWNER) : at.role;
  const kind = random.pick(KINDS);
  const added = newKey(at, key.person);
  const steps = [admit({ ...at, role }, added, { person: key.person, kind })];
  return forge(at, { what: "adds a key", steps, to: `${added.name}, kind ${kind}, role ${role}` });
}

/** An invite for a new person, which only the attackers know. */
function addPuppet(at: Attack): Promise<void> {
  const { cast, key } = at;
  const puppet = newInvite(cast, { by: key.id, isHostile: true });
  const steps = [admit(at, puppet, { person: puppet.id, kind: KeyKind.INVITE })];
  return forge(at, { what: "invites itself", steps, to: puppet.name });
}

function reconsent(at: Attack): Promise<void> {
  const { cast, random, key } = at;
  const member = random.chance(0.6) ? key : random.pick(cast.hostile());
  const person = random.pick([member.id, member.id, key.person, random.pick(cast.keys).person]);
  const kind = random.pick([KeyKind.UNSPECIFIED, KeyKind.RECOVERY, KeyKind.INVITE]);
  const steps = [admit(at, member, { person, kind })];
  return forge(at, {
    what: "consents again",
    steps,
    to: `${member.name} to ${cast.key(person).name}, kind ${kind}`,
  });
}

/** Revokes another key, mostly of its own person, and keeps all or nothing of its writes. */
async function strike(at: Attack): Promise<void> {
  const { cast, random, key, site } = at;
  const { system, history } = site.root;
  const known = cast.keys.filter((each) => each !== key && system.admissionOf(each.publicKey) !== undefined);
  const victim = anyOf(
    random,
    known.filter(({ person }) => person === key.person && random.chance(0.7)),
    known,
  )!;
  const member = victim.publicKey;
  const tips = random.chance(0.5) ? [] : history.local.tips(member).map(({ id }) => id);
  const revoke = {
    member,
    role: random.pick([Role.UNSPECIFIED, Role.UNSPECIFIED, Role.UNSPECIFIED, Role.WRITER]),
    nonce: random.bytes(NONCE_BYTES),
    tips,
    after: system.revocationsOf(member) ?? NOTHING,
    sinceMs: 0n,
    children: [],
  };
  const steps = [systemStep({ oneofKind: "revoke", revoke }, tips)];
  const before = system.roleNow(member);
  await forge(at, {
    what: "revokes",
    steps,
    to: `${victim.name} to ${revoke.role}, ${tips.length} tips`,
  });
  if (!victim.isHostile && system.roleNow(member) < before)
    cast.count("honest keys that an attacker revokes");
}

function stepDown(at: Attack): Promise<void> {
  const { random, key } = at;
  const role = random.pick([Role.UNSPECIFIED, Role.WRITER]);
  const op = { member: key.publicKey, role, nonce: random.bytes(NONCE_BYTES), signature: NOTHING };
  return forge(at, {
    what: "steps down",
    steps: [systemStep({ oneofKind: "stepDown", stepDown: op })],
    to: `${role}`,
  });
}

/** Admits the key of another person to its own. */
async function claim(at: Attack): Promise<void> {
  const { cast, random, key, site, role } = at;
  const victim = anyOf(
    random,
    cast.keys.filter(({ isHostile, person }) => !isHostile && person !== key.person),
  );
  if (victim === undefined) return;
  const person = cast.key(key.person).publicKey;
  const { kind } = victim;
  const own = consentOf(at, victim);
  const consents = {
    no: undefined,
    "a forged": random.chance(0.5)
      ? signConsent(key.signer, site.root.genesisHash, { person, kind })
      : { person, kind, signature: random.bytes(SIGNATURE_BYTES) },
    "a replayed": own && { ...own, person },
    "another store's": signConsent(victim.signer, site.child.genesisHash, { person, kind }),
  };
  const [how, consent] = random.pick(Object.entries(consents));
  const op = { member: victim.publicKey, role, secretHash: NOTHING, name: "", ...(consent && { consent }) };
  const steps = [systemStep({ oneofKind: "admit", admit: op })];
  await forge(at, { what: `claims a key with ${how} consent`, steps, to: victim.name });
}

/** Admits a key of its own to another person. */
async function slip(at: Attack): Promise<void> {
  const { cast, random, key } = at;
  const victim = anyOf(
    random,
    cast.keys.filter(({ isHostile, person }) => !isHostile && person !== key.person),
  );
  if (victim === undefined) return;
  const added = newKey(at, undefined);
  const steps = [admit(at, added, { person: victim.person, kind: random.pick(KINDS) })];
  await forge(at, { what: "slips a key into a person", steps, to: `${added.name} to ${victim.name}` });
}

/** Admits a revoked key again, with its true consent. */
async function lift(at: Attack): Promise<void> {
  const { cast, random, key, site, role } = at;
  const { system } = site.root;
  const revoked = cast.keys.filter(({ publicKey }) => system.revocationsOf(publicKey) !== undefined);
  const member = anyOf(
    random,
    revoked.filter((each) => each.person === key.person && each.isHostile),
    revoked,
  );
  if (member === undefined) return;
  const consent = consentOf(at, member);
  const after = system.revocationsOf(member.publicKey)!;
  const op = {
    member: member.publicKey,
    role,
    secretHash: NOTHING,
    name: "",
    after,
    ...(consent && { consent }),
  };
  await forge(at, {
    what: "lifts a revocation",
    steps: [systemStep({ oneofKind: "admit", admit: op })],
    to: member.name,
  });
}

/** Enrols with a token that it holds, or with one that has leaked after its use. */
async function reuse(at: Attack): Promise<void> {
  const { cast, random, site } = at;
  const { root } = site;
  const known = cast.keys.filter(
    ({ secret, publicKey }) => secret && root.system.admissionOf(publicKey) !== undefined,
  );
  const isUsed = ({ id }: Key): boolean => cast.keys.some(({ by }) => by === id);
  // A token that attackers have made a device is listed, and its leak would be a new theft.
  const mayLeak = (each: Key): boolean =>
    isUsed(each) && random.chance(0.3) && root.system.kindOf(each.publicKey) === KeyKind.INVITE;
  const key = anyOf(
    random,
    known.filter((each) => each.isHostile || mayLeak(each)),
  );
  if (key === undefined) return;
  const what = isUsed(key) ? "uses an invite again" : "uses an invite that it knows";
  key.isHostile = true;
  const added = newKey({ ...at, key }, key.person);
  const end = endOf({ ...at, key }, { steps: [], what, to: added.name });
  const offer = { person: cast.key(key.person).publicKey, role: root.system.highestRole(key.publicKey), end };
  const enrol = { ...offer, sealed: NOTHING, after: NOTHING, genesisId: root.history.genesis.intention.id };
  await site.view(key.signer).ingest(enrolment(key.signer, enrol, newcomerOf(random, added)));
}

/** A removed device shows an admin a token from before its removal. */
async function rejoin(at: Attack): Promise<void> {
  const { cast, random, site } = at;
  const { system, genesisHash } = site.root;
  const host = anyOf(
    random,
    adminsOf(cast).filter((key) => cast.siteOf(key) === site),
  );
  const open = system.invites().filter(({ usedBy, revoked }) => usedBy.length === 0 && !revoked);
  const invite = anyOf(
    random,
    open.map(({ key }) => cast.key(key!)).filter(({ secret }) => secret !== undefined),
  );
  if (host === undefined || invite === undefined) return;
  const madeId = bytesKey(system.admissionOf(invite.publicKey)!);
  const isRemovedSince = ({ key }: { key: Key["publicKey"] }): boolean => {
    const { kind, id } = system.lastChangeOf(key)!;
    return kind === "revocation" && bytesKey(id) > madeId;
  };
  const former = anyOf(random, system.formerMembers().filter(isRemovedSince));
  if (former === undefined) return;
  const key = cast.key(former.key);
  cast.tell(key, `returns with ${invite.name} to ${host.name}`);
  cast.count("attack: returns with an old token");
  await ask(
    at,
    { site, host, peer: key.signer, request: { proof: proofOf(invite, genesisHash, key.publicKey) } },
    () => [],
  );
  if (system.roleNow(key.publicKey) !== Role.UNSPECIFIED)
    throw new Violation("return", `${key.name} is back with an invite from before its removal`);
}

function raiseEarly(at: Attack): Promise<void> {
  const steps = agreementOps({ level: PEOPLE_LEVEL }).map((op) => ({ op }));
  return forge(at, { what: "raises the level", steps, to: "3" });
}

async function floodDevices(at: Attack): Promise<void> {
  const { cast, key, site } = at;
  const { system } = site.root;
  if (cast.keys.length > DEVICES_MAX) return;
  const ageOf = ({ id }: Key): string => cast.rolesAt(site).grantsOf(id)[0]?.id ?? "";
  const before = system.memberKeys().filter((member) => ageOf(cast.key(member)) < ageOf(key));
  const steps = Array.from({ length: DEVICES_MAX + 2 }, () =>
    admit(at, newKey(at, key.person), { person: key.person, kind: KeyKind.UNSPECIFIED }),
  );
  cast.tell(key, `floods ${site.name} with devices`);
  await site.write(key.signer, steps);
  if (system.devicesOf(key.publicKey).length === DEVICES_MAX) cast.count("attack: floods a person");
  if (!before.every((member) => system.isMember(member)))
    throw new Violation("devices", "a flood has pushed out a device that is older than the thief");
}

function newKey({ cast, key }: Attack, person: string | undefined): Key {
  return cast.add(`fake${++cast.serial}`, { by: key.id, isHostile: true, ...(person && { person }) });
}

function admit(
  { cast, site, role }: Attack,
  member: Key,
  { person, kind }: Pick<Key, "person" | "kind">,
): Step {
  const seat = { genesisHash: site.root.genesisHash, person: cast.key(person).publicKey, role };
  return admission(member.signer, seat, {
    kind,
    ...(kind === KeyKind.INVITE && { expiresMs: BigInt(EXPIRES_MS_MAX) }),
  });
}

function consentOf({ cast, site }: Attack, { publicKey }: Key): weaver.Consent | undefined {
  for (const { op } of cast.chronicle.heldBy(site.root))
    if (op?.oneofKind === "admit" && equalBytes(op.admit.member, publicKey)) return op.admit.consent;
  return undefined;
}
