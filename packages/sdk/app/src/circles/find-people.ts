/** Turns the people that an app passes to a circle's calls into their ids. The calls are synchronous, so the node cannot do it. */
import { didYouMean, LatticeError } from "@lattice/model";
import type { Person } from "../people/people.ts";
import { invalid } from "../schema/table-schema.ts";
import type { TeamParts } from "../team-parts.ts";

type Members = TeamParts["members"];

const ID = /^[\da-f]{64}$/;

export function idsOfPeople(people: readonly (Person | string)[], members: Members): string[] {
  if (!Array.isArray(people)) throw invalid("a circle needs an array of people, or of their ids or names");
  return people.map((each: Person | string) => idOfPerson(each, members));
}

/** Former members count too, because the circles with them can still be read. */
export function idOfPerson(given: Person | string, members: Members): string {
  const word: unknown = (given as Person | undefined)?.id ?? given;
  if (typeof word !== "string") throw invalid("a circle needs a person, or their id or name");
  const { value: devices, isPreview } = members.read();
  const known = devices.find(({ key, person }) => person.id === word || key === word);
  if (known !== undefined) return known.person.id;
  // A link may name somebody who has joined since the preview was saved.
  if (isPreview && ID.test(word)) return word;

  const named = devices.filter(({ person }) => person.name === word);
  const present = named.filter(({ role }) => role !== undefined);
  const ids = [...new Set((present.length > 0 ? present : named).map(({ person }) => person.id))];
  if (ids.length === 1) return ids[0]!;
  if (ids.length > 1) throw invalid(`several people are called "${word}": pass one of team.members`);
  const hint =
    didYouMean(
      word,
      devices.map(({ person }) => person.name),
    ) || ": pass one of team.members";
  throw new LatticeError("not-found", `the team has no person "${word}"${hint}`);
}

export function personOf(id: string, { members, people }: Pick<TeamParts, "members" | "people">): Person {
  const member = people.members.find((each) => each.id === id);
  const key = member?.key ?? members.read().value.find(({ person }) => person.id === id)?.key;
  return people.get(key ?? id);
}
