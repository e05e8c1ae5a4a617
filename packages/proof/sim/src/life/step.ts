/** One command of a plan, with its person and its store. */
import type { Store } from "@lattice/kernel";
import { equalBytes, formatStoreId } from "@lattice/model";
import type { KnownStore } from "./data-model.ts";
import type { Command } from "./life-plan.ts";
import type { Person } from "./person.ts";
import type { Team } from "./team.ts";

export interface Step extends Pick<Command, "pick" | "insists"> {
  readonly team: Team;
  readonly person: Person;
  readonly store: KnownStore;
}

/** The field `store` of a request. */
export function about({ id }: KnownStore): { store: string } {
  return { store: formatStoreId(id) };
}

/** Undefined if there is nothing to choose from. */
export function picked<T>(from: readonly T[], pick: number): T | undefined {
  return from[pick % from.length];
}

export function rootOf({ dataModel }: Team): KnownStore {
  return dataModel.stores[0]!;
}

export function rootOn(team: Team, person: Person): Store | undefined {
  return storeOn(person, rootOf(team));
}

/** Undefined while the node is down, or if it lacks the store. */
export function storeOn({ machine }: Person, { id }: KnownStore): Store | undefined {
  return machine.stores().find((each) => equalBytes(each.id, id));
}

export async function allOf<T>(items: AsyncIterable<T>): Promise<T[]> {
  const all: T[] = [];
  for await (const item of items) all.push(item);
  return all;
}

export async function* streamOf(parts: readonly Uint8Array[]): AsyncIterable<Uint8Array> {
  yield* parts;
}
