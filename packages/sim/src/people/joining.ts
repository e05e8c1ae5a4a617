/** The honest deeds that bring keys into the store: invites, enrolments and recoveries. */
import type { Offered } from "@lattice/kernel";
import { agreementOps } from "@lattice/kernel/internal";
import { bytesKey, equalBytes, sha256, utf8, type Hash, type Signer } from "@lattice/model";
import {
  boxTag,
  closingStep,
  dueInvites,
  enrolByInvite,
  enrolByRecoveryKey,
  grantJoin,
  InviteRateLimiter,
  inviteStep,
  keysOfPhrase,
  newPhrase,
  openBox,
  ownActor,
  seedInBox,
  systemStep,
  type Newcomer,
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
import { Prng } from "../prng.ts";
import { refusal } from "../prune/crew.ts";
import { Violation } from "../violation.ts";
import { anyOf, isDevice, namesOf, type Cast, type Key, type Turn } from "./cast.ts";
import type { Write } from "./chronicle.ts";
import type { Site } from "./site.ts";

const NOTHING = new Uint8Array(0);
const REFUSALS = ["invite-invalid", "invite-used", "invite-expired", "permission-denied"] as const;
/** Sealing a box takes as long as several deeds. */
const PHRASE_CHANCE = 0.3;

interface Phrase {
  readonly words: string;
  readonly keys: ReturnType<typeof keysOfPhrase>;
}

const phrases = new Map<string, Phrase>();
const opened = new Map<string, Signer>();

export function phraseOf(name: string): Phrase {
  if (!phrases.has(name)) {
    const words = newPhrase(new Prng(utf8(name)));
    phrases.set(name, { words, keys: keysOfPhrase(words) });
  }
  return phrases.get(name)!;
}

export async function raise({ cast, random }: Turn): Promise<void> {
  const admin = anyOf(random, adminsOf(cast));
  const site = admin && cast.siteOf(admin);
  if (site === undefined || site.root.system.hasPeople()) return;
  cast.tell(admin, "raises the level");
  cast.trace.count("raises to level 3");
  const steps = agreementOps({ level: PEOPLE_LEVEL }).map((op) => ({ op }));
  await site.write(site.root, admin!.signer(), steps);
}

export async function addPerson(
  turn: Turn,
  { role = drawRole(turn.random), hasPhrase = turn.random.chance(PHRASE_CHANCE) } = {},
): Promise<void> {
  const { cast, random } = turn;
  const admin = anyOf(random, adminsOf(cast, role));
  if (admin === undefined) return;
  const site = cast.siteOf(admin);
  if (site.root.system.hasPeople())
    return await join(turn, await makeInvite(turn, admin, role), { site, hasPhrase });
  const device = cast.add(cast.newSigner("device"), { by: admin.id, site: admin.site });
  cast.tell(admin, `admits ${device.name} as ${roleName(role)}`);
  const admit = { member: device.publicKey, role, secretHash: NOTHING, name: device.name };
  await site.write(site.root, admin.signer(), [systemStep({ oneofKind: "admit", admit })]);
}

export async function addDevice(turn: Turn): Promise<void> {
  const { cast, random } = turn;
  const user = anyOf(random, usersWithPeople(cast));
  if (user !== undefined) await join(turn, await makeInvite(turn, user), { site: cast.siteOf(user) });
}

export async function invite(turn: Turn): Promise<void> {
  const { cast, random } = turn;
  const role = random.chance(0.6) ? drawRole(random) : undefined;
  const able = role === undefined ? cast.users() : adminsOf(cast, role);
  const user = anyOf(random, usersWithPeople(cast, able));
  if (user !== undefined) await makeInvite(turn, user, role);
}

/** At any site, and sometimes with an invite that is used. */
export async function enrol(turn: Turn): Promise<void> {
  const { cast, random } = turn;
  const invites = cast.keys.filter(({ secret }) => secret !== undefined);
  const unused = invites.filter(({ id }) => !cast.keys.some(({ by }) => by === id));
  const key = anyOf(random, random.chance(0.6) ? unused : invites.slice(-1), invites);
  if (key !== undefined) await join(turn, key, { site: random.pick(cast.sites) });
}

export async function closeInvites(turn: Turn): Promise<void> {
  const user = anyOf(turn.random, turn.cast.users());
  if (user !== undefined) await closeDue(turn, user, turn.cast.clock.now());
}

/** With a time of 0, closes only its own invites that are used. */
export async function closeDue({ cast, random }: Turn, user: Key, nowMs: number): Promise<void> {
  const site = cast.siteOf(user);
  const root = site.view(site.root, user.signer());
  const due = dueInvites(root, nowMs);
  if (due.length === 0) return;
  cast.tell(user, `closes ${due.map((key) => cast.key(key).name).join(" ")}`);
  cast.trace.count("invites closed", due.length);
  const newcomers = due.flatMap((key) => firstNewcomers(cast, site, cast.key(key)));
  await ownActor(root).write(due.map((key) => closingStep(root, key, random)));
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

export async function recover(turn: Turn): Promise<void> {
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
  const named = cast.newSigner("device");
  const role = cast.rolesAt(site).roleOf(recovery.id);
  const recoveryTag = boxTag(phraseOf(recovery.name).keys.publicKey, genesisHash);
  const isDue = equalBytes(system.recoveryKeyOf(recovery.publicKey) ?? NOTHING, recovery.publicKey);
  const isIn = await ask(turn, { site, peer: named.signer, request: { recoveryTag } }, (offer) => {
    cast.add(named, { person: recovery.person, by: recovery.id, site: cast.sites.indexOf(site) });
    return enrolByRecoveryKey(recovery.signer(), { ...offer, genesisHash }, newcomerOf(turn, named));
  });
  cast.tell(named, `${isIn ? "recovers" : "cannot recover"} with ${recovery.name} at ${site.name}`);
  if (isIn) cast.trace.count("recoveries");
  const got = system.roleNow(named.signer.publicKey);
  if ((isIn || isDue) && got !== role)
    throw new Violation("recovery", `${named.name} has role ${got}, and its phrase has ${role}`);
}

/** Asks a site to let a key in. Returns whether it has. */
export async function ask(
  { cast }: Turn,
  { site, peer, request, host }: { site: Site; peer: Signer; request: Partial<sync.JoinRequest>; host?: Key },
  sign: (offer: sync.Enrol) => Offered[] | Promise<Offered[]>,
): Promise<boolean> {
  const { clock } = cast;
  const root = site.view(site.root, host?.signer() ?? peer);
  const ports = { peer: peer.publicKey, clock, limiter: new InviteRateLimiter(clock), peers: () => [] };
  const first = { ...sync.JoinRequest.create(), ...request, level: PEOPLE_LEVEL };
  const talk = async (): Promise<void> => {
    const { enrol: offer } = await grantJoin(root, first, ports);
    if (offer === undefined) return;
    const intentions = (await sign(offer)).map(({ body, signature }) => ({ body, signature: signature! }));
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

export function newcomerOf({ random }: Turn, { name, signer }: { name: string; signer: Signer }): Newcomer {
  return { signer, random, name, personName: "", phraseKey: undefined };
}

/** Notes the recovery key that the chain admits. Its phrase follows from its name. */
export function addRecoveryKey(cast: Cast, name: string, admit: weaver.Admit, by: string): Key {
  const { words: phrase, keys } = phraseOf(name);
  const id = bytesKey(admit.member);
  const genesisHash = sha256(cast.geneses.root.body);
  const signer = (): Signer => {
    if (!opened.has(id)) opened.set(id, openBox(keys, admit.box!.sealed, genesisHash)!);
    return opened.get(id)!;
  };
  const seed = (): Uint8Array => seedInBox(keys, admit.box!.sealed, genesisHash)!;
  const sealed = { publicKey: admit.member, sign: (message) => signer().sign(message) } as Signer;
  const person = bytesKey(admit.consent!.person);
  return cast.add({ name, signer: sealed }, { kind: KeyKind.RECOVERY, person, by, phrase, seed });
}

export function adminsOf(cast: Cast, role = Role.ADMIN): Key[] {
  return cast.users().filter((key) => cast.siteOf(key).root.roster.canGrant(key.publicKey, role));
}

export function newInvite(cast: Cast, fields: Partial<Key>): Key {
  const name = `invite${++cast.serial}`;
  const secret = sha256(utf8(name));
  return cast.add(
    { name, signer: inviteSigner(secret) },
    { kind: KeyKind.INVITE, secret, seed: () => inviteSeed(secret), ...fields },
  );
}

/** Without a role, it is for a device. */
async function makeInvite({ cast }: Turn, user: Key, role?: Role): Promise<Key> {
  const site = cast.siteOf(user);
  const root = site.view(site.root, user.signer());
  const isForDevice = role === undefined;
  const person = bytesKey(root.system.personOf(user.publicKey));
  const key = newInvite(cast, { by: user.id, ...(isForDevice && { person }) });
  const expiresMs = cast.clock.now() + (isForDevice ? DEVICE_INVITE_MS : INVITE_DEFAULT_MS);
  cast.tell(user, `makes ${key.name} for ${isForDevice ? "a device" : roleName(role)}`);
  const wanted = { secret: key.secret!, role: role ?? root.roster.roleOf(), expiresMs, isForDevice };
  await ownActor(root).write([inviteStep(root, wanted)]);
  return key;
}

async function join(
  turn: Turn,
  invite: Key,
  { site, hasPhrase = false }: { site: Site; hasPhrase?: boolean },
): Promise<void> {
  const { cast, random } = turn;
  const { genesisHash, system } = site.root;
  const named = cast.newSigner("device");
  const { publicKey } = named.signer;
  const phraseName = `phrase${cast.serial}`;
  const phraseKey = hasPhrase ? phraseOf(phraseName).keys.publicKey : undefined;
  const role = openRoleOf(cast, site, invite);
  const isSecond = cast.keys.some(({ by }) => by === invite.id);
  const request = { proof: proofOf(invite, genesisHash, publicKey) };
  const isIn = await ask(turn, { site, peer: named.signer, request }, async (offer) => {
    const chain = await enrolByInvite(
      invite.secret!,
      { ...offer, genesisHash },
      { ...newcomerOf(turn, named), phraseKey },
    );
    for (const { op } of chain.map((signed) => cast.chronicle.add(signed)))
      if (op?.oneofKind === "admit" && op.admit.box) addRecoveryKey(cast, phraseName, op.admit, invite.id);
    const home = random.chance(0.7) ? cast.sites.indexOf(site) : random.below(6);
    cast.add(named, { person: invite.person, by: invite.id, site: home });
    return chain;
  });
  cast.tell(named, `${isIn ? "joins" : "is refused"} with ${invite.name} at ${site.name}`);
  cast.trace.count(
    isIn ? (isSecond ? "second uses of an invite at a member" : "enrolments") : "enrolments refused",
  );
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
  if (isIn && cast.siteOf(inviter) === site && cast.users().includes(inviter) && random.chance(0.7))
    await closeDue(turn, inviter, 0);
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

function drawRole(random: Prng): Role {
  return random.pick([
    Role.READER,
    Role.WRITER,
    Role.WRITER,
    Role.WRITER,
    Role.ADMIN,
    Role.ADMIN,
    Role.ADMIN,
    Role.OWNER,
  ]);
}
