/** Groups the keys of a root store by person, and names them (people.md §1). Core. */
import { bytesKey, compareBytes, type PubKey } from "@lattice/model";
import { shortForm } from "@lattice/model/internal/short-form";
import { KeyKind } from "./consent.ts";
import { Person } from "./person.ts";
import {
  isDevice,
  isPresentRecoveryKey,
  keyOf,
  placesOf,
  shownPlace,
  type KnownKey,
  type Place,
} from "./place.ts";

export interface PeopleNames {
  /** The name that a person has given itself. */
  nameOf(person: PubKey): string | undefined;
  /** The last name that these keys have given themselves, whether or not that counts. */
  claimedName(keys: readonly PubKey[]): string;
  openName(name: string): string;
}

const ROLE_WORDS = { [KeyKind.RECOVERY]: "recovery phrase", [KeyKind.INVITE]: "invite" } as const;

export class People {
  readonly #ticketsSinceId: Uint8Array | undefined;
  readonly #source: PeopleNames;
  /** By the first key of each. */
  readonly #people = new Map<string, Person>();
  /** The people in which a key has a place, in the order of its grants. */
  readonly #peopleByKey = new Map<string, readonly Person[]>();
  readonly #personNames = new Map<string, string>();

  /** `ticketsSinceId` is the raise to the level of tickets. */
  constructor(ticketsSinceId: Uint8Array | undefined, source: PeopleNames) {
    this.#ticketsSinceId = ticketsSinceId;
    this.#source = source;
  }

  /** Adds a key, or replaces what is known of it. That concerns only its own people. */
  put(known: KnownKey): void {
    const name = bytesKey(known.key);
    const places = placesOf(known, this.#ticketsSinceId);
    for (const person of this.#peopleByKey.get(name) ?? []) person.remove(name);
    const people = places.map((place) => {
      const id = bytesKey(place.person);
      const person = this.#people.get(id) ?? new Person({ hasTickets: this.#ticketsSinceId !== undefined });
      this.#people.set(id, person);
      person.put(place);
      return person;
    });
    this.#peopleByKey.set(name, people);
  }

  /** Must be called after each change of the table. */
  forgetNames(): void {
    this.#personNames.clear();
  }

  personOf(key: PubKey): PubKey {
    return this.#placeOf(key)?.person ?? key;
  }

  kindOf(key: PubKey): KeyKind {
    return this.#placeOf(key)?.kind ?? KeyKind.UNSPECIFIED;
  }

  /** Every key that the key's person has ever had, oldest first, unless it was removed and belongs to another now. */
  keysOf(key: PubKey): PubKey[] {
    return this.#group(key)
      .filter((place) => place.isUnbound || this.#shown(place.name) === place)
      .map(keyOf);
  }

  /** The present devices of the key's person that get sessions, oldest first. */
  devicesOf(key: PubKey): readonly PubKey[] {
    return this.#person(key)?.devices() ?? [];
  }

  /** Whether the key is among the devices of its person. */
  isMember(key: PubKey): boolean {
    const place = this.#placeOf(key);
    return place !== undefined && this.#people.get(bytesKey(place.person))!.devices().includes(keyOf(place));
  }

  /** All keys that pass `isMember`, as the arrays that `put` has got. */
  members(): Set<PubKey> {
    const members = new Set<PubKey>();
    for (const person of this.#people.values())
      for (const place of person.served())
        if (isDevice(place) && this.#shown(place.name) === place) members.add(keyOf(place));
    return members;
  }

  /** The present recovery keys of the key's person, oldest first. */
  recoveryKeysOf(key: PubKey): PubKey[] {
    return this.#group(key).filter(isPresentRecoveryKey).map(keyOf);
  }

  /** Those of all people, oldest first. */
  recoveryKeys(): PubKey[] {
    const places = [...this.#people.values()].flatMap((person) =>
      person.places().filter(isPresentRecoveryKey),
    );
    return places.sort(byAge).map(keyOf);
  }

  /** The recovery keys that get wraps, those of the oldest person first. Release 0.3 expects only the first of each person. */
  servedRecoveryKeys(): PubKey[] {
    return [...this.#people.values()]
      .filter((person) => person.places().some(isPresentRecoveryKey))
      .sort((a, b) => byAge(a.places()[0]!, b.places()[0]!))
      .flatMap((person) =>
        this.#ticketsSinceId === undefined
          ? person.places().filter(isPresentRecoveryKey).slice(0, 1).map(keyOf)
          : person.served().filter(isPresentRecoveryKey).map(keyOf),
      );
  }

  /** A person without a name of its own has that of its first device. */
  personName(key: PubKey): string {
    const person = this.personOf(key);
    let name = this.#personNames.get(bytesKey(person));
    if (name === undefined) {
      name = this.#source.nameOf(person) ?? this.#group(key).find(isDevice)?.known.name ?? "";
      // A member whose first admission is cut has lost its name too, until it is next online.
      if (name === "" && this.devicesOf(key).length > 0) name = this.#source.claimedName(this.keysOf(key));
      this.#personNames.set(bytesKey(person), name);
    }
    return this.#source.openName(name);
  }

  /** Such as "Ben (phone)", or only "Ben" if he has never had another device. */
  memberName(key: PubKey): string {
    const place = this.#placeOf(key);
    if (place === undefined) return "";
    const { kind, known } = place;
    const name = this.personName(key);
    if (kind !== KeyKind.UNSPECIFIED) return name && `${name} (${ROLE_WORDS[kind]})`;
    const isOnly = !this.#group(key).some((each) => each !== place && isDevice(each));
    const device = this.#source.openName(known.name);
    if (name === "" || name === device) return device;
    return isOnly ? name : `${name} (${device || shortForm(key)})`;
  }

  #placeOf(key: PubKey): Place | undefined {
    return this.#shown(bytesKey(key));
  }

  /** Where a key shows. One that has consented to several people shows in the first that has it as a device, or else in that of its best grant. */
  #shown(name: string): Place | undefined {
    const people = this.#peopleByKey.get(name);
    if (people === undefined || people.length === 1) return people?.[0]!.placeOf(name);
    const places = people.map((person) => person.placeOf(name));
    return shownPlace(places, this.#ticketsSinceId);
  }

  #person(key: PubKey): Person | undefined {
    return this.#people.get(bytesKey(this.personOf(key)));
  }

  /** All keys that have a grant in the key's person, oldest first. */
  #group(key: PubKey): readonly Place[] {
    return this.#person(key)?.places() ?? [];
  }
}

function byAge(a: Place, b: Place): number {
  return compareBytes(a.sinceId, b.sinceId);
}
