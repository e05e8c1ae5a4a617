/** Groups the keys of a root store by person, and names them (people.md §1). Core. */
import { bytesKey, compareBytes, equalBytes, toHex, type PubKey } from "@lattice/model";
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
  /** The name that a person has given itself. */
  nameOf(person: PubKey): string | undefined;
}

interface Place {
  readonly known: KnownKey;
  readonly person: PubKey;
  readonly kind: KeyKind;
  /** The id and the author of its first grant in that person. */
  readonly sinceId: Uint8Array;
  readonly by: Uint8Array;
  readonly isPresent: boolean;
}

const ROLE_WORDS = { [KeyKind.RECOVERY]: "recovery phrase", [KeyKind.INVITE]: "invite" } as const;

export class People {
  readonly #source: PeopleSource;
  /** Where each key shows. A key that has consented to several people shows in that of its best grant. */
  readonly #places = new Map<string, Place>();
  /** All keys that have a grant in a person, oldest first. */
  readonly #placesByPerson: ReadonlyMap<string, readonly Place[]>;
  readonly #devices = new Map<string, readonly PubKey[]>();
  readonly #names = new Map<string, string>();

  constructor(source: PeopleSource) {
    this.#source = source;
    const placesByKey = source.keys.map(placesOf);
    const devices = placesByKey.flat().filter(isDevice);
    const withDevices = new Set(devices.map(({ person }) => bytesKey(person)));
    const all = source.keys.flatMap((known, at) => {
      // An admin could otherwise hide a person that has only a recovery key.
      const places = placesByKey[at]!.map((place) =>
        isAdmittedRecoveryKey(place) && !withDevices.has(bytesKey(place.person))
          ? { ...place, kind: KeyKind.UNSPECIFIED }
          : place,
      );
      const person = leadingTerm(known.standing)?.person ?? known.key;
      this.#places.set(
        bytesKey(known.key),
        places.find((each) => equalBytes(each.person, person))!,
      );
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

  /** Every key that the key's person has ever had, oldest first, unless it belongs only to others now. */
  keysOf(key: PubKey): PubKey[] {
    return this.#group(key)
      .filter((place) => place.isPresent || this.#places.get(bytesKey(place.known.key)) === place)
      .map(({ known }) => known.key);
  }

  /** The present devices of the key's person that get sessions, oldest first. */
  devicesOf(key: PubKey): readonly PubKey[] {
    const person = bytesKey(this.personOf(key));
    let devices = this.#devices.get(person);
    if (devices === undefined) {
      const present = this.#group(key).filter((each) => isDevice(each) && each.isPresent);
      // A thief's flood must not displace a device that the recovery key has admitted.
      const byAdmitter = present.toSorted((a, b) => compareBytes(this.#admitterId(a), this.#admitterId(b)));
      const chosen = new Set(byAdmitter.slice(0, DEVICES_MAX));
      devices = present.filter((each) => chosen.has(each)).map(({ known }) => known.key);
      this.#devices.set(person, devices);
    }
    return devices;
  }

  /** Undefined unless the key's person has one that is present. */
  recoveryKeyOf(key: PubKey): PubKey | undefined {
    return this.#group(key).find((each) => each.kind === KeyKind.RECOVERY && each.isPresent)?.known.key;
  }

  /** A person without a name of its own has that of its first device. */
  personName(key: PubKey): string {
    const person = this.personOf(key);
    let name = this.#names.get(bytesKey(person));
    if (name === undefined) {
      name = this.#source.nameOf(person) ?? this.#group(key).find(isDevice)?.known.name ?? "";
      this.#names.set(bytesKey(person), name);
    }
    return name;
  }

  /** Such as "Ben (phone)", or only "Ben" if he has never had another device. */
  memberName(key: PubKey): string {
    const place = this.#places.get(bytesKey(key));
    if (place === undefined) return "";
    const { kind, known } = place;
    const name = this.personName(key);
    if (kind !== KeyKind.UNSPECIFIED) return name && `${name} (${ROLE_WORDS[kind]})`;
    const isOnly = !this.#group(key).some((each) => each !== place && isDevice(each));
    if (name === "" || name === known.name) return known.name;
    return isOnly ? name : `${name} (${known.name || toHex(key).slice(0, 8)})`;
  }

  /** The first grant of the key that has admitted this one, or its own if that is not of its person. */
  #admitterId({ by, person, sinceId }: Place): Uint8Array {
    const admitter = this.#places.get(bytesKey(by));
    return admitter !== undefined && equalBytes(admitter.person, person) ? admitter.sinceId : sinceId;
  }

  #group(key: PubKey): readonly Place[] {
    return this.#placesByPerson.get(bytesKey(this.personOf(key))) ?? [];
  }
}

/** One for each person in which the key has a grant. If none counts, it is on its own. */
function placesOf(known: KnownKey): Place[] {
  const places: Place[] = [];
  for (const { id, by, kind = KeyKind.UNSPECIFIED, person = known.key } of known.standing.terms) {
    if (places.some((each) => equalBytes(each.person, person))) continue;
    // Only a person's first key admits its recovery key. Otherwise a thief could hide a key from the list of devices.
    const isHiding =
      kind === KeyKind.RECOVERY && ![by, known.grants[0]!.by].some((each) => equalBytes(each, person));
    const isPresent = known.standing.terms.some(
      (term) => equalBytes(term.person ?? known.key, person) && remainingRole(term) !== Role.UNSPECIFIED,
    );
    places.push({
      known,
      person: person as PubKey,
      kind: isHiding ? KeyKind.UNSPECIFIED : kind,
      sinceId: id,
      by,
      isPresent,
    });
  }
  if (places.length > 0) return places;
  return [
    {
      known,
      person: known.key,
      kind: known.kind ?? KeyKind.UNSPECIFIED,
      sinceId: known.grants[0]!.id,
      by: known.grants[0]!.by,
      isPresent: false,
    },
  ];
}

/** The key that signs a genesis is alone until it has admitted a device. */
function isAdmittedRecoveryKey({ kind, isPresent, known, by }: Place): boolean {
  return kind === KeyKind.RECOVERY && isPresent && !equalBytes(by, known.key);
}

function isDevice({ kind }: Place): boolean {
  return kind === KeyKind.UNSPECIFIED;
}
