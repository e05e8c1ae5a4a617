/** The members of a store, which are those of its root. */
import type { Store } from "@lattice/kernel";
import { roleName } from "@lattice/kernel/internal";
import { advice, coded, equalBytes, LatticeError, reason, toHex, type PubKey } from "@lattice/model";
import { returningKeyOf, type NodeCore } from "@lattice/node";
import type { MemberInfo, Role } from "../types.ts";
import { whyDeleted } from "./users/explain-end.ts";

export function membersOf(node: NodeCore, store: Store): MemberInfo[] {
  const system = node.membersOf(store);
  const root = node.rootOf(store);
  const connected = new Set(node.livePeers(root).map((key) => toHex(key)));
  const infoOf = ({ key, name }: { key: PubKey; name: string }, role: Role | undefined): MemberInfo => {
    const isMe = equalBytes(key, node.self);
    // A removed device may know of its removal only from a refusal.
    const isGone = isMe && (isOutside(node, store) || whyDeleted(node, store) !== undefined);
    const person = system.personOf(key);
    return {
      key: toHex(key),
      name,
      device: system.deviceName(key),
      person: {
        id: toHex(person),
        name: system.personName(key),
        isMe: equalBytes(person, system.personOf(node.self)),
        hasPhrase: system.recoveryKeyOf(key) !== undefined,
      },
      role: isGone ? undefined : role,
      isMe,
      isConnected: connected.has(toHex(key)),
      isRemovable: role !== undefined && !isMe && node.people.mayRemove(root, key),
    };
  };
  const ageRankOf = ({ key }: { key: PubKey }): number =>
    system.devicesOf(key).findIndex((each) => equalBytes(each, key));
  return [
    ...system
      .members()
      .toSorted((a, b) => ageRankOf(a) - ageRankOf(b))
      .map((member) => infoOf(member, roleName(member.role) as Role)),
    ...system.formerMembers().map((member) => {
      const key = returningKeyOf(system, member.key);
      return {
        ...infoOf(member, undefined),
        ...(key && { readmitKey: toHex(key) }),
        ...(key && node.cannotReturn(root, key) && { hasDeletedAccount: true as const }),
      };
    }),
  ];
}

/** A node keeps a name that it cannot write, and says nothing. The user of an app expects to see it. */
export function assertMayRename(node: NodeCore, store: Store): void {
  const { system, roster, gate } = node.rootOf(store);
  const hasPeople = system.hasPeople();
  if (!hasPeople && !roster.can(node.self, "write"))
    throw new LatticeError(
      "permission-denied",
      "a reader cannot change its name: ask an admin for the role writer",
    );
  gate.assert(hasPeople ? "device-write" : "write");
}

/** Whether this device has left or was removed. */
export function isOutside(node: NodeCore, store: Store): boolean {
  const kind = node.departures.stateOf(store)?.kind;
  return kind === "left" || kind === "removed";
}

/** Gives apps one problem for each call of a former member, also for those that the store's gate would let pass. */
export function assertMember(node: NodeCore, store: Store): void {
  const why = node.departures.whyOut(store);
  if (why !== undefined)
    throw new LatticeError(
      "permission-denied",
      coded(
        "removed",
        {},
        reason`${why}; ask for a new invite, or ${advice("ask-readmission", "ask an admin to readmit you")}`,
      ),
    );
}
