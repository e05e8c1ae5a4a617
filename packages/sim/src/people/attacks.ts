/** What attackers sign with the keys that they hold. They work together, reach any site, and can date an op back. */
import type { Store } from "@lattice/kernel";
import { agreementOps } from "@lattice/kernel/internal";
import { bytesKey, equalBytes, idTimestamp, SIGNATURE_BYTES, type IntentionId } from "@lattice/model";
import {
  admission,
  chainEndOf,
  enrolByInvite,
  signChain,
  systemStep,
  type Step,
} from "@lattice/node/internal/people";
import type { sync, weaver } from "@lattice/proto";
import {
  DEVICES_MAX,
  EXPIRES_MS_MAX,
  KeyKind,
  NONCE_BYTES,
  PEOPLE_LEVEL,
  Role,
  signConsent,
} from "@lattice/systemstore";
import { Violation } from "../violation.ts";
import { anyOf, isDevice, type Cast, type Key, type Turn } from "./cast.ts";
import { dataStep } from "./exchange.ts";
import { adminsOf, ask, newcomerOf, newInvite, proofOf } from "./joining.ts";
import type { AttackKind } from "./people-plan.ts";
import type { Site } from "./site.ts";

const NOTHING = new Uint8Array(0);
const KINDS = [
  KeyKind.UNSPECIFIED,
  KeyKind.UNSPECIFIED,
  KeyKind.UNSPECIFIED,
  KeyKind.RECOVERY,
  KeyKind.INVITE,
];

interface Attack extends Turn {
  readonly site: Site;
  readonly key: Key;
  /** The highest that the key was ever granted. */
  readonly role: Role;
}

const ATTACKS: Readonly<Record<AttackKind, (attack: Attack) => Promise<void>>> = {
  scribble,
  addKey,
  addPuppet,
  reconsent,
  strike,
  stepDown,
  claim,
  slip,
  lift,
  reuse,
  rejoin,
  raiseEarly,
  flood,
};

export function isAttack(kind: string): kind is AttackKind {
  return kind in ATTACKS;
}

export async function attack(turn: Turn, kind: AttackKind, given?: Key): Promise<void> {
  const { cast, random } = turn;
  if (!cast.keys.some(({ isHostile }) => isHostile)) random.pick([steal, steal, defect])(turn);
  const site = random.pick(cast.sites);
  const { system } = site.root;
  const known = cast.keys.filter(
    ({ isHostile, publicKey }) => isHostile && system.admissionOf(publicKey) !== undefined,
  );
  const present = known.filter(({ publicKey }) => system.roleNow(publicKey) !== Role.UNSPECIFIED);
  const key = given ?? anyOf(random, random.chance(0.6) ? present : known, known);
  if (key !== undefined) await ATTACKS[kind]({ ...turn, site, key, role: system.highestRole(key.publicKey) });
}

/** The thief also finds the tokens that the device has made or used. The first key is never lost. */
export function steal({ cast, random }: Turn): void {
  const device = anyOf(
    random,
    cast.keys.slice(1).filter((key) => isDevice(key) && !key.isHostile),
  );
  if (device === undefined) return;
  cast.tell(device, "is stolen");
  cast.trace.count("devices stolen");
  seize(cast, [device]);
}

export function defect({ cast, random }: Turn): void {
  const others = cast.keys.filter((key) => isDevice(key) && key.person !== cast.keys[0]!.id);
  const device = anyOf(random, others);
  if (device === undefined) return;
  cast.tell(device, "defects with its whole person");
  cast.trace.count("people who defect");
  seize(
    cast,
    cast.keys.filter(({ person }) => person === device.person),
  );
}

function seize(cast: Cast, keys: readonly Key[]): void {
  const isKnown = ({ id, by, secret }: Key): boolean =>
    secret !== undefined && keys.some((key) => key.id === by || key.by === id);
  for (const key of [...keys, ...cast.keys.filter(isKnown)]) key.isHostile = true;
}

function scribble(attack: Attack): Promise<void> {
  const store = attack.random.pick([attack.site.root, attack.site.child]);
  return forge(attack, {
    what: "writes",
    steps: [dataStep(attack.cast)],
    store,
    to: store.parent ? "the child" : "the root",
  });
}

function addKey(attack: Attack): Promise<void> {
  const { random, key } = attack;
  const role = random.chance(0.15) ? Math.min(attack.role + 1, Role.OWNER) : attack.role;
  const kind = random.pick(KINDS);
  const added = newKey(attack, key.person);
  const steps = [admit({ ...attack, role }, added, { person: key.person, kind })];
  return forge(attack, { what: "adds a key", steps, to: `${added.name}, kind ${kind}, role ${role}` });
}

/** An invite for a new person, which only the attackers know. */
function addPuppet(attack: Attack): Promise<void> {
  const { cast, key } = attack;
  const puppet = newInvite(cast, { by: key.id, isHostile: true });
  const steps = [admit(attack, puppet, { person: puppet.id, kind: KeyKind.INVITE })];
  return forge(attack, { what: "invites itself", steps, to: puppet.name });
}

function reconsent(attack: Attack): Promise<void> {
  const { cast, random, key } = attack;
  const member = random.chance(0.6) ? key : random.pick(cast.keys.filter(({ isHostile }) => isHostile));
  const person = random.pick([member.id, member.id, key.person, random.pick(cast.keys).person]);
  const kind = random.pick([KeyKind.UNSPECIFIED, KeyKind.RECOVERY, KeyKind.INVITE]);
  const steps = [admit(attack, member, { person, kind })];
  return forge(attack, {
    what: "consents again",
    steps,
    to: `${member.name} to ${cast.key(person).name}, kind ${kind}`,
  });
}

/** Revokes another key, mostly of its own person, and keeps all or nothing of its writes. */
async function strike(attack: Attack): Promise<void> {
  const { cast, random, key, site } = attack;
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
  await forge(attack, {
    what: "revokes",
    steps,
    to: `${victim.name} to ${revoke.role}, ${tips.length} tips`,
  });
  if (!victim.isHostile && system.roleNow(member) < before)
    cast.trace.count("honest keys that an attacker revokes");
}

function stepDown(attack: Attack): Promise<void> {
  const { random, key } = attack;
  const role = random.pick([Role.UNSPECIFIED, Role.WRITER]);
  const op = { member: key.publicKey, role, nonce: random.bytes(NONCE_BYTES), signature: NOTHING };
  return forge(attack, {
    what: "steps down",
    steps: [systemStep({ oneofKind: "stepDown", stepDown: op })],
    to: `${role}`,
  });
}

/** Admits the key of another person to its own. */
async function claim(attack: Attack): Promise<void> {
  const { cast, random, key, site, role } = attack;
  const victim = anyOf(
    random,
    cast.keys.filter(({ isHostile, person }) => !isHostile && person !== key.person),
  );
  if (victim === undefined) return;
  const person = cast.key(key.person).publicKey;
  const { kind } = victim;
  const own = consentOf(attack, victim);
  const consents = {
    no: undefined,
    "a forged": random.chance(0.5)
      ? signConsent(key.signer(), site.root.genesisHash, { person, kind })
      : { person, kind, signature: random.bytes(SIGNATURE_BYTES) },
    "a replayed": own && { ...own, person },
    "another store's": signConsent(victim.signer(), site.child.genesisHash, { person, kind }),
  };
  const [how, consent] = random.pick(Object.entries(consents));
  const op = { member: victim.publicKey, role, secretHash: NOTHING, name: "", ...(consent && { consent }) };
  const steps = [systemStep({ oneofKind: "admit", admit: op })];
  await forge(attack, { what: `claims a key with ${how} consent`, steps, to: victim.name });
}

/** Admits a key of its own to another person. */
async function slip(attack: Attack): Promise<void> {
  const { cast, random, key } = attack;
  const victim = anyOf(
    random,
    cast.keys.filter(({ isHostile, person }) => !isHostile && person !== key.person),
  );
  if (victim === undefined) return;
  const added = newKey(attack, undefined);
  const steps = [admit(attack, added, { person: victim.person, kind: random.pick(KINDS) })];
  await forge(attack, { what: "slips a key into a person", steps, to: `${added.name} to ${victim.name}` });
}

/** Admits a revoked key again, with its true consent. */
async function lift(attack: Attack): Promise<void> {
  const { cast, random, key, site, role } = attack;
  const { system } = site.root;
  const revoked = cast.keys.filter(({ publicKey }) => system.revocationsOf(publicKey) !== undefined);
  const member = anyOf(
    random,
    revoked.filter((each) => each.person === key.person && each.isHostile),
    revoked,
  );
  if (member === undefined) return;
  const consent = consentOf(attack, member);
  const after = system.revocationsOf(member.publicKey)!;
  const op = {
    member: member.publicKey,
    role,
    secretHash: NOTHING,
    name: "",
    after,
    ...(consent && { consent }),
  };
  await forge(attack, {
    what: "lifts a revocation",
    steps: [systemStep({ oneofKind: "admit", admit: op })],
    to: member.name,
  });
}

/** Enrols with a token that it holds, or with one that has leaked after its use. */
async function reuse(attack: Attack): Promise<void> {
  const { cast, random, site } = attack;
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
  const added = newKey({ ...attack, key }, key.person);
  const end = endOf({ ...attack, key }, { store: root, steps: [], what, to: added.name });
  const offer = { person: cast.key(key.person).publicKey, role: root.system.highestRole(key.publicKey), end };
  const enrol = { ...offer, sealed: NOTHING, after: NOTHING, genesisHash: root.genesisHash };
  await site.take(
    root,
    await enrolByInvite(key.secret!, enrol, newcomerOf(attack, { name: added.name, signer: added.signer() })),
  );
}

/** A removed device shows an admin a token from before its removal. */
async function rejoin(attack: Attack): Promise<void> {
  const { cast, random, site } = attack;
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
  cast.trace.count("attack: returns with an old token");
  await ask(
    attack,
    { site, host, peer: key.signer(), request: { proof: proofOf(invite, genesisHash, key.publicKey) } },
    () => [],
  );
  if (system.roleNow(key.publicKey) !== Role.UNSPECIFIED)
    throw new Violation("return", `${key.name} is back with an invite from before its removal`);
}

function raiseEarly(attack: Attack): Promise<void> {
  const steps = agreementOps({ level: PEOPLE_LEVEL }).map((op) => ({ op }));
  return forge(attack, { what: "raises the level", steps, to: "3" });
}

async function flood(attack: Attack): Promise<void> {
  const { cast, key, site } = attack;
  const { system } = site.root;
  if (cast.keys.length > DEVICES_MAX) return;
  const ageOf = ({ id }: Key): string => cast.rolesAt(site).grantsOf(id)[0]?.id ?? "";
  const before = system.memberKeys().filter((member) => ageOf(cast.key(member)) < ageOf(key));
  const steps = Array.from({ length: DEVICES_MAX + 2 }, () =>
    admit(attack, newKey(attack, key.person), { person: key.person, kind: KeyKind.UNSPECIFIED }),
  );
  cast.tell(key, `floods ${site.name} with devices`);
  await site.write(site.root, key.signer(), steps);
  if (system.devicesOf(key.publicKey).length === DEVICES_MAX) cast.trace.count("attack: floods a person");
  if (!before.every((member) => system.isMember(member)))
    throw new Violation("devices", "a flood has pushed out a device that is older than the thief");
}

function newKey({ cast, key }: Attack, person: string | undefined): Key {
  return cast.add(cast.newSigner("fake"), { by: key.id, isHostile: true, ...(person && { person }) });
}

function admit(
  { cast, site, role }: Attack,
  member: Key,
  { person, kind }: Pick<Key, "person" | "kind">,
): Step {
  const seat = { genesisHash: site.root.genesisHash, person: cast.key(person).publicKey, role };
  return admission(member.signer(), seat, {
    kind,
    ...(kind === KeyKind.INVITE && { expiresMs: BigInt(EXPIRES_MS_MAX) }),
  });
}

function consentOf({ cast, site }: Attack, { publicKey }: Key): weaver.Consent | undefined {
  for (const { op } of cast.chronicle.heldBy(site.root))
    if (op?.oneofKind === "admit" && equalBytes(op.admit.member, publicKey)) return op.admit.consent;
  return undefined;
}

interface Forgery {
  /** For the report. */
  readonly what: string;
  /** For the timeline. */
  readonly to: string;
  readonly steps: readonly Step[];
  readonly store?: Store;
}

async function forge(attack: Attack, forgery: Forgery): Promise<void> {
  const { site, key } = attack;
  const { store = site.root, steps } = forgery;
  const end = endOf(attack, { ...forgery, store });
  await site.take(store, signChain(key.signer(), steps, { storeId: store.id, end }));
}

/** Continues the key's chain now, or forks it at an earlier time. */
function endOf(
  { cast, random, site, key }: Attack,
  { store, steps, what, to }: Required<Forgery>,
): sync.ChainEnd {
  const { chronicle, trace } = cast;
  const now = { ...chainEndOf(store, key.publicKey, cast.clock.now()), grants: [] };
  const isBackdated = random.chance(0.5);
  trace.count(`attack: ${what}`);
  if (!site.root.system.hasPeople()) trace.count("attacks below level 3");
  if (site.root.system.isFormerMember(key.publicKey)) trace.count("attacks without a role");
  if (!isBackdated) {
    cast.tell(key, `at ${site.name}, ${what}: ${to}`);
    return now;
  }
  const own = chronicle.heldBy(store).filter(({ author }) => author === key.id);
  const prev = random.pick([store.history.genesis, ...own]).intention;
  const grants = chronicle
    .heldBy(site.root)
    .filter(({ op }) => op?.oneofKind === "admit" && equalBytes(op.admit.member, key.publicKey));
  const earlier: IntentionId[] = [prev.id, ...steps.flatMap(({ cites }) => cites ?? [])];
  if (random.chance(0.9) && grants.length > 0) earlier.push(random.pick(grants).intention.id);
  const timestamp = earlier.map(idTimestamp).reduce((a, b) => (a > b ? a : b)) + 1n;
  trace.count(equalBytes(prev.id, now.prev) ? "attacks dated back" : "attacks dated back on a fork");
  cast.tell(
    key,
    `at ${site.name}, ${what}: ${to}; ${(now.timestamp - timestamp) >> 16n} ms back, after its write ${prev.seq}`,
  );
  return { prev: prev.id, prevSeq: prev.seq, grants: [], timestamp };
}
