/**
 * Finds the copies of each store that must agree in the end. Without churn, these are all. With churn, a removed member is
 * refused and keeps its old view, so copies must agree only if a chain of nodes that accept each other links them.
 */
import type { Store } from "@lattice/kernel";
import { Role } from "@lattice/systemstore";
import type { Machine } from "./machine.ts";
import type { World, WorldStore } from "./world.ts";

export interface Copy {
  readonly machine: Machine;
  readonly store: Store;
}

export interface CopyGroup {
  readonly number: number;
  readonly known: WorldStore;
  readonly root: WorldStore;
  /** Some of them may lack the store. */
  readonly machines: readonly Machine[];
  readonly copies: readonly Copy[];
}

export function copyGroupsOf(world: World): CopyGroup[] {
  return [...world.stores].flatMap(([number, known]) => {
    const root = rootOf(world, known);
    const groups = world.hasChurn ? linked(copiesOf(world.honest, root)) : [world.honest];
    return groups.map((machines) => ({ number, known, root, machines, copies: copiesOf(machines, known) }));
  });
}

export function copiesOf(machines: readonly Machine[], { genesisHash }: WorldStore): Copy[] {
  return machines.flatMap((machine) => {
    const store = machine.storeOf(genesisHash);
    return store === undefined ? [] : [{ machine, store }];
  });
}

function rootOf(world: World, store: WorldStore): WorldStore {
  let root = store;
  while (root.parent !== undefined) root = world.stores.get(root.parent)!;
  return root;
}

function linked(copies: readonly Copy[]): Machine[][] {
  const accepts = (a: Copy, b: Copy): boolean => a.store.system.roleNow(b.machine.key) !== Role.UNSPECIFIED;
  let groups: Copy[][] = [];
  for (const copy of copies) {
    const near = groups.filter((group) =>
      group.some((other) => accepts(copy, other) && accepts(other, copy)),
    );
    groups = [...groups.filter((group) => !near.includes(group)), [...near.flat(), copy]];
  }
  return groups.map((group) => group.map(({ machine }) => machine));
}
