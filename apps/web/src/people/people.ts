/** Groups the members of a store by person. Before a store has people, each member is a person of its own. */
import type { daemon } from "@lattice/proto";
import { toHex } from "@lattice/model/internal/bytes";

interface Device {
  readonly peer: Uint8Array;
  readonly name: string;
  readonly person?: daemon.PeerPerson | undefined;
}

export interface Person<Member extends Device = daemon.Peer> {
  /** The id of the person. It has this name so that a person can be shown like a member. */
  readonly peer: Uint8Array;
  readonly name: string;
  readonly devices: readonly [Member, ...Member[]];
}

/** Keeps the order: a person has the place of its first device. */
export function peopleOf<Member extends Device>(members: readonly Member[]): Person<Member>[] {
  const groups = new Map<string, [Member, ...Member[]]>();
  for (const member of members) {
    const id = personIdOf(member);
    const group = groups.get(id);
    if (group === undefined) groups.set(id, [member]);
    else group.push(member);
  }
  return [...groups.values()].map((devices) => ({ ...personOf(devices[0]), devices }));
}

export function personOf({ peer, name, person }: Device): Omit<Person, "devices"> {
  return person === undefined ? { peer, name } : { peer: person.id, name: person.name };
}

/** In hex. */
export function personIdOf(member: Device): string {
  return toHex(personOf(member).peer);
}

/**
 * Returns the name if the node takes it for all devices of this person and nobody else. A key would mean one device
 * in some requests.
 */
export function uniqueName(person: Person<Device>, members: readonly Device[]): string | undefined {
  const isNamesake = (other: Device): boolean =>
    personIdOf(other) !== toHex(person.peer) && [other.name, personOf(other).name].includes(person.name);
  return person.name === "" || members.some(isNamesake) ? undefined : person.name;
}

/** Whether it is this device, or another one of the same person. */
export function isOwn({ self, person }: daemon.Peer): boolean {
  return self || person?.own === true;
}
