/** Changes the role of a member that a request names. Pages do that too; see `internal.ts`. */
import type { Store } from "@lattice/kernel";
import { advice, equalBytes, LatticeError, reason, type PubKey } from "@lattice/model";
import { hasGoneAlone, RoleChanges, type Kept, type NodeCore, type RoleOutcome } from "@lattice/node";
import type { daemon } from "@lattice/proto";
import { Role, type SystemState } from "@lattice/systemstore";
import { findDevices, memberLabel, namedIn, type Named } from "./find-member.ts";

export interface RoleChange {
  readonly store: Store;
  readonly member: PubKey;
  readonly outcome: RoleOutcome;
}

/** Without a role, removes the member. */
export async function changeRole(
  node: NodeCore,
  request: daemon.RevokeRequest,
  { role = Role.UNSPECIFIED, signal }: { role: Role | undefined; signal: AbortSignal },
): Promise<RoleChange> {
  await node.noticeClock();
  const store = node.open(request.store);
  const member = keyOf(node, store, {
    ...request,
    purpose: role === Role.UNSPECIFIED ? "revoke" : "change the role of",
  });
  if (role !== Role.UNSPECIFIED && isGone(node.membersOf(store), member))
    throw new LatticeError(
      "failed-precondition",
      reason`${request.member} is no longer a member: ${advice("readmit", "readmit it")}`,
    );
  const { keepAdmitted: keepsAdmitted, dryRun: isDryRun, force, phrase } = request;
  const roleRequest = {
    member,
    sinceMs: Number(request.sinceMs) || undefined,
    keepsAdmitted,
    isDryRun,
    phrase,
  };
  const outcome = await (role === Role.UNSPECIFIED
    ? node.service(RoleChanges).remove(store, { ...roleRequest, force, signal })
    : node.service(RoleChanges).change(store, { ...roleRequest, role, signal }));
  return { store, member, outcome };
}

export async function keepWrites(
  node: NodeCore,
  { member, untilMs, dryRun: isDryRun, ...request }: daemon.KeepWritesRequest,
): Promise<{ store: Store; name: string; kept: Kept }> {
  await node.noticeClock();
  const store = node.open(request.store);
  const system = node.membersOf(store);
  const all = [...system.formerMembers(), ...system.members()];
  const isOwnDevice = ({ key }: Named): boolean =>
    system.deviceName(key) === member && equalBytes(system.personOf(key), system.personOf(node.self));
  const named = namedIn(system, all).map((each) =>
    isOwnDevice(each) ? { ...each, fullName: member } : each,
  );
  const found = findDevices(member, named, "keep the writes of");
  const keeping = { devices: found.map(({ key }) => key), untilMs: Number(untilMs) || undefined, isDryRun };
  const name = found.length > 1 ? found[0].personName : memberLabel(found[0]);
  return { store, name, kept: await node.service(RoleChanges).keep(store, keeping) };
}

function isGone(system: SystemState, member: PubKey): boolean {
  return system.isFormerMember(member) && system.devicesOf(member).length === 0;
}

/**
 * Returns a key of the named person. A name means a former member only if no present one has it, and the other way round for a
 * readmission.
 */
export function keyOf(
  node: NodeCore,
  store: Store,
  { member, purpose }: { member: string; purpose: string },
): PubKey {
  const system = node.membersOf(store);
  const [present, former] = [namedIn(system, system.members()), namedIn(system, system.formerMembers())];
  const [first, second] = purpose === "readmit" ? [former, present] : [present, former];
  const hasName = ({ name, personName, fullName }: Named): boolean =>
    [name, personName, fullName].includes(member);
  const isTaken = first.some(hasName);
  const found = findDevices(
    member,
    [...first, ...second.filter((each) => !isTaken || !hasName(each))],
    purpose,
  );
  const { fullName, personName } = found[0];
  if (fullName === member && personName !== member && purpose !== "readmit")
    throw new LatticeError(
      "invalid-argument",
      reason`"${member}" is one device: name "${personName}" to ${purpose} the whole person, or ${advice("remove-device", "remove the device", member)}`,
    );
  // The name of a person must not bring back a device that was removed alone.
  const whole = found.find(({ key }) => !hasGoneAlone(system, key));
  const isOfPerson = found.length > 1 || (found[0].name !== member && found[0].personName === member);
  if (whole !== undefined || !isOfPerson) return (whole ?? found[0]).key;
  const [device] = system.devicesOf(found[0].key);
  if (device !== undefined || purpose !== "readmit") return device ?? found[0].key;
  const names = found.map((each) => `"${each.fullName}"`).join(", ");
  throw new LatticeError(
    "ambiguous",
    `the devices of ${member} have gone one by one; name one of them: ${names}`,
  );
}
