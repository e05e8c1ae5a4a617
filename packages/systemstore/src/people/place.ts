/** A *place* is what one key is in one person, as its own rows show it (people.md §1). Core. */
import { assert, bytesKey, compareBytes, equalBytes, type PubKey } from "@lattice/model";
import type { weaver } from "@lattice/proto";
import { Role } from "../roles.ts";
import { leadingTerm, remainingRole, type Standing } from "../standing.ts";
import { KeyKind } from "./consent.ts";

export interface KnownKey extends weaver.MemberRow {
  readonly key: PubKey;
  readonly standing: Standing;
  readonly role: Role;
}

export interface Place {
  readonly known: KnownKey;
  /** The `bytesKey` of the key. */
  readonly name: string;
  readonly person: PubKey;
  readonly kind: KeyKind;
  /** The id of its first grant in that person. */
  readonly sinceId: Uint8Array;
  /** The `bytesKey` of the author of each of its grants in that person. Empty if no grant counts. */
  readonly admitters: readonly string[];
  readonly isPresent: boolean;
  /** No other key has removed it. A thief can step down, and go on with back-dated writes. */
  readonly isUnbound: boolean;
}

/** Lists and removals leave out invites, so with tickets, a key is one only if it is nothing else. */
export function shownPlace(places: readonly Place[], ticketsSinceId: Uint8Array | undefined): Place {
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
export function placesOf(known: KnownKey, ticketsSinceId: Uint8Array | undefined): Place[] {
  const name = bytesKey(known.key);
  const places: Place[] = [];
  for (const { id, person = known.key } of known.standing.terms) {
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
      name,
      person: person as PubKey,
      kind: isHiding ? KeyKind.UNSPECIFIED : kind,
      sinceId: id,
      admitters: all.map(({ by }) => bytesKey(by)),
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
      name,
      person: known.key,
      kind: known.kind ?? KeyKind.UNSPECIFIED,
      sinceId: known.grants[0]!.id,
      admitters: [],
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

export function isDevice({ kind }: Place): boolean {
  return kind === KeyKind.UNSPECIFIED;
}

export function isPresentRecoveryKey({ kind, isPresent }: Place): boolean {
  return kind === KeyKind.RECOVERY && isPresent;
}

export function keyOf({ known }: Place): PubKey {
  return known.key;
}
