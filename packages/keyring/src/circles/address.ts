/** Decides which addresses of circles are valid. All nodes must agree, because a note with another does not count. Core. */
import { PUBKEY_BYTES, utf8 } from "@lattice/model";
import {
  CIRCLE_NAME_BYTES_MAX,
  LIST_PEOPLE_MAX,
  sortedPeople,
  type CircleAddress,
} from "@lattice/store/internal/circles";

/** A byte order mark is among these because some decoders drop it. */
const FORBIDDEN_LETTER = /[\p{Cc}\p{Cs}\uFEFF]/u;

/** Undefined if the address is valid. */
export function addressProblem(address: CircleAddress): string | undefined {
  if ("name" in address) return nameProblem(address.name);
  if (address.people.some(({ length }) => length !== PUBKEY_BYTES))
    return "invalid id of a person in a circle";
  const { length } = sortedPeople(address.people);
  if (length < 2) return "a circle needs at least two people: name somebody else";
  if (length > LIST_PEOPLE_MAX)
    return `a list has at most ${LIST_PEOPLE_MAX} people, and this one has ${length}: use a named circle`;
  return undefined;
}

function nameProblem(name: string): string | undefined {
  const { length } = utf8(name);
  const isValid = length > 0 && length <= CIRCLE_NAME_BYTES_MAX && !FORBIDDEN_LETTER.test(name);
  return isValid
    ? undefined
    : `the name of a circle must have 1 to ${CIRCLE_NAME_BYTES_MAX} bytes, and no control characters`;
}
