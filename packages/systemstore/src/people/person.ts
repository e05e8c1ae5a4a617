/** The keys that have a grant in one person, and which of them get sessions (people.md §1). Core. */
import { compareBytes, equalBytes, type PubKey } from "@lattice/model";
import { DEVICES_MAX } from "../limits.ts";
import { KeyKind } from "./consent.ts";
import { isDevice, isPresentRecoveryKey, keyOf, type Place } from "./place.ts";

/** What follows from all places together. A change drops it. */
interface Derived {
  readonly places: readonly Place[];
  /** The places that show with another kind, by the `bytesKey` of their keys. */
  readonly changed: ReadonlyMap<string, Place> | undefined;
  served?: readonly Place[];
  devices?: readonly PubKey[];
}

export class Person {
  readonly #hasTickets: boolean;
  /** By the `bytesKey` of their keys. */
  readonly #given = new Map<string, Place>();
  /** It is nearly sorted, and may still have places that were replaced. */
  #listed: Place[] = [];
  #derived: Derived | undefined;

  constructor({ hasTickets }: { hasTickets: boolean }) {
    this.#hasTickets = hasTickets;
  }

  put(place: Place): void {
    this.#given.set(place.name, place);
    this.#listed.push(place);
    this.#derived = undefined;
  }

  /** Takes the `bytesKey` of a key. */
  remove(name: string): void {
    this.#given.delete(name);
    this.#derived = undefined;
  }

  /** Takes the `bytesKey` of a key that has a place here. */
  placeOf(name: string): Place {
    return this.#derive().changed?.get(name) ?? this.#given.get(name)!;
  }

  /** Oldest first. */
  places(): readonly Place[] {
    return this.#derive().places;
  }

  /** The present devices that get sessions, oldest first. */
  devices(): readonly PubKey[] {
    return (this.#derive().devices ??= this.served().filter(isDevice).map(keyOf));
  }

  /** The present devices within the limit, oldest first. With tickets, recovery keys are among them. */
  served(): readonly Place[] {
    return (this.#derive().served ??= this.#chooseServed());
  }

  #derive(): Derived {
    if (this.#derived !== undefined) return this.#derived;
    if (this.#listed.length > this.#given.size)
      this.#listed = this.#listed.filter((place) => this.#given.get(place.name) === place);
    const given = this.#listed.sort((a, b) => compareBytes(a.sinceId, b.sinceId)).slice();
    if (given.some(isDevice)) return (this.#derived = { places: given, changed: undefined });
    // An admin could otherwise hide a person that has only a recovery key, even one that has stepped down.
    const places = given.map((place) =>
      isAdmittedRecoveryKey(place) ? { ...place, kind: KeyKind.UNSPECIFIED } : place,
    );
    const changed = new Map(places.filter(isDevice).map((place) => [place.name, place]));
    return (this.#derived = { places, changed });
  }

  #chooseServed(): readonly Place[] {
    const present = this.places().filter(
      (each) => (isDevice(each) && each.isPresent) || (this.#hasTickets && isPresentRecoveryKey(each)),
    );
    if (present.length <= DEVICES_MAX) return present;
    // A thief's flood must not displace a device that the recovery key has admitted.
    const byAdmitter = present
      .map((place) => ({ place, id: this.#admitterId(place) }))
      .sort((a, b) => compareBytes(a.id, b.id));
    const chosen = new Set(byAdmitter.slice(0, DEVICES_MAX).map(({ place }) => place));
    return present.filter((each) => chosen.has(each));
  }

  /** The first grant of the oldest key of this person that has admitted it, or its own. A thief can copy a consent, and date it back. */
  #admitterId({ admitters, sinceId }: Place): Uint8Array {
    return admitters.reduce((oldest, name) => {
      const admitter = this.#given.get(name);
      const hasGrant = admitter !== undefined && admitter.admitters.length > 0;
      return hasGrant && compareBytes(admitter.sinceId, oldest) < 0 ? admitter.sinceId : oldest;
    }, sinceId);
  }
}

/** The key that signs a genesis is alone until it has admitted a device. No other key has its first grant from itself. */
function isAdmittedRecoveryKey({ kind, isUnbound, known }: Place): boolean {
  return kind === KeyKind.RECOVERY && isUnbound && !equalBytes(known.grants[0]!.by, known.key);
}
