/**
 * Finds the circles that a user loses when their two persons in a team become one (circles.md).
 *
 * A *circle* is a group of persons within a team, whose data only they can read. Say Ann has joined a team twice, and
 * only her laptop's person is in the circle "board". When the laptop changes to her other person, it is out of "board".
 */
import type { Store } from "@lattice/kernel";
import { usedCirclesOf } from "@lattice/keyring";
import { coded, counted, equalBytes, reason, type PubKey, type Reason } from "@lattice/model";
import { teamName } from "../../../../stores/store-name.ts";

/** Says what this device loses if it moves to the person of the key `target`. Undefined if that is nothing. */
export async function lostCircles(root: Store, target: PubKey): Promise<Reason | undefined> {
  const circles = await usedCirclesOf(root);
  const person = root.system.personOf(target);
  const lost = (circles?.visible() ?? []).filter(
    (circle) => circle.isInside() && !circle.view.people.some((each) => equalBytes(each, person)),
  );
  if (lost.length === 0) return undefined;

  // An admin can add people to a circle with a name. One without a name has fixed people, so its loss is final.
  const names = lost.flatMap(({ address }) => ("name" in address ? `"${address.name}"` : []));
  const unnamedCount = lost.length - names.length;
  const losses = [
    ...(unnamedCount > 0 ? [`you lose ${counted(unnamedCount, "circle")} with fixed people for good`] : []),
    ...(names.length > 0 ? [`an admin must add you to ${names.join(", ")} again`] : []),
  ];
  const team = teamName(root);
  return reason`your two members of "${team}" become one, so ${losses.join(", and ")}`;
}

export function circlesNotMoved(root: Store, text: Reason): Reason {
  return coded("circles-not-moved", { team: teamName(root) }, text);
}
