/** The forms of a circle's *address*, which is its name or its people. */
import type { CircleInfo } from "@lattice/handle";
import { fromHex, idText, type PubKey } from "@lattice/model";
import type { rowsV1 } from "@lattice/rows/client";
import { circleIdOf, sortedPeople, type CircleAddress } from "@lattice/store/internal/circles";

export function addressOf({ name, people }: CircleInfo): CircleAddress {
  return name === "" ? listOf(people.map(({ person }) => person)) : { name };
}

export function listOf(ids: readonly string[]): CircleAddress {
  return { people: sortedPeople(ids.map((id) => fromHex(id) as PubKey)) };
}

/** Equals the `id` of the circle's `CircleInfo`. */
export function idOf(address: CircleAddress): string {
  return idText(circleIdOf(address));
}

export function messageOf(address: CircleAddress): rowsV1.CircleAddress {
  return "name" in address ? { name: address.name, people: [] } : { name: "", people: [...address.people] };
}
