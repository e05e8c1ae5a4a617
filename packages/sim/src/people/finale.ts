/** The end of a plan: all sites sync, the honest remove every attacker that they can see, and the attackers try again. */
import { verifyStore } from "@lattice/kernel";
import { equalBytes } from "@lattice/model";
import { KeyKind, Role } from "@lattice/systemstore";
import { Violation } from "../violation.ts";
import { attack } from "./attacks.ts";
import { isDevice, namesOf, type Cast, type Key, type Turn } from "./cast.ts";
import { recoveryKeyOf, removeDevice, removePerson } from "./changes.ts";
import { checkData, checkMembers, checkSame, isModelled, verdictsAt } from "./checks.ts";
import { doDuties, syncSites } from "./exchange.ts";
import { closeDue, recoverWith } from "./joining.ts";
import type { AttackKind } from "./people-plan.ts";
import type { Site } from "./site.ts";

const LAST_ATTACKS: readonly AttackKind[] = [
  "scribble",
  "scribble",
  "addKey",
  "addKey",
  "reconsent",
  "strike",
  "stepDown",
  "lift",
  "reuse",
  "raiseEarly",
];
const LAST_ATTACK_COUNT = 2;
const REMOVALS_MAX = 60;
const REPLAY_CHANCE = 0.15;
const REPLAY_PARTS = 4;
const REBUILD_CHANCE = 0.05;

export async function finale(turn: Turn): Promise<void> {
  const { cast, random } = turn;
  const [site, ...others] = cast.sites as [Site, ...Site[]];
  cast.tell(undefined, `sync, and move to ${site.name}`);
  const count = (): number => site.root.log.head.wseq + site.child.log.head.wseq;
  for (let before = 0; before !== count();) {
    before = count();
    for (const other of others) await syncSites(cast, site, other);
    if (others.length === 1) break;
  }
  cast.sites.length = 1;
  checkMembers(cast, site);
  if (isModelled(cast, site)) checkData(cast, site);
  if (cast.keys.some(({ isHostile }) => isHostile) && (await purge(turn, site)))
    await attackAgain(turn, site);
  if (random.chance(REPLAY_CHANCE)) await replay(turn, site);
  if (random.chance(REBUILD_CHANCE)) await rebuild(cast, site);
}

async function rebuild({ trace }: Cast, site: Site): Promise<void> {
  await site.settle();
  const digest = site.root.state!.digest();
  await site.rebuild();
  trace.count("rebuilds");
  if (!equalBytes(digest, site.root.state!.digest()))
    throw new Violation("rebuild", "the root has another state");
  for (const store of [site.root, site.child]) {
    const { problems } = await verifyStore(store);
    if (problems.length > 0) throw new Violation("verify", problems.join("; "));
  }
}

/** Rule 7. Returns whether the attackers are out. */
async function purge(turn: Turn, site: Site): Promise<boolean> {
  const { cast } = turn;
  const [first] = cast.keys as [Key];
  const left = (): Key[] =>
    cast.keys.filter(({ id, isHostile }) => isHostile && cast.rolesAt(site).canAct(id));
  await doDuties(turn, site);
  for (let count = 0; count < REMOVALS_MAX && left().length > 0; count++) {
    cast.pause(1_000);
    if (!(await removeOne(turn, site, left()))) break;
  }
  await doDuties(turn, site);
  checkMembers(cast, site);
  const isOut = left().length === 0 && isModelled(cast, site);
  const roles = cast.rolesAt(site);
  if (!isOut && roles.leftOf(roles.grantsOf(first.id)[0]!) === Role.OWNER)
    throw new Violation("purge", `the first owner cannot remove ${namesOf(left())}`);
  cast.trace.count(
    isOut ? "plans that end without attackers" : "plans in which the first owner has given way",
  );
  return isOut;
}

/** Users can name only the keys that are listed. Returns false if they have run out of commands. */
async function removeOne(turn: Turn, site: Site, left: readonly Key[]): Promise<boolean> {
  const { cast } = turn;
  const { system } = site.root;
  const roles = cast.rolesAt(site);
  const size = cast.chronicle.size;
  const listed = new Set([...system.members(), ...system.formerMembers()].map(({ key }) => cast.key(key)));
  const lastingOf = ({ publicKey }: Key): Key[] =>
    system.keysOf(publicKey).flatMap((key) => (system.kindOf(key) === KeyKind.INVITE ? [] : cast.key(key)));
  for (const target of cast.keys.filter((key) => listed.has(key))) {
    const keys = lastingOf(target);
    const isWhole =
      keys.some((key) => left.includes(key) && system.kindOf(key.publicKey) === KeyKind.RECOVERY) ||
      keys.every(({ isHostile }) => isHostile);
    const due = isWhole ? keys : [target];
    if (!due.some((key) => left.includes(key))) continue;
    for (const command of commandsOf(cast, site)) {
      const { id } = command.recovery ?? command.user;
      // A revocation by a junior succeeds against a key that has stepped down, but does not bind it.
      if (!due.every((key) => roles.grantsOf(key.id).every((grant) => roles.isSenior(id, grant)))) continue;
      if (await (isWhole ? removePerson : removeDevice)(turn, { ...command, target })) return true;
    }
  }
  if (await withdrawInvites(turn, site, left)) return true;
  const [first] = cast.keys as [Key];
  const hasDevice = cast.users().some((user) => recoveryKeyOf(cast, user) === first);
  if (!hasDevice && !isDevice(first)) await recoverWith(turn, first, site);
  return cast.chronicle.size > size;
}

/** Admins first, and phrases last. */
function commandsOf(cast: Cast, { root: { system } }: Site): { user: Key; recovery?: Key | undefined }[] {
  const users = cast.users().sort((a, b) => system.roleNow(b.publicKey) - system.roleNow(a.publicKey));
  return [
    ...users.map((user) => ({ user })),
    ...users.map((user) => ({ user, recovery: recoveryKeyOf(cast, user) })),
  ];
}

async function withdrawInvites(turn: Turn, site: Site, left: readonly Key[]): Promise<boolean> {
  const { cast } = turn;
  const size = cast.chronicle.size;
  if (!left.some(({ publicKey }) => site.root.system.kindOf(publicKey) === KeyKind.INVITE)) return false;
  for (const user of cast.users()) await closeDue(turn, user, Infinity);
  if (cast.chronicle.size > size) cast.trace.count("invites of attackers that wait for their expiry");
  return cast.chronicle.size > size;
}

/** Rule 8. */
async function attackAgain(turn: Turn, site: Site): Promise<void> {
  const { cast, random } = turn;
  const { system } = site.root;
  await site.settle();
  const roles = new Map(cast.keys.map((key) => [key, system.roleNow(key.publicKey)]));
  const verdicts = verdictsAt(cast, site);
  for (let count = 0; count < LAST_ATTACK_COUNT; count++) {
    cast.pause(1_000);
    await attack(turn, random.pick(LAST_ATTACKS));
  }
  await site.settle();
  const changed = cast.keys.filter(
    (key) => system.roleNow(key.publicKey) !== (roles.get(key) ?? Role.UNSPECIFIED),
  );
  if (changed.length > 0)
    throw new Violation("comeback", `removed keys have changed the role of ${namesOf(changed)}`);
  for (const [id, counts] of verdictsAt(cast, site))
    if (counts !== (verdicts.get(id) ?? false))
      throw new Violation("late write", `removed keys have ${counts ? "made a write count" : "cut a write"}`);
}

/** Rule 1, for a new site that gets everything in any order. */
async function replay({ cast, random }: Turn, site: Site): Promise<void> {
  const late = await cast.newSite("newcomer");
  const parts = (["root", "child"] as const).flatMap((name) => {
    const writes = random.shuffled(cast.chronicle.heldBy(site[name]));
    return [...Map.groupBy(writes, () => random.below(REPLAY_PARTS)).values()].map((part) => ({
      name,
      part,
    }));
  });
  for (const { name, part } of random.shuffled(parts))
    await late[name].ingest(part.map(({ signed }) => signed));
  for (const each of [site, late]) await each.settle();
  checkSame(site, late);
  cast.trace.count("replays in another order");
}
