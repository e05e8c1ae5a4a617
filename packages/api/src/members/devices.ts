/** Implements the methods about people and their devices. Pages do that too; see `internal.ts`. */
import type { Store } from "@lattice/kernel";
import { equalBytes, hlcToMs, idTimestamp, type PubKey } from "@lattice/model";
import { RoleChanges, type NodeCore } from "@lattice/node";
import type { daemon } from "@lattice/proto";
import { roleName } from "@lattice/systemstore";
import { keyOf, type RoleChange } from "./change-role.ts";
import { findDevice } from "./find-member.ts";

export async function revokeDevice(
  node: NodeCore,
  request: daemon.RevokeDeviceRequest,
  signal: AbortSignal,
): Promise<RoleChange> {
  await node.noticeClock();
  const store = node.open(request.store);
  const [system, { self }] = [node.membersOf(store), node];
  const member = findDevice(request.device, system, { self, purpose: "remove the device" });
  const { keepAdmitted: keepsAdmitted, dryRun: isDryRun, force, phrase } = request;
  const keeping = { self, beside: member, purpose: "keep the device" };
  const device = { keep: request.keep.map((word) => findDevice(word, system, keeping)) };
  const sinceMs = Number(request.sinceMs) || undefined;
  const outcome = await node.service(RoleChanges).remove(store, {
    member,
    device,
    sinceMs,
    keepsAdmitted,
    isDryRun,
    force,
    phrase,
    signal,
  });
  return { store, member, outcome };
}

export async function handOver(node: NodeCore, request: daemon.HandOverRequest): Promise<RoleChange> {
  await node.noticeClock();
  const store = node.open(request.store);
  const member = keyOf(node, store, { ...request, purpose: "hand over to" });
  return {
    store,
    member,
    outcome: await node
      .service(RoleChanges)
      .handOver(store, { ...request, member, isDryRun: request.dryRun }),
  };
}

/** Undefined if the store has no people. */
export function personOf(node: NodeCore, store: Store, key: PubKey): daemon.PeerPerson | undefined {
  const system = node.membersOf(store);
  if (!system.hasPeople()) return undefined;
  const [id, phrases] = [system.personOf(key), system.recoveryKeysOf(key)];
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

export async function leaveAsPerson(
  node: NodeCore,
  { store, ...choices }: daemon.LeaveAsPersonRequest,
  signal: AbortSignal,
): Promise<Store> {
  await node.noticeClock();
  const root = node.open(store);
  // `leave` refuses a child store, and says why.
  if (root.parent === undefined) await node.service(RoleChanges).removeOwnKeys(root, { ...choices, signal });
  await node.departures.leave(root, { signal });
  return root;
}

export function ownPerson(node: NodeCore): daemon.Person {
  const { name, hasPhrase } = node.people;
  const uncovered = hasPhrase ? node.people.uncovered() : [];
  return { name, hasPhrase, uncovered: namesOf(node, uncovered), warnings: [] };
}

export async function createPerson(
  node: NodeCore,
  request: daemon.CreatePersonRequest,
): Promise<daemon.Person> {
  const late = namesOf(node, await node.people.create(request)).join(", ");
  const warning = `in ${late}, the phrase can remove only the devices that you add from now on: if an older one is stolen, ask an admin that outranks you, or copy the store`;
  return { ...ownPerson(node), warnings: late === "" ? [] : [warning] };
}

function namesOf(node: NodeCore, stores: readonly Store[]): string[] {
  return stores.map((store) => node.storeName(node.entryOf(store)));
}
