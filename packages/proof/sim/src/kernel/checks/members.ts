/** Checks the members of a site, and the verdicts on their writes, against the second implementation. */
import { bytesKey } from "@lattice/model";
import { DEVICES_MAX, KeyKind, Role } from "@lattice/systemstore";
import { NaiveHistory } from "../../checks/naive-history.ts";
import { Violation } from "../../violation.ts";
import type { Cast } from "../cast.ts";
import { isDevice, type Key } from "../key.ts";
import type { Site } from "../site.ts";

/** Rules 5 to 7. */
export function checkMembers(cast: Cast, site: Site): void {
  const { system } = site.root;
  const present = cast.keys.filter(({ publicKey }) => system.roleNow(publicKey) !== Role.UNSPECIFIED);
  if (!present.some(({ publicKey }) => system.roleNow(publicKey) === Role.OWNER))
    throw new Violation("owner", `${site.name} has no owner`);
  for (const key of present) checkPerson(cast, site, key);
  const people = Map.groupBy(system.memberKeys(), (key) => bytesKey(system.personOf(key)));
  if (people.values().some(({ length }) => length > DEVICES_MAX))
    throw new Violation("devices", `${site.name} lists too many devices of one person`);
  const roles = cast.rolesAt(site);
  for (const { id, name, publicKey } of cast.keys) {
    const found = system.roleNow(publicKey);
    const wanted = roles.roleOf(id);
    if (found !== wanted)
      throw new Violation("roles", `at ${site.name}, ${name} has role ${found} instead of ${wanted}`);
  }
}

/** Rule 8, for the writes that no checkpoint has made final. */
export async function checkVerdicts(cast: Cast, site: Site): Promise<void> {
  const { chronicle } = cast;
  const { root, child } = site;
  await site.settle();
  const roles = cast.rolesAt(site);
  // A write that meets a forged row is rejected.
  for (const store of chronicle.hasForgery ? [root] : [root, child]) {
    const cuts = store === root ? roles.rootCuts : roles.cutsIn(new NaiveHistory([child]));
    for (const [{ name, author, intention, payload }, verdict] of chronicle.verdictsIn(store)) {
      if (payload === undefined || verdict === "unread" || !store.log.has(intention.id)) continue;
      const grants = roles.grantsOf(author, Role.WRITER).filter(isDevice);
      const isUntouched = grants.some(
        (grant) => grant.id < bytesKey(intention.id) && roles.leftOf(grant) >= Role.WRITER,
      );
      // The model reads no cuts in a snapshot. Rule 14 compares such a log with a whole one, which is checked here too.
      if (store.history.snapshot !== undefined && grants.length > 0 && !isUntouched) continue;
      if ((verdict === "counts") !== roles.counts(intention, cuts))
        throw new Violation(
          "verdict",
          `${site.name} is wrong about ${name || "a write"} of ${cast.key(author).name}`,
        );
      if (verdict === "cut") cast.count("writes cut");
    }
  }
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
