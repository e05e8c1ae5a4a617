/** The messages about the person and the phrases of a member. */
import type { Store } from "@lattice/kernel";
import { bytesKey, equalBytes, hlcToMs, idTimestamp, type PubKey } from "@lattice/model";
import { roleOfPerson, type NodeCore } from "@lattice/node";
import type { daemon } from "@lattice/proto";
import { roleName } from "@lattice/systemstore";

/** People with a present device come first. */
export function peopleIn(node: NodeCore, store: Store): daemon.StorePerson[] {
  const root = node.rootOf(store);
  const { system, roster } = root;
  const formerKeys = system.formerMembers().map(({ key }) => key);
  const former = new Set(formerKeys.map(bytesKey));
  const keys = [...system.members().map(({ key }) => key), ...formerKeys];
  return Array.from(Map.groupBy(keys, (key) => bytesKey(system.personOf(key))).values(), (group) => {
    const key = group[0]!;
    const id = system.personOf(key);
    const devices = [...system.devicesOf(key)];
    return {
      id,
      name: system.personName(key),
      role: devices.length === 0 ? "" : roleName(roleOfPerson(root, key)),
      devices,
      formerDevices: system.keysOf(key).filter((each) => former.has(bytesKey(each))),
      own: equalBytes(id, system.personOf(node.self)),
      onlyOwner: devices.some((device) => roster.isLastOwner(device, { isPerson: true })),
    };
  });
}

/** Undefined if the store has no people. */
export function personOf(node: NodeCore, store: Store, key: PubKey): daemon.PeerPerson | undefined {
  const system = node.membersOf(store);
  if (!system.hasPeople()) return undefined;
  const id = system.personOf(key);
  const phrases = system.recoveryKeysOf(key);
  const outranksPhrase =
    system.isMember(key) && phrases.length > 0 && !phrases.some((each) => store.roster.mayRevoke(each, key));
  return {
    id,
    name: system.personName(key),
    device: system.deviceName(key),
    own: equalBytes(id, system.personOf(node.self)),
    hasPhrase: system.recoveryKeyOf(key) !== undefined,
    removable: system.isMember(key) && node.people.mayRemove(store, key),
    ...(outranksPhrase && { outranksPhrase }),
  };
}

export function toPhrase(node: NodeCore, store: Store, key: PubKey): daemon.Phrase {
  const system = node.membersOf(store);
  const person = system.personOf(key);
  const own = equalBytes(person, system.personOf(node.self));
  return {
    key,
    person,
    name: system.personName(key),
    role: roleName(system.roleNow(key)),
    sinceMs: BigInt(hlcToMs(idTimestamp(system.admissionOf(key)!))),
    own,
    ...(own && node.people.isOwnPhrase(node.rootOf(store), key) === false && { other: true }),
  };
}
