/** The parts of the finale that only plans with churn need. */
import { bytesKey, equalBytes } from "@lattice/model";
import { Role } from "@lattice/systemstore";
import { NaiveHistory } from "../checks/naive-history.ts";
import { NaiveRoles } from "../checks/naive-roles.ts";
import { Standings } from "../checks/standings.ts";
import { copyGroupsOf, copiesOf, type CopyGroup } from "../copy-groups.ts";
import { attempt } from "../plan/attempt.ts";
import { hasLosses } from "../plan/moves.ts";
import type { World } from "../world.ts";
import { countScenes } from "./count-scenes.ts";

/** Checks every copy, also those of former members. */
export function checkStandings(world: World): void {
  const groups = copyGroupsOf(world);
  for (const machine of world.honest) {
    for (const root of world.stores.values()) {
      const top = root.parent === undefined ? machine.storeOf(root.genesisHash) : undefined;
      if (top === undefined) continue;
      const standings = new Standings(machine, top);
      for (const { number, copies } of groups.filter((group) => group.root === root))
        for (const copy of copies) if (copy.machine === machine) standings.check(copy.store, number);
    }
  }
}

/**
 * Describes two nodes that are members by the union of all logs, but do not accept each other; empty if there are none. That
 * is allowed only if a disk or a machine was lost, since it may have been the only link between them.
 */
export function whoIsSplit(world: World): string {
  if (!world.hasChurn || hasLosses(world.plan) || world.plan.liarCount > 0) return "";
  const roots = copyGroupsOf(world).filter(({ known, root }) => known === root);
  for (const [number, groups] of Map.groupBy(roots, (group) => group.number)) {
    if (groups.length < 2) continue;
    const members = new NaiveRoles(
      new NaiveHistory(groups.flatMap(({ copies }) => copies.map(({ store }) => store))),
    );
    const [a, b] = groups.flatMap(
      ({ machines }) => machines.find(({ key }) => members.roleOf(bytesKey(key)) !== Role.UNSPECIFIED) ?? [],
    );
    if (a !== undefined && b !== undefined)
      return `${a.name} and ${b.name} are members of store ${number} but stay apart`;
  }
  return "";
}

/**
 * Describes a write that no other node has although its author has left; empty if there is none. A revocation or a loss excuses that, because
 * it can take away the member that had confirmed the write.
 */
export function whatIsLeftBehind(world: World): string {
  if (!world.hasChurn || hasLosses(world.plan) || world.plan.liarCount > 0) return "";
  for (const { number, known, root, copies } of copyGroupsOf(world)) {
    const roots = copiesOf(world.honest, root).map(({ store }) => store);
    for (const { machine, store } of copies.length === 1 ? copies : []) {
      if (machine.node!.departures.stateOf(store)?.kind !== "left") continue;
      const tip = store.log.get(store.ownChain.tip().id)!.intention;
      // A reader that is promoted while its notice travels also writes a step down, which nobody needs.
      const isStepDown = store.system.op(tip.id)?.op?.op.oneofKind === "stepDown";
      const { id, seq } = isStepDown ? store.log.get(tip.storePrev)!.intention : tip;
      const isHandedOver = copiesOf(world.honest, known).some(
        (other) => other.store !== store && other.store.log.has(id),
      );
      if (seq > 0 && !isHandedOver && new NaiveHistory(roots).ops("revoke").length === 0)
        return `${machine.name} has left, but nobody else has its last write to store ${number}`;
    }
  }
  return "";
}

/** Describes a revocation whose cut an admin should have written in a child store; empty if there is none. */
export function whichCutIsMissing(world: World): string {
  for (const { number, known, root, copies } of world.hasChurn ? copyGroupsOf(world) : []) {
    for (const { machine, store } of known === root ? [] : copies) {
      const members = machine.node!.membersOf(store);
      if (members.roleNow(machine.key) < Role.ADMIN || copies.length < members.memberKeys().length) continue;
      if (copies.length < 2 || store.gate.find("returning")) continue;
      for (const { key } of [...members.members(), ...members.formerMembers()]) {
        if (equalBytes(key, machine.key)) continue;
        const revocations = members.standingOf(key)!.terms.flatMap((term) => term.revocations);
        if (revocations.some(({ cut, name }) => cut !== undefined && store.system.cutOf(name) === undefined))
          return `${machine.name} has not written the cut of a revocation in store ${number}`;
      }
    }
  }
  return "";
}

export function countAllScenes(world: World): void {
  for (const known of world.stores.values()) {
    const copies = known.parent === undefined ? copiesOf(world.honest, known).map(({ store }) => store) : [];
    if (copies.length > 0) countScenes(world.trace, new NaiveRoles(new NaiveHistory(copies)), copies);
  }
}

/** Lets admins unarchive the stores, so that their contents can be checked. */
export async function reopenAll(world: World): Promise<void> {
  for (const { copies } of copyGroupsOf(world).filter(isClosed)) {
    const admin = copies.find(
      ({ machine, store }) => machine.node!.membersOf(store).roleNow(machine.key) >= Role.ADMIN,
    );
    if (admin === undefined) continue;
    const { machine, store } = admin;
    await attempt(world, machine, "unarchive", () =>
      machine.node!.lifecycle.setStatus(machine.node!.entryOf(store), "active"),
    );
  }
}

export function isClosed({ copies }: CopyGroup): boolean {
  return copies.some(({ store }) => store.gate.find("archived"));
}
