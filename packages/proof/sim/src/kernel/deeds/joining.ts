/** The honest deeds that bring keys into the store: invites, enrolments and recoveries. */
import type { Offered } from "@lattice/kernel";
import { bytesKey, equalBytes, say, sha256, utf8, type Hash, type Signer } from "@lattice/model";
import { shortForm } from "@lattice/model/internal/short-form";
import {
  boxTag,
  closingSteps,
  dueInvites,
  enrolByRecoveryKey,
  grantJoin,
  InviteRateLimiter,
  keysOfPhrase,
  newPhrase,
  openBox,
  ownActor,
  seedInBox,
  suspectKeyWarnings,
  systemStep,
  type Newcomer,
  type Offer,
} from "@lattice/node/internal/people";
import { sync, type weaver } from "@lattice/proto";
import {
  DEVICE_INVITE_MS,
  INVITE_DEFAULT_MS,
  inviteSeed,
  inviteSigner,
  keyInviteId,
  KeyKind,
  PEOPLE_LEVEL,
  proveInvite,
  Role,
  roleName,
} from "@lattice/systemstore";
import { Prng } from "../../prng.ts";
import { Violation } from "../../violation.ts";
import { anyOf, type Cast, type Turn } from "../cast.ts";
import type { Write } from "../chronicle.ts";
import type { Newcomer as Wanted } from "../kernel-plan.ts";
import { isDevice, namesOf, newKey, type Key } from "../key.ts";
import { enrolment, inviteStep, offerOf } from "../level-3.ts";
import { refusal } from "../refusal.ts";
import type { Site } from "../site.ts";

const NOTHING = new Uint8Array(0);
const REFUSALS = ["invite-invalid", "invite-used", "invite-expired", "permission-denied"] as const;
const { READER, WRITER, ADMIN, OWNER } = Role;
const ROLES = [READER, WRITER, WRITER, WRITER, ADMIN, ADMIN, ADMIN, OWNER];
/** Sealing a box takes as long as several deeds. */
const PHRASE_CHANCE = 0.3;

interface Phrase {
  readonly words: string;
  readonly keys: ReturnType<typeof keysOfPhrase>;
}

const phrases = new Map<string, Phrase>();
const opened = new Map<string, Signer>();

export const JOINING = { raise, addPerson, addDevice, invite, enrol, closeInvites, recover };

export function phraseOf(name: string): Phrase {
  if (!phrases.has(name)) {
    const words = newPhrase(new Prng(utf8(name)));
    phrases.set(name, { words, keys: keysOfPhrase(words) });
  }
  return phrases.get(name)!;
}

async function raise({ cast, random }: Turn): Promise<void> {
  const admin = anyOf(random, adminsOf(cast));
  const site = admin && cast.siteOf(admin);
  if (site === undefined || site.root.system.hasPeople()) return;
  cast.tell(admin, "raises the level");
  cast.count("raises to level 3");
  await site.view(admin!.signer).raise({ level: PEOPLE_LEVEL });
}

async function addPerson(turn: Turn): Promise<void> {
  const { cast, random } = turn;
  const role = random.pick(ROLES);
  const hasPhrase = random.chance(PHRASE_CHANCE);
  const admin = anyOf(random, adminsOf(cast, role));
  if (admin !== undefined) await admit(turn, admin, { role, hasPhrase });
}

async function addDevice(turn: Turn): Promise<void> {
  const user = anyOf(turn.random, usersWithPeople(turn.cast));
  if (user !== undefined) await admit(turn, user, {});
}

/** Below level 3, it needs no invite. */
export async function admit(turn: Turn, user: Key, wanted: Wanted): Promise<void> {
  const { cast } = turn;
  const site = cast.siteOf(user);
  if (site.root.system.hasPeople())
    return await join({ ...turn, site }, await makeInvite(turn, user, wanted.role), wanted);
  const device = cast.add(`device${++cast.serial}`, { by: user.id, site: user.site });
  cast.tell(user, `admits ${device.name} as ${roleName(wanted.role!)}`);
  const op = { member: device.publicKey, role: wanted.role!, secretHash: NOTHING, name: device.name };
  await site.write(user.signer, [systemStep({ oneofKind: "admit", admit: op })]);
}

async function invite(turn: Turn): Promise<void> {
  const { cast, random } = turn;
  const role = random.chance(0.6) ? random.pick(ROLES) : undefined;
  const able = role === undefined ? cast.users() : adminsOf(cast, role);
  const user = anyOf(random, usersWithPeople(cast, able));
  if (user !== undefined) await makeInvite(turn, user, role);
}

/** At any site, and sometimes with an invite that is used. */
async function enrol(turn: Turn): Promise<void> {
  const { cast, random } = turn;
  const invites = cast.keys.filter(({ secret }) => secret !== undefined);
  const unused = invites.filter(({ id }) => !cast.keys.some(({ by }) => by === id));
  const key = anyOf(random, random.chance(0.6) ? unused : invites.slice(-1), invites);
  if (key !== undefined) await join({ ...turn, site: random.pick(cast.sites) }, key, {});
}

async function closeInvites(turn: Turn): Promise<void> {
  const user = anyOf(turn.random, turn.cast.users());
  if (user !== undefined) await closeDue(turn, user, turn.cast.clock.now());
}

/** Without a time, the node counts as not synced, and closes only its own invites that are used. */
export async function closeDue({ cast, random }: Turn, user: Key, syncedMs?: number): Promise<void> {
  const site = cast.siteOf(user);
  const root = site.view(user.signer);
  const due = dueInvites(root, syncedMs);
  if (due.length === 0) return;
  cast.tell(user, `closes ${due.map((key) => cast.key(key).name).join(" ")}`);
  cast.count("invites closed", due.length);
  const newcomers = due.flatMap((key) => firstNewcomers(cast, site, cast.key(key)));
  await ownActor(root).write(due.flatMap((key) => closingSteps(root, key, random)));
  const lost = newcomers.filter(({ publicKey }) => root.system.roleNow(publicKey) === Role.UNSPECIFIED);
  if (lost.length > 0) throw new Violation("closing", `the first use of an invite has lost ${namesOf(lost)}`);
}

/** The honest keys of the use that has reached the site first, unless a revocation names them or the invite. */
function firstNewcomers(cast: Cast, site: Site, invite: Key): Key[] {
  const writes = cast.chronicle.heldBy(site.root);
  const revoked = writes.flatMap(({ op }) => (op?.oneofKind === "revoke" ? cast.key(op.revoke.member) : []));
  const arrival = ({ intention }: Write): number => site.root.log.wseqOf(intention.id)!;
  const ends = writes.filter(({ author, op }) => author === invite.id && op?.oneofKind === "stepDown");
  const keys: Key[] = [];
  for (
    let write = ends.sort((a, b) => arrival(a) - arrival(b)).at(0);
    write !== undefined;
    write = write.prev
  )
    if (write.op?.oneofKind === "admit") keys.push(cast.key(write.op.admit.member));
  return keys.filter((key) => !key.isHostile && !revoked.includes(key) && !revoked.includes(invite));
}

async function recover(turn: Turn): Promise<void> {
  const { cast, random } = turn;
  const key = anyOf(
    random,
    cast.keys.filter(({ phrase, isHostile }) => phrase !== undefined && !isHostile),
  );
  if (key !== undefined) await recoverWith(turn, key, random.pick(cast.sites));
}

export async function recoverWith(turn: Turn, recovery: Key, site: Site): Promise<void> {
  const { cast } = turn;
  const { genesisHash, system } = site.root;
  const named = newKey(`device${++cast.serial}`);
  const role = cast.rolesAt(site).roleOf(recovery.id);
  const recoveryTag = boxTag(phraseOf(recovery.name).keys.publicKey, genesisHash);
  const isDue = equalBytes(system.recoveryKeyOf(recovery.publicKey) ?? NOTHING, recovery.publicKey);
  const isIn = await ask(turn, { site, peer: named.signer, request: { recoveryTag } }, (offer) => {
    cast.add(named.name, { person: recovery.person, by: recovery.id, site: cast.sites.indexOf(site) });
    return enrolByRecoveryKey(recovery.signer, { ...offer, heads: [] }, newcomerOf(turn.random, named));
  });
  cast.tell(named, `${isIn ? "recovers" : "cannot recover"} with ${recovery.name} at ${site.name}`);
  if (isIn) cast.count("recoveries");
  const got = system.roleNow(named.signer.publicKey);
  if ((isIn || isDue) && got !== role)
    throw new Violation("recovery", `${named.name} has role ${got}, and its phrase has ${role}`);
}

/** Asks a site to let a key in. Returns whether it has. */
export async function ask(
  { cast }: Turn,
  { site, peer, request, host }: { site: Site; peer: Signer; request: Partial<sync.JoinRequest>; host?: Key },
  sign: (offer: Offer) => Offered[] | Promise<Offered[]>,
): Promise<boolean> {
  const { clock } = cast;
  const root = site.view(host?.signer ?? peer);
  const ports = { peer: peer.publicKey, clock, limiter: new InviteRateLimiter(clock), peers: () => [] };
  const first = { ...sync.JoinRequest.create(), ...request, level: PEOPLE_LEVEL };
  const talk = async (): Promise<void> => {
    const { enrol: offer } = await grantJoin(root, first, ports);
    if (offer === undefined) return;
    const intentions = (await sign({ ...offer, genesisId: root.history.genesis.intention.id })).map(
      ({ body, signature }) => ({ body, signature: signature! }),
    );
    await grantJoin(root, { ...first, enrolment: { intentions } }, ports);
  };
  return (await refusal(talk(), REFUSALS)) === undefined;
}

export function proofOf(invite: Key, genesisHash: Hash, member: Uint8Array): sync.InviteProof {
  return {
    secretHash: keyInviteId(invite.publicKey),
    proof: proveInvite(invite.secret!, { genesisHash, member }),
  };
}

export function newcomerOf(random: Prng, { name, signer }: Key): Newcomer {
  return { signer, random, name, personName: "", phraseKey: undefined };
}

/** Notes the recovery key that the chain admits. Its phrase follows from its name. */
export function addRecoveryKey(cast: Cast, name: string, admit: weaver.Admit, by: string): Key {
  const { words: phrase, keys } = phraseOf(name);
  const id = bytesKey(admit.member);
  const genesisHash = sha256(cast.geneses.root.body);
  const unsealed = (): Signer => {
    if (!opened.has(id)) opened.set(id, openBox(keys, admit.box!.sealed, genesisHash)!);
    return opened.get(id)!;
  };
  const seed = (): Uint8Array => seedInBox(keys, admit.box!.sealed, genesisHash)!;
  const sealed = { publicKey: admit.member, sign: (message) => unsealed().sign(message) } as Signer;
  const person = bytesKey(admit.consent!.person);
  return cast.add(name, { signer: sealed, kind: KeyKind.RECOVERY, person, by, phrase, seed });
}

export function adminsOf(cast: Cast, role = Role.ADMIN): Key[] {
  return cast.users().filter((key) => cast.siteOf(key).root.roster.canGrant(key.publicKey, role));
}

export function newInvite(cast: Cast, fields: Partial<Key>): Key {
  const name = `invite${++cast.serial}`;
  const secret = sha256(utf8(name));
  return cast.add(name, {
    signer: inviteSigner(secret),
    kind: KeyKind.INVITE,
    secret,
    seed: () => inviteSeed(secret),
    ...fields,
  });
}

/** Without a role, it is for a device. */
async function makeInvite({ cast }: Turn, user: Key, role?: Role): Promise<Key> {
  const site = cast.siteOf(user);
  const root = site.view(user.signer);
  const isForDevice = role === undefined;
  const person = bytesKey(root.system.personOf(user.publicKey));
  const key = newInvite(cast, { by: user.id, ...(isForDevice && { person }) });
  const expiresMs = cast.clock.now() + (isForDevice ? DEVICE_INVITE_MS : INVITE_DEFAULT_MS);
  cast.tell(user, `makes ${key.name} for ${isForDevice ? "a device" : roleName(role)}`);
  const wanted = { role: role ?? root.roster.roleOf(), expiresMs, isForDevice };
  await ownActor(root).write([inviteStep(root, key.signer, wanted)]);
  return key;
}

async function join(turn: Turn, invite: Key, { hasPhrase = false, closes }: Wanted): Promise<void> {
  const { cast, site, random } = turn;
  const { system } = site.root;
  const named = newKey(`device${++cast.serial}`);
  const { publicKey } = named.signer;
  const phraseName = `phrase${cast.serial}`;
  const phraseKey = hasPhrase ? phraseOf(phraseName).keys.publicKey : undefined;
  const role = openRoleOf(cast, site, invite);
  const isSecond = cast.keys.some(({ by }) => by === invite.id);
  const root = site.view(named.signer);
  const offer = offerOf(root, invite.publicKey, cast.clock.now());
  if (offer !== undefined) {
    const chain = enrolment(invite.signer, offer, { ...newcomerOf(turn.random, named), phraseKey });
    for (const { op } of chain.map((signed) => cast.chronicle.add(signed)))
      if (op?.oneofKind === "admit" && op.admit.box) addRecoveryKey(cast, phraseName, op.admit, invite.id);
    const home = random.chance(0.7) ? cast.sites.indexOf(site) : random.below(6);
    cast.add(named.name, { person: invite.person, by: invite.id, site: home });
    await root.ingest(chain);
  }
  const isIn = system.isMember(publicKey);
  cast.tell(named, `${isIn ? "joins" : "is refused"} with ${invite.name} at ${site.name}`);
  cast.count(
    isIn ? (isSecond ? "second uses of an invite at a member" : "enrolments") : "enrolments refused",
  );
  if (isIn) assertNothingPlanted(cast, { site, invite, device: named });
  // Attackers can move an invite that they hold to another person, or mark it as used.
  if (invite.isHostile) return;
  if (role !== undefined && system.roleNow(publicKey) !== role)
    throw new Violation(
      "enrolment",
      `${named.name} has role ${system.roleNow(publicKey)} instead of ${role}`,
    );
  if (isIn && system.roleNow(invite.publicKey) !== Role.UNSPECIFIED)
    throw new Violation("enrolment", `${invite.name} keeps its role after its use`);
  const recovery = cast.keys.find(({ name }) => name === phraseName);
  if (isIn && recovery !== undefined && !site.root.roster.mayRevoke(recovery.publicKey, publicKey))
    throw new Violation("enrolment", `${recovery.name} does not outrank ${named.name}`);
  const inviter = cast.key(invite.by);
  if (
    isIn &&
    cast.siteOf(inviter) === site &&
    cast.users().includes(inviter) &&
    (closes ?? random.chance(0.7))
  )
    await closeDue(turn, inviter);
}

/** A site that takes ops from attackers may have a recovery key of theirs in the newcomer's person. Its node must then say so. */
function assertNothingPlanted(
  cast: Cast,
  { site: { root }, invite, device }: { site: Site; invite: Key; device: Key },
): void {
  const warnings = suspectKeyWarnings(root)
    .map((each) => say(each))
    .join();
  for (const key of root.system.recoveryKeysOf(device.publicKey).map((each) => cast.key(each))) {
    if (!key.isHostile || key.by !== invite.id || key.phrase !== undefined) continue;
    if (!warnings.includes(shortForm(key.publicKey)))
      throw new Violation(
        "planted key",
        `${device.name} joins, and attackers hold its recovery key ${key.name}`,
      );
    cast.count("planted keys that a newcomer reports");
  }
}

/** The role that an invite gives at a site now: none unless it is open. Undefined if attackers have granted it a role. */
function openRoleOf(cast: Cast, site: Site, invite: Key): Role | undefined {
  const roles = cast.rolesAt(site);
  const [grant, other] = roles.grantsOf(invite.id);
  if (grant === undefined) return Role.UNSPECIFIED;
  const { op } = cast.chronicle.heldBy(site.root).find(({ id }) => id === grant.id)!;
  if (other !== undefined || grant.by !== invite.by || op?.oneofKind !== "admit") return undefined;
  const { role, expiresMs } = op.admit;
  // A part of an enrolment may have arrived, without its step down.
  const isUsed = cast.keys.some(
    (key) => isDevice(key) && roles.grantsOf(key.id).some(({ by }) => by === invite.id),
  );
  const isOpen =
    !isUsed &&
    [invite.id, invite.by].every((key) => roles.roleOf(key) >= role) &&
    cast.clock.now() < expiresMs!;
  return isOpen ? role : Role.UNSPECIFIED;
}

function usersWithPeople(cast: Cast, users = cast.users()): Key[] {
  return users.filter((key) => cast.siteOf(key).root.system.hasPeople());
}
