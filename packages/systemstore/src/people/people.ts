/** Groups the keys of a root store by person, and names them (people.md §1). Core. */
import { assert, bytesKey, compareBytes, equalBytes, type PubKey } from "@lattice/model";
import { shortForm } from "@lattice/model/internal/short-form";
import type { weaver } from "@lattice/proto";
import { DEVICES_MAX } from "../limits.ts";
import { Role } from "../roles.ts";
import { leadingTerm, remainingRole, type Standing } from "../standing.ts";
import { KeyKind } from "./consent.ts";

export interface KnownKey extends weaver.MemberRow {
  readonly key: PubKey;
  readonly standing: Standing;
  readonly role: Role;
}

interface PeopleSource {
  readonly keys: readonly KnownKey[];
  /** The raise to the level of tickets. */
  readonly ticketsSinceId: Uint8Array | undefined;
  /** The name that a person has given itself. */
  nameOf(person: PubKey): string | undefined;
  /** The last name that these keys have given themselves, whether or not that counts. */
  claimedName(keys: readonly PubKey[]): string;
  openName(name: string): string;
}

interface Place {
  readonly known: KnownKey;
  readonly person: PubKey;
  readonly kind: KeyKind;
  /** The id and the author of its first grant in that person. */
  readonly sinceId: Uint8Array;
  readonly by: Uint8Array;
  readonly isPresent: boolean;
  /** No other key has removed it. A thief can step down, and go on with back-dated writes. */
  readonly isUnbound: boolean;
}

const ROLE_WORDS = { [KeyKind.RECOVERY]: "recovery phrase", [KeyKind.INVITE]: "invite" } as const;

export class People {
  readonly #source: PeopleSource;
  /** Where each key shows. A key that has consented to several people shows in the first that has it as a device, or else in that of its best grant. */
  readonly #places = new Map<string, Place>();
  /** All keys that have a grant in a person, oldest first. */
  readonly #placesByPerson: ReadonlyMap<string, readonly Place[]>;
  readonly #devices = new Map<string, readonly PubKey[]>();
  readonly #served = new Map<string, readonly Place[]>();
  readonly #names = new Map<string, string>();

  constructor(source: PeopleSource) {
    this.#source = source;
    const placesByKey = source.keys.map((known) => placesOf(known, source));
    const devices = placesByKey.flat().filter(isDevice);
    const withDevices = new Set(devices.map(({ person }) => bytesKey(person)));
    const all = source.keys.flatMap((known, at) => {
      // An admin could otherwise hide a person that has only a recovery key, even one that has stepped down.
      const places = placesByKey[at]!.map((place) =>
        isAdmittedRecoveryKey(place) && !withDevices.has(bytesKey(place.person))
          ? { ...place, kind: KeyKind.UNSPECIFIED }
          : place,
      );
      this.#places.set(bytesKey(known.key), shownPlace(places, source));
      return places;
    });
    all.sort((a, b) => compareBytes(a.sinceId, b.sinceId));
    this.#placesByPerson = Map.groupBy(all, ({ person }) => bytesKey(person));
  }

  personOf(key: PubKey): PubKey {
    return this.#places.get(bytesKey(key))?.person ?? key;
  }

  kindOf(key: PubKey): KeyKind {
    return this.#places.get(bytesKey(key))?.kind ?? KeyKind.UNSPECIFIED;
  }

  /** Every key that the key's person has ever had, oldest first, unless it was removed and belongs to another now. */
  keysOf(key: PubKey): PubKey[] {
    return this.#group(key)
      .filter((place) => place.isUnbound || this.#places.get(bytesKey(place.known.key)) === place)
      .map(({ known }) => known.key);
  }

  /** The present devices of the key's person that get sessions, oldest first. */
  devicesOf(key: PubKey): readonly PubKey[] {
    const person = bytesKey(this.personOf(key));
    if (!this.#devices.has(person))
      this.#devices.set(person, this.#servedIn(key).filter(isDevice).map(keyOf));
    return this.#devices.get(person)!;
  }

  /** The present recovery keys of the key's person, oldest first. */
  recoveryKeysOf(key: PubKey): PubKey[] {
    return this.#group(key).filter(isPresentRecoveryKey).map(keyOf);
  }

  /** Those of all people, oldest first. */
  recoveryKeys(): PubKey[] {
    const places = [...this.#placesByPerson.values()].flat().filter(isPresentRecoveryKey);
    return places.sort((a, b) => compareBytes(a.sinceId, b.sinceId)).map(keyOf);
  }

  /** The recovery keys that get wraps. Release 0.3 expects only the first of each person. */
  servedRecoveryKeys(): PubKey[] {
    return [...this.#placesByPerson.values()].flatMap((group) =>
      this.#source.ticketsSinceId === undefined
        ? group.filter(isPresentRecoveryKey).slice(0, 1).map(keyOf)
        : this.#servedIn(group[0]!.person, group).filter(isPresentRecoveryKey).map(keyOf),
    );
  }

  /** The present devices within the limit, oldest first. With tickets, recovery keys are among them. */
  #servedIn(key: PubKey, group = this.#group(key)): readonly Place[] {
    const person = bytesKey(group[0]?.person ?? key);
    if (this.#served.has(person)) return this.#served.get(person)!;
    const hasTickets = this.#source.ticketsSinceId !== undefined;
    const present = group.filter(
      (each) => (isDevice(each) && each.isPresent) || (hasTickets && isPresentRecoveryKey(each)),
    );
    // A thief's flood must not displace a device that the recovery key has admitted.
    const ids = new Map(
      present.length > DEVICES_MAX ? present.map((each) => [each, this.#admitterId(each)]) : [],
    );
    const byAdmitter =
      ids.size === 0 ? present : present.toSorted((a, b) => compareBytes(ids.get(a)!, ids.get(b)!));
    const chosen = new Set(byAdmitter.slice(0, DEVICES_MAX));
    const served = present.filter((each) => chosen.has(each));
    this.#served.set(person, served);
    return served;
  }

  /** A person without a name of its own has that of its first device. */
  personName(key: PubKey): string {
    const person = this.personOf(key);
    let name = this.#names.get(bytesKey(person));
    if (name === undefined) {
      name = this.#source.nameOf(person) ?? this.#group(key).find(isDevice)?.known.name ?? "";
      // A member whose first admission is cut has lost its name too, until it is next online.
      if (name === "" && this.devicesOf(key).length > 0) name = this.#source.claimedName(this.keysOf(key));
      this.#names.set(bytesKey(person), name);
    }
    return this.#source.openName(name);
  }

  /** Such as "Ben (phone)", or only "Ben" if he has never had another device. */
  memberName(key: PubKey): string {
    const place = this.#places.get(bytesKey(key));
    if (place === undefined) return "";
    const { kind, known } = place;
    const name = this.personName(key);
    if (kind !== KeyKind.UNSPECIFIED) return name && `${name} (${ROLE_WORDS[kind]})`;
    const isOnly = !this.#group(key).some((each) => each !== place && isDevice(each));
    const device = this.#source.openName(known.name);
    if (name === "" || name === device) return device;
    return isOnly ? name : `${name} (${device || shortForm(key)})`;
  }

  /** The first grant of the oldest key of its person that has admitted it, or its own. A thief can copy a consent, and date it back. */
  #admitterId({ known, person, sinceId }: Place): Uint8Array {
    const firstIdOf = (key: Uint8Array): Uint8Array | undefined => {
      const admitter = this.#places.get(bytesKey(key))?.known;
      return admitter && termsIn(admitter, person)[0]?.id;
    };
    return termsIn(known, person).reduce((oldest, { by }) => {
      const id = firstIdOf(by) ?? oldest;
      return compareBytes(id, oldest) < 0 ? id : oldest;
    }, sinceId);
  }

  #group(key: PubKey): readonly Place[] {
    return this.#placesByPerson.get(bytesKey(this.personOf(key))) ?? [];
  }
}

/** Lists and removals leave out invites, so with tickets, a key is one only if it is nothing else. */
function shownPlace(places: readonly Place[], { ticketsSinceId }: PeopleSource): Place {
  const { standing, key } = places[0]!.known;
  const person = leadingTerm(standing)?.person ?? key;
  const leading = places.find((each) => equalBytes(each.person, person));
  assert(leading !== undefined, "a key has a place in the person of each of its grants");
  const mayHide = ticketsSinceId !== undefined && leading.kind === KeyKind.INVITE;
  return (
    places.find((each) => isDevice(each) && each.isPresent) ??
    places.find(({ kind, isUnbound }) => mayHide && kind !== KeyKind.INVITE && isUnbound) ??
    leading
  );
}

/** One for each person in which the key has a grant. If none counts, it is on its own. */
function placesOf(known: KnownKey, { ticketsSinceId }: PeopleSource): Place[] {
  const places: Place[] = [];
  for (const { id, by, person = known.key } of known.standing.terms) {
    if (places.some((each) => equalBytes(each.person, person))) continue;
    const all = termsIn(known, person);
    const telling = ticketsSinceId === undefined ? all[0]! : tellingTerm(all);
    const { kind = KeyKind.UNSPECIFIED } = telling;
    // Release 0.3 lists no recovery keys. So only a person's first key admits one there, or a thief could hide a key.
    const isListed = ticketsSinceId !== undefined && compareBytes(telling.id, ticketsSinceId) > 0;
    const isHiding =
      kind === KeyKind.RECOVERY &&
      !isListed &&
      ![telling.by, known.grants[0]!.by].some((each) => equalBytes(each, person));
    const terms = all.filter(({ isTicket }) => kind === KeyKind.INVITE || !isTicket);
    const isPresent = terms.some((term) => remainingRole(term) !== Role.UNSPECIFIED);
    const isUnbound = terms.some(
      ({ role, revocations }) =>
        remainingRole({ role, revocations: revocations.filter(({ cut }) => cut) }) !== Role.UNSPECIFIED,
    );
    places.push({
      known,
      person: person as PubKey,
      kind: isHiding ? KeyKind.UNSPECIFIED : kind,
      sinceId: id,
      by,
      isPresent,
      isUnbound,
    });
  }
  // Nor can a device step down, and stay as another kind of key.
  const hasSlippedAway = places.some((each) => isDevice(each) && each.isUnbound && !each.isPresent);
  if (hasSlippedAway) return places.map((place) => ({ ...place, kind: KeyKind.UNSPECIFIED }));
  if (places.length > 0) return places;
  return [
    {
      known,
      person: known.key,
      kind: known.kind ?? KeyKind.UNSPECIFIED,
      sinceId: known.grants[0]!.id,
      by: known.grants[0]!.by,
      isPresent: false,
      isUnbound: false,
    },
  ];
}

/** The one that decides the kind of a key with several grants. */
function tellingTerm(terms: readonly weaver.Term[]): weaver.Term {
  return (
    terms.find(({ kind }) => kind === undefined) ??
    terms.find(({ kind }) => kind === KeyKind.RECOVERY) ??
    terms[0]!
  );
}

function termsIn({ key, standing }: KnownKey, person: Uint8Array): weaver.Term[] {
  return standing.terms.filter((term) => equalBytes(term.person ?? key, person));
}

/** The key that signs a genesis is alone until it has admitted a device. No other key has its first grant from itself. */
function isAdmittedRecoveryKey({ kind, isUnbound, known }: Place): boolean {
  return kind === KeyKind.RECOVERY && isUnbound && !equalBytes(known.grants[0]!.by, known.key);
}

function isDevice({ kind }: Place): boolean {
  return kind === KeyKind.UNSPECIFIED;
}

function isPresentRecoveryKey({ kind, isPresent }: Place): boolean {
  return kind === KeyKind.RECOVERY && isPresent;
}

function keyOf({ known }: Place): PubKey {
  return known.key;
}
