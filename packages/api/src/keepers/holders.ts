/** Names the holders of a store: its members and its keepers. */
import type { Store } from "@lattice/kernel";
import { advice, coded, reason, type PubKey, type Reason } from "@lattice/model";
import type { NodeCore } from "@lattice/node";
import { Role, type Member } from "@lattice/systemstore";
import { namedIn, type Named } from "../members/find-member.ts";

/** They have no role. */
export function keepersOf(node: NodeCore, store: Store): Member[] {
  return node
    .keepersOf(store)
    .map((key) => ({ key, name: node.labelOf(store, key), role: Role.UNSPECIFIED }));
}

/** The keepers count as the devices of one person, so the word "keeper" means any of them. */
export function namedHolders(node: NodeCore, store: Store): Named[] {
  const system = node.membersOf(store);
  const keepers = keepersOf(node, store);
  return [
    ...namedIn(system, system.members()),
    ...keepers.map(({ key, name }) => ({
      key,
      name,
      person: keepers[0]!.key,
      personName: "keeper",
      fullName: name,
    })),
  ];
}

/** Empty for a member without a name. */
export function holderName(node: NodeCore, store: Store, key: PubKey): string {
  return node.isKeeper(store, key) ? node.labelOf(store, key) : node.membersOf(store).memberName(key);
}

/** Warns that a write has not reached the keeper with this name. It is only for a keeper without a known `obstacle`. */
export function keeperLacks(keeper: string, what: string): Reason {
  const remedy = advice("stay-online", "keep this device online until it has", keeper);
  return coded("keeper-unreachable", {}, reason`${keeper} ${what}: ${remedy}`);
}
