import type { Store } from "@lattice/kernel";
import { equalBytes } from "@lattice/model";
import { isKeyOf, namedIn, type Named } from "./find-member.ts";

/**
 * Whether a word means one device, and no person: a name such as "Ben (phone)", or the bare name of an own device.
 * A key means its whole person.
 */
export function namesOneDevice(word: string, { system, author }: Store): boolean {
  const all = namedIn(system, [...system.members(), ...system.formerMembers()]);
  const isPerson = ({ key, personName }: Named): boolean =>
    personName === word || system.keysOf(key).some((each) => isKeyOf(word, each));
  if (word === "" || all.some(isPerson)) return false;
  const isDevice = ({ key, person, fullName }: Named): boolean =>
    fullName === word || (equalBytes(person, system.personOf(author)) && system.deviceName(key) === word);
  return all.some(isDevice);
}
