/** Rule 1: no outsider opens a later value. Each gets every note that any log has ever had. */
import { Violation } from "../../violation.ts";
import type { CircleTeam } from "../circle-team.ts";
import { PLANTED, type SealedValue } from "../model/chronicle.ts";
import { identitiesOf, Reach, type Identity } from "../model/reach.ts";

export function assertSecrecy(team: CircleTeam): void {
  const { chronicle, trace } = team;
  const notes = chronicle.keyNotes();
  const unopened = new Set(chronicle.values.values());
  for (const identity of identitiesOf(team)) {
    const reach = new Reach(team, identity, { notes, made: team.madeKeys.get(identity.key) });
    for (const value of chronicle.values.values()) {
      const text = reach.open(value);
      if (text?.includes(PLANTED) === true) unopened.delete(value);
      if (value.standpoint.isInside(identity.key, value.circle)) continue;
      if (text === undefined)
        trace.count(
          wasInside(team, identity, value)
            ? "later values shut to a former insider"
            : "values shut to a stranger",
        );
      else if (isLetIn(team, identity, value)) trace.count("values opened by somebody who came in later");
      else if (isHeir(team, identity, value)) trace.count("values opened by a former person's new key");
      else
        throw new Violation(
          "secret",
          `${identity.label} opens ${text}, which ${value.author.name} wrote in ${value.circle.label}`,
        );
    }
  }
  // Otherwise a change of the formats would make this rule pass without a test.
  const [shut] = unopened;
  if (shut !== undefined)
    throw new Violation("format", `the model cannot open ${shut.id} in ${shut.circle.label} at all`);
}

/** Whether some device had the writer's removals of the identity, knew of a further change, and saw the identity inside. */
function isLetIn(
  { chronicle }: CircleTeam,
  { key }: Pick<Identity, "key">,
  { circle, standpoint: writer }: SealedValue,
): boolean {
  return chronicle.standpoints
    .values()
    .some(
      (other) =>
        other.isInside(key, circle) &&
        !other.changes.isSubsetOf(writer.changes) &&
        other.changes.isSupersetOf(writer.removalsOf({ key, person: other.personOf(key) }, circle)),
    );
}

/** Whether the identity has become a key of a person who is outside a named circle, and has had a key that may open the value. */
function isHeir(team: CircleTeam, { key }: Identity, value: SealedValue): boolean {
  const { circle, standpoint: writer } = value;
  if (!("name" in circle.address)) return false;
  const standpoints = [...team.chronicle.standpoints.values()];
  const keysOf = (person: string): string[] =>
    standpoints.flatMap((other) => other.presentKeys().filter((each) => other.personOf(each) === person));
  // A device can return as a new person, and still has its keys.
  const mayOpen = (person: string): boolean =>
    keysOf(person).some((each) => writer.isInside(each, circle) || isLetIn(team, { key: each }, value));
  return standpoints.some((other) => {
    const person = other.personOf(key);
    const knowsRemovals = other.changes.isSupersetOf(writer.removalsOf({ key, person: undefined }, circle));
    const isLater = knowsRemovals && !other.changes.isSubsetOf(writer.changes);
    return person !== undefined && isLater && !other.peopleOf(circle).has(person) && mayOpen(person);
  });
}

function wasInside(
  { chronicle }: CircleTeam,
  { key }: Identity,
  { circle, standpoint: writer }: SealedValue,
): boolean {
  return chronicle.standpoints
    .values()
    .some((other) => other.isInside(key, circle) && other.changes.isSubsetOf(writer.changes));
}
