/** The rules that hold after every deed. */
import { bytesKey, equalBytes } from "@lattice/model";
import { DEVICES_MAX, KeyKind, Role } from "@lattice/systemstore";
import { Violation } from "../violation.ts";
import { isDevice, type Cast, type Key } from "./cast.ts";
import type { Site } from "./site.ts";

/** Rule 1, for two sites that have offered each other everything. */
export function checkSame(a: Site, b: Site): void {
  for (const name of ["root", "child"] as const) {
    if (!equalBytes(a[name].history.fingerprint(), b[name].history.fingerprint()))
      throw new Violation("sets", `${a.name} and ${b.name} take different intentions into the ${name}`);
    if (!equalBytes(a[name].state!.digest(), b[name].state!.digest()))
      throw new Violation("digests", `${a.name} and ${b.name} have the same ${name}, but different states`);
  }
}

/** Rules 2 to 4. */
export function checkMembers(cast: Cast, site: Site): void {
  const { system } = site.root;
  const present = cast.keys.filter(({ publicKey }) => system.roleNow(publicKey) !== Role.UNSPECIFIED);
  if (!present.some(({ publicKey }) => system.roleNow(publicKey) === Role.OWNER))
    throw new Violation("owner", `${site.name} has no owner`);
  for (const key of present) checkPerson(cast, site, key);
  const people = Map.groupBy(system.memberKeys(), (key) => bytesKey(system.personOf(key)));
  if (people.values().some(({ length }) => length > DEVICES_MAX))
    throw new Violation("devices", `${site.name} lists too many devices of one person`);
  if (!isModelled(cast, site)) return;
  const roles = cast.rolesAt(site);
  for (const { id, name, publicKey } of cast.keys) {
    const [found, wanted] = [system.roleNow(publicKey), roles.roleOf(id)];
    if (found !== wanted)
      throw new Violation("roles", `at ${site.name}, ${name} has role ${found} instead of ${wanted}`);
  }
}

/** The model does not know that the last owner cannot step down. */
export function isModelled(cast: Cast, site: Site): boolean {
  const roles = cast.rolesAt(site);
  return cast.keys.some(({ id }) => roles.roleOf(id) === Role.OWNER);
}

/** Rule 5. The site must have settled. */
export function checkData(cast: Cast, site: Site): void {
  const roles = cast.rolesAt(site);
  const verdicts = verdictsAt(cast, site);
  for (const name of ["root", "child"] as const)
    for (const write of cast.chronicle.heldBy(site[name]).filter(({ isData }) => isData)) {
      const grants = roles.grantsOf(write.author, Role.WRITER).filter(isDevice);
      const isUntouched = grants.some((grant) => grant.id < write.id && roles.leftOf(grant) >= Role.WRITER);
      // The model does not read the cuts of the child.
      const inChild = isUntouched || (grants.length > 0 && verdicts.get(write.id)!);
      if (verdicts.get(write.id) !== (name === "root" ? roles.counts(write) : inChild))
        throw new Violation(
          "data",
          `${site.name} is wrong about a write of ${cast.key(write.author).name} in the ${name}`,
        );
      if (!verdicts.get(write.id)) cast.trace.count("writes cut");
    }
}

/** Whether each write of data counts, by its id. */
export function verdictsAt({ chronicle }: Cast, { root, child }: Site): Map<string, boolean> {
  return new Map(
    [root, child].flatMap((store) =>
      chronicle
        .heldBy(store)
        .filter(({ isData }) => isData)
        .map(({ id, intention }) => [id, store.replica.projection.poisonReason(intention.id) === undefined]),
    ),
  );
}

function checkPerson(cast: Cast, { name, root: { system } }: Site, key: Key): void {
  const person = bytesKey(system.personOf(key.publicKey));
  const mayPose =
    key.isHostile && cast.keys.some((each) => each.isHostile && [each.id, each.person].includes(person));
  // An admin can make any key a person of its own.
  if (person !== key.person && person !== key.id && !mayPose)
    throw new Violation("person", `at ${name}, ${key.name} belongs to ${cast.key(person).name}`);
  const isOnlyInvite = system.standingOf(key.publicKey)?.terms.every(({ kind }) => kind === KeyKind.INVITE);
  if (key.secret !== undefined && !key.isHostile && isOnlyInvite === true && system.isMember(key.publicKey))
    throw new Violation("listed", `at ${name}, ${key.name} is listed as a member`);
  if (
    system.kindOf(key.publicKey) === KeyKind.RECOVERY &&
    !cast.key(person).isHostile &&
    key.phrase === undefined
  )
    throw new Violation(
      "hidden",
      `at ${name}, ${key.name} poses as the recovery key of ${cast.key(person).name}`,
    );
}
