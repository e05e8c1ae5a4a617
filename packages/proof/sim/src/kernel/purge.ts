/** Rule 10: the honest devices, all at one site, remove every attacker with what the lists of members show. */
import { KeyKind, Role } from "@lattice/systemstore";
import { Violation } from "../violation.ts";
import type { Cast, Turn } from "./cast.ts";
import { checked } from "./checked.ts";
import { recoveryKeyOf, removeDevice, removePerson } from "./deeds/changes.ts";
import { CHECKPOINTING } from "./deeds/checkpointing.ts";
import { closeDue, recoverWith } from "./deeds/joining.ts";
import { runMaintenance } from "./deeds/writing.ts";
import { isDevice, namesOf, type Key } from "./key.ts";
import type { Site } from "./site.ts";

const REMOVALS_MAX = 60;

/** Returns whether the attackers are out. */
export async function purge(turn: Turn): Promise<boolean> {
  const { cast, site } = turn;
  const [first] = cast.keys as [Key];
  const left = (): Key[] => cast.hostile().filter(({ id }) => cast.rolesAt(site).canAct(id));
  await checked(turn, runMaintenance);
  for (let count = 0; count < REMOVALS_MAX && left().length > 0; count++) {
    await cast.pause(1_000);
    let hasActed = false;
    await checked(turn, async () => (hasActed = await removeOne(turn, left())));
    if (!hasActed) break;
  }
  await checked(turn, endDispute);
  await checked(turn, runMaintenance);
  const isOut = left().length === 0;
  const roles = cast.rolesAt(site);
  if (!isOut && roles.leftOf(roles.grantsOf(first.id)[0]!) === Role.OWNER)
    throw new Violation("purge", `the first owner cannot remove ${namesOf(left())}`);
  cast.count(isOut ? "plans that end without attackers" : "plans in which the first owner has given way");
  return isOut;
}

/** A checkpoint that is cut takes no cuts (pruning.md §8). An admin follows the warning, and builds on it. */
async function endDispute(turn: Turn): Promise<void> {
  const { cast, site } = turn;
  // Only an erasure can win over a rival one.
  for (const build of [CHECKPOINTING.prune, CHECKPOINTING.erase]) {
    const own = cast.chronicle.checkpointOf(site.child);
    if (own !== undefined && !cast.rolesAt(site).isByAdmin(own.write.intention)) await build(turn);
  }
}

/** Users can name only the keys that are listed. Returns false if they have run out of commands. */
async function removeOne(turn: Turn, left: readonly Key[]): Promise<boolean> {
  const { cast, site } = turn;
  const { system } = site.root;
  const roles = cast.rolesAt(site);
  const size = cast.chronicle.all.length;
  const devices = [...system.members(), ...system.formerMembers()].map(({ key }) => key);
  const listed = new Set([...devices, ...system.recoveryKeys()].map((key) => cast.key(key)));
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
  if (await withdrawInvites(turn, left)) return true;
  const [first] = cast.keys as [Key];
  const hasDevice = cast.users().some((user) => recoveryKeyOf(cast, user) === first);
  if (!hasDevice && !isDevice(first)) await recoverWith(turn, first, site);
  return cast.chronicle.all.length > size;
}

/** Admins first, and phrases last. */
function commandsOf(cast: Cast, { root: { system } }: Site): { user: Key; recovery?: Key | undefined }[] {
  const users = cast.users().sort((a, b) => system.roleNow(b.publicKey) - system.roleNow(a.publicKey));
  return [
    ...users.map((user) => ({ user })),
    ...users.map((user) => ({ user, recovery: recoveryKeyOf(cast, user) })),
  ];
}

async function withdrawInvites(turn: Turn, left: readonly Key[]): Promise<boolean> {
  const { cast, site } = turn;
  const size = cast.chronicle.all.length;
  if (!left.some(({ publicKey }) => site.root.system.kindOf(publicKey) === KeyKind.INVITE)) return false;
  for (const user of cast.users()) await closeDue(turn, user, Infinity);
  if (cast.chronicle.all.length > size) cast.count("invites of attackers that wait for their expiry");
  return cast.chronicle.all.length > size;
}
