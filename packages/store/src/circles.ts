/**
 * What a store type may ask about *circles*: parts of a team with values that only their people can open (circles.md).
 * Only our own packages use this. The keyring implements it.
 */
import { compareBytes, equalBytes, sha256All, utf8, type PubKey } from "@lattice/model";

/** A *named circle* has the people that admins choose. A *list* has fixed ones, each given by their first key. */
export type CircleAddress = { readonly name: string } | { readonly people: readonly PubKey[] };

export const CIRCLE_ID_BYTES = 16;
export const CIRCLE_NAME_BYTES_MAX = 64;
export const LIST_PEOPLE_MAX = 32;

/** The circles of one root store. */
export interface Circles {
  /** Nobody creates a circle, so every valid address has one. Throws `invalid-argument` for any other. */
  get(address: CircleAddress): Circle;
  /** Undefined unless the circle has a note that counts. */
  find(id: Uint8Array): Circle | undefined;
  /** Yields when a circle's `version` or `holders` may have changed, from this call on. One item can stand for many changes. */
  changes(signal: AbortSignal): AsyncIterable<unknown>;
}

/** One circle, as this device sees it at the time of each call. */
export interface Circle {
  readonly id: Uint8Array;
  readonly address: CircleAddress;
  /** Whether this device belongs to one of the circle's present people. */
  isInside(): boolean;
  /** Whether it has no people, and nobody in the team has any of its keys. */
  isAbandoned(): boolean;
  /** Whether a device has ever belonged to somebody who was ever in the circle. Only the writes of such a device count. */
  counts(author: Uint8Array): boolean;
  /** The person that a device belongs to. */
  personOf(author: Uint8Array): PubKey;
  /** Changes whenever `isInside`, `open`, `lacksKeyOf` or `lacksNoteOf` may give other results. */
  version(): string;
  /** Changes less often: only with `isInside`, or if a value that has opened may no longer open. */
  accessVersion(): string;

  /**
   * Undefined if `seal` can be called now. Otherwise it gets a key, and the caller must ask again afterwards. Throws or
   * rejects if this device cannot write in the circle.
   */
  whenReady(): Promise<void> | undefined;
  /** The result is 60 bytes longer, and opens only at this place and with this device as its author. */
  seal(plain: Uint8Array, place: ValuePlace): Uint8Array;
  /** Undefined if this device is outside or lacks the key, if the author does not count, or if the value is not from there. */
  open(sealed: Uint8Array, place: ValuePlace, author: Uint8Array): Uint8Array | undefined;

  /** Whether the circle has a key that this device lacks. If not, `lacksKeyOf` is false for every value. */
  lacksKeys(): boolean;
  /** Whether a value names a key of the circle that this device lacks. */
  lacksKeyOf(sealed: Uint8Array): boolean;
  /** The present devices, and the present or former recovery keys of present people, that can open a key which this device lacks. */
  holders(): KeyHolder[];
  /** Whether a value names a key that this device neither holds nor finds in a note of the circle. */
  lacksNoteOf(sealed: Uint8Array): boolean;
  /** The writer of such a value, which may still send the note. Undefined if it is this device, or no longer in the team. */
  awaitedWriter(author: Uint8Array): KeyHolder | undefined;
}

export interface ValuePlace {
  readonly table: string;
  readonly id: string;
  readonly field: string;
}

/** A value in an operation, as `Circle.seal` has returned it. */
export interface SealedValue {
  readonly circleId: Uint8Array;
  readonly sealed: Uint8Array;
}

/** Returns the sealed values of an operation, which may be invalid. */
export type SealedValuesOf<Payload> = (payload: Payload) => SealedValue[];

export interface KeyHolder {
  readonly key: PubKey;
  readonly person: PubKey;
  /** A recovery key passes nothing on until its person uses the phrase. */
  readonly isPhrase: boolean;
  /** Only the circle's people pass keys on, so an admin must first add any other holder again. True for an awaited writer. */
  readonly isInside: boolean;
}

/** The order of a list's people does not matter, nor does a repetition. */
export function circleIdOf(address: CircleAddress): Uint8Array {
  const parts =
    "name" in address
      ? [utf8("lattice/circle/name/1"), utf8(address.name)]
      : [utf8("lattice/circle/list/1"), ...sortedPeople(address.people)];
  return sha256All(parts).slice(0, CIRCLE_ID_BYTES);
}

export function sortedPeople(people: readonly PubKey[]): PubKey[] {
  const sorted = people.toSorted(compareBytes);
  return sorted.filter((person, at) => at === 0 || !equalBytes(person, sorted[at - 1]!));
}
