/** Finds the member, person or device that a request names. */
import {
  advice,
  bytesKey,
  didYouMean,
  equalBytes,
  LatticeError,
  reason,
  toHex,
  type PubKey,
} from "@lattice/model";
import { shortForm } from "@lattice/model/internal/short-form";
import { isOutIndividually, returningKeyOf } from "@lattice/node";
import { KeyKind, type Member, type SystemState } from "@lattice/systemstore";

export const KEY_DIGITS_MIN = 4;

/** A device, and the person that it belongs to. */
export interface Named extends Pick<Member, "key" | "name"> {
  readonly person: PubKey;
  readonly personName: string;
  /** Such as "Ben (laptop)", also if `name` is only "Ben". */
  readonly fullName: string;
  /** The keys that stand for the whole person: its id, and those of its recovery phrases. A keeper has none. */
  readonly personKeys?: readonly PubKey[];
}

export function namedIn(system: SystemState, members: readonly Member[]): Named[] {
  // A person can have thousands of keys, so they are searched once for all its devices.
  const keysByPerson = new Map<string, readonly PubKey[]>();
  return members.map(({ key, name }) => {
    const person = system.personOf(key);
    const personKeys = keysByPerson.get(bytesKey(person)) ?? [
      person,
      ...system.keysOf(key).filter((each) => system.kindOf(each) === KeyKind.RECOVERY),
    ];
    keysByPerson.set(bytesKey(person), personKeys);
    return {
      key,
      name,
      person,
      personName: system.personName(key),
      fullName: fullNameOf(system, key),
      personKeys,
    };
  });
}

/** Like `findPerson`. Also takes the whole key of a phrase, which is all that is left of a person whose devices have signed out. */
export function findReturner(member: string, system: SystemState): PubKey {
  const phrase = system
    .allKeys()
    .find((key) => toHex(key) === member && system.kindOf(key) === KeyKind.RECOVERY);
  return phrase && !isOutIndividually(system, phrase)
    ? phrase
    : findPerson(member, system, { purpose: "readmit" });
}

/**
 * Returns a key of the named person. A name means a former member only if no present one has it, and the other way round for a
 * readmission.
 */
export function findPerson(
  member: string,
  system: SystemState,
  { purpose, account }: { purpose: string; account?: SystemState | undefined },
): PubKey {
  const present = namedIn(system, system.members());
  const former = namedIn(system, system.formerMembers());
  const [first, second] = purpose === "readmit" ? [former, present] : [present, former];
  const hasName = ({ name, personName, fullName }: Named): boolean =>
    [name, personName, fullName].includes(member);
  const isTaken = first.some(hasName);
  const found = findDevices(
    member,
    [...first, ...second.filter((each) => !isTaken || !hasName(each))],
    purpose,
  );
  const { fullName, personName } = found[0];
  if (fullName === member && personName !== member && purpose !== "readmit") {
    const remove = account?.isMember(found[0].key)
      ? advice(
          "remove-from-account",
          "remove the device",
          memberLabel({ key: found[0].key, name: account.deviceName(found[0].key) }),
        )
      : advice("remove-device", "remove the device", member);
    throw new LatticeError(
      "invalid-argument",
      reason`"${member}" is one device: name "${personName}" to ${purpose} the whole person, or ${remove}`,
    );
  }
  // The name of a person must not bring back a device that was removed alone.
  const whole = found.find(({ key }) => !isOutIndividually(system, key));
  const isById = !found.some((each) => hasName(each) || isKeyOf(member, each.key));
  const isReturning = purpose === "readmit" && (personName === member || isById);
  const phrase = whole === undefined && isReturning ? returningKeyOf(system, found[0].key) : undefined;
  if (phrase !== undefined) return phrase;
  const isOfPerson = isById || found.length > 1 || (found[0].name !== member && personName === member);
  if (whole !== undefined || !isOfPerson) return (whole ?? found[0]).key;
  const [device] = system.devicesOf(found[0].key);
  if (device !== undefined || purpose !== "readmit") return device ?? found[0].key;
  const names = found.map((each) => `"${each.fullName}"`).join(", ");
  throw new LatticeError(
    "ambiguous",
    `the devices of ${member} have gone one by one; name one of them: ${names}`,
  );
}

/**
 * Returns the devices that a word means: one, or all those of a person. Every call that takes a member asks this function, so
 * they all take the same names, keys and ids. Members choose their own names, so a name must not take precedence over the key of
 * another member.
 */
export function findDevices(word: string, members: readonly Named[], purpose: string): [Named, ...Named[]] {
  // The id of a person without a phrase is the key of their first device, which must still name that device alone.
  const isDevice = members.some(({ key }) => isKeyOf(word, key));
  const found = members.filter(
    ({ name, personName, fullName, key, personKeys = [] }) =>
      (word !== "" && [name, personName, fullName].includes(word)) ||
      (isDevice ? [key] : personKeys).some((each) => isKeyOf(word, each)),
  );
  const [first, ...others] = found;
  if (first === undefined) {
    const labels = members.flatMap((member) =>
      [memberLabel(member), member.personName].filter((name) => name !== ""),
    );
    const hint = didYouMean(word, labels) || reason`; ${advice("list-members", "see the list of members")}`;
    throw new LatticeError("not-found", reason`cannot ${purpose} "${word}": no such member${hint}`);
  }
  if (others.some(({ person }) => !equalBytes(person, first.person))) throw ambiguous(word, found);
  return [first, ...others];
}

/** Only a device of this node's own person, or of that of `beside`, can go by its bare name. Present devices come before former ones. A recovery phrase goes by its key. */
export function findDevice(
  word: string,
  system: SystemState,
  { self, beside = self, purpose }: { self: PubKey; beside?: PubKey; purpose: string },
): PubKey {
  const own = new Set([self, beside].flatMap((key) => system.keysOf(key)).map(bytesKey));
  const isOwn = ({ key }: Member): boolean => own.has(bytesKey(key)) && system.deviceName(key) === word;
  const groups = [system.members(), system.formerMembers()];
  const phrases = system
    .recoveryKeys()
    .map((key): Member => ({ key, role: system.roleNow(key), name: system.memberName(key) }));
  const byKey = [...groups.flat(), ...phrases].filter(({ key }) => isKeyOf(word, key));
  const byName = groups.flatMap((group) => [
    group.filter(isOwn),
    group.filter(({ key }) => fullNameOf(system, key) === word),
  ]);
  const found = [...new Set([...byKey, ...((word !== "" && byName.find(({ length }) => length > 0)) || [])])];
  if (found.length > 1) throw ambiguous(word, found, self);
  if (found[0] !== undefined) return found[0].key;
  const labels = [
    ...system.devicesOf(self).map((key) => system.deviceName(key)),
    ...groups[0]!.map(({ key }) => fullNameOf(system, key)),
  ];
  // For the name of a person, the nearest word could be a device of somebody else.
  const ofPerson = labels.find((label) => label.startsWith(`${word} (`));
  const hint =
    (ofPerson === undefined ? didYouMean(word, labels) : `; did you mean "${ofPerson}"?`) ||
    reason`; ${advice("list-members", "see the list of devices")}`;
  throw new LatticeError("not-found", reason`cannot ${purpose} "${word}": no such device${hint}`);
}

export function memberLabel({ name, key }: Pick<Member, "name" | "key">): string {
  return name || shortForm(key);
}

function fullNameOf(system: SystemState, key: PubKey): string {
  return `${system.personName(key)} (${memberLabel({ key, name: system.deviceName(key) })})`;
}

export function isKeyOf(word: string, key: PubKey): boolean {
  return word.length >= KEY_DIGITS_MIN && toHex(key).startsWith(word.toLowerCase());
}

function ambiguous(word: string, found: readonly Pick<Member, "key">[], self?: PubKey): LatticeError {
  const keys = found
    .map(({ key }) => toHex(key).slice(0, 16) + (self && equalBytes(key, self) ? " (this device)" : ""))
    .join(", ");
  return new LatticeError("ambiguous", `several members match "${word}"; use one of their keys: ${keys}`);
}
