/** The people of a store as the node lists them, with the rows of their devices in place of the keys. */
import type { daemon } from "@lattice/proto";
import { toHex } from "@lattice/model/internal/bytes";

export interface Person extends Omit<daemon.StorePerson, "id" | "devices" | "formerDevices"> {
  /** The id of the person. It has this name so that a person can be shown like a member. */
  readonly peer: Uint8Array;
  readonly devices: readonly daemon.Peer[];
  readonly formerDevices: readonly daemon.FormerMember[];
}

export function withDevices({ people, peers, former }: daemon.ListPeersReply): Person[] {
  const present = new Map(peers.map((row) => [toHex(row.peer), row]));
  const gone = new Map(former.map((row) => [toHex(row.peer), row]));
  return people.map(({ id, devices, formerDevices, ...facts }) => ({
    ...facts,
    peer: id,
    devices: devices.flatMap((key) => present.get(toHex(key)) ?? []),
    formerDevices: formerDevices.flatMap((key) => gone.get(toHex(key)) ?? []),
  }));
}

/** Returns the name if no other of these people has it. A key would mean one device in some requests. */
export function uniqueName({ peer, name }: Person, people: readonly Person[]): string | undefined {
  const isNamesake = (other: Person): boolean => other.name === name && toHex(other.peer) !== toHex(peer);
  return name === "" || people.some(isNamesake) ? undefined : name;
}
