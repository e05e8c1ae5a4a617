/** Finds what a call has changed on its node, for the first law. Writes that merely arrive during the call do not count. */
import type { Store } from "@lattice/kernel";
import { equalBytes, hlcToMs, idText, idTimestamp, toHex, type PubKey } from "@lattice/model";
import type { Entry, Node } from "@lattice/node";

export interface Footprint {
  readonly atMs: number;
  readonly rootById: ReadonlyMap<string, RootFootprint>;
}

interface RootFootprint {
  readonly isAccount: boolean;
  readonly isLeaving: boolean;
  readonly isDestroyed: boolean;
  /** Whether this node is a member. A node may drop a copy of which it is not one. */
  readonly isMember: boolean;
  readonly isFounder: boolean;
  /** Has the devices and the recovery keys. */
  readonly roleByKey: ReadonlyMap<string, { readonly role: number; readonly sinceMs: number }>;
}

export function footprintOf(node: Node): Footprint {
  const roots = node
    .entries()
    .filter(({ row, store }) => row.parentHash === undefined && store?.isOpen === true);
  return {
    atMs: node.nowMs,
    rootById: new Map(roots.map((entry) => [idText(entry.row.id), rootFootprintOf(node, entry)])),
  };
}

function rootFootprintOf(node: Node, entry: Entry): RootFootprint {
  const root = entry.store!;
  const { system, history } = root;
  const keys = [
    ...system.memberKeys(),
    ...system.recoveryKeys(),
    ...system.formerMembers().map(({ key }) => key),
  ];
  return {
    isAccount: node.isOfAccount(entry),
    isLeaving: entry.row.leaving !== undefined,
    isDestroyed: node.lifecycle.isDestroyed(entry),
    isMember: system.isMember(node.self),
    isFounder: equalBytes(history.genesis.intention.author, node.self),
    roleByKey: new Map(
      keys.map((key) => [toHex(key), { role: system.roleNow(key), sinceMs: changedMs(root, key) }]),
    ),
  };
}

function changedMs({ system }: Store, key: PubKey): number {
  const id = system.lastChangeOf(key)?.id ?? system.admissionOf(key);
  return id === undefined ? 0 : hlcToMs(idTimestamp(id));
}

/** Each change is a few words without names. */
export function changesSince(before: Footprint, node: Node): string[] {
  const after = footprintOf(node);
  const newRoots = [...after.rootById].filter(([id]) => !before.rootById.has(id)).map(([, root]) => root);
  // A device makes its account when it first needs one, and an empty account binds it to nothing.
  const hasNewTeam = newRoots.some(({ isFounder, isAccount }) => isFounder && !isAccount);
  const ofOldRoots = [...before.rootById].flatMap(([id, old]) => {
    const change = changeOfRoot(old, after.rootById.get(id), before.atMs);
    return change === undefined ? [] : `${change} ${old.isAccount ? "the account" : "a team"}`;
  });
  return [...ofOldRoots, ...(hasNewTeam ? ["it has made a team"] : [])];
}

function changeOfRoot(
  old: RootFootprint,
  now: RootFootprint | undefined,
  sinceMs: number,
): string | undefined {
  if (now === undefined) return old.isMember && !old.isLeaving ? "it has deleted" : undefined;
  if (now.isLeaving && !old.isLeaving) return "it has begun to leave";
  if (now.isDestroyed && !old.isDestroyed) return "it has destroyed";
  if (old.isAccount && !now.isAccount) return "it has moved out of";
  const hasNewRole = [...now.roleByKey].some(
    ([key, each]) => each.sinceMs >= Math.floor(sinceMs) && each.role !== old.roleByKey.get(key)?.role,
  );
  return hasNewRole ? "it has changed the members of" : undefined;
}
