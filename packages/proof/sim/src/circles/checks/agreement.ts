/** Rule 3: after healing, nobody writes another key, and all devices list the people that the model has. */
import { equalBytes, toHex } from "@lattice/model";
import { MINUTE_MS } from "@lattice/model/internal/time-units";
import type { Person } from "../../life/person.ts";
import { about, rootOf, rootOn, storeOn } from "../../life/step.ts";
import { Violation } from "../../violation.ts";
import type { CircleTeam } from "../circle-team.ts";

const QUIET_MS = 2 * MINUTE_MS;

/**
 * The present devices that have the longest root. A removed device may not know of its removal, and may have written
 * more than the others. So the root is that of a device which the most devices list. `life` checks that they converge.
 */
export function healedDevices(team: CircleTeam): Person[] {
  const isAtWork = (each: Person): boolean =>
    !each.isLeaving &&
    storeOn(each, team.data)?.isOpen === true &&
    rootOn(team, each)!.system.isMember(each.machine.key);
  const headOf = (each: Person) => rootOn(team, each)!.log.head;
  const atWork = team.people.filter(isAtWork);
  const listingCount = ({ machine }: Person): number =>
    atWork.filter((each) => rootOn(team, each)!.system.isMember(machine.key)).length;
  const devices = atWork.toSorted(
    (a, b) => listingCount(b) - listingCount(a) || headOf(b).wseq - headOf(a).wseq,
  );
  return devices.filter((each) => headOf(each).setSum.equals(headOf(devices[0]!).setSum));
}

/** Rule 2 leaves these members out, so a search must show that they are rare. */
export function countStragglers(team: CircleTeam): void {
  const healed = healedDevices(team);
  const isListed = ({ machine }: Person): boolean =>
    healed.some((each) => rootOn(team, each)!.system.isMember(machine.key));
  team.trace.count("healed devices", healed.length);
  for (const person of team.people.filter((each) => !healed.includes(each) && isListed(each))) {
    team.tell(person, "is a member, but has not caught up");
    team.trace.count("members that have not caught up");
  }
}

export async function assertKeysStop(team: CircleTeam): Promise<void> {
  const { length } = team.chronicle.keyNotes();
  await team.pause(QUIET_MS);
  const late = team.chronicle.keyNotes()[length];
  if (late !== undefined)
    throw new Violation(
      "settling",
      `${team.holderOf(late.author)!.name} still writes keys in ${late.circle!.label}`,
    );
}

export async function assertPeopleAgree(team: CircleTeam, person: Person): Promise<void> {
  const standpoint = team.chronicle.standpointOf(person)!;
  const { circles } = await person.client!.store.listCircles(about(rootOf(team)));
  for (const circle of team.circles) {
    const listed = circles.find(({ id }) => equalBytes(id, circle.id));
    const isInside = standpoint.isInside(toHex(person.machine.key), circle);
    const fail = (text: string): never => {
      throw new Violation("people", `${person.name} ${text} ${circle.label}`);
    };
    if (!("name" in circle.address)) {
      if (listed !== undefined && !isInside) fail("is shown the list");
      // A list shows once it has a key.
      if (listed === undefined) continue;
    }
    const people = new Set(listed?.people.flatMap((each) => (each.isPresent ? toHex(each.person) : [])));
    if (people.symmetricDifference(standpoint.peopleOf(circle)).size > 0)
      fail("lists other people than the model in");
    if ((listed?.isInside ?? false) !== isInside) fail("is wrong about being in");
  }
}
