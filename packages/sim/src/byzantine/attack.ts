/**
 * The attacks of liars (see plan/action.ts), by name. Each draws its randomness from the action's seed, ends
 * by itself and closes everything it opened.
 */
import type { Attack } from "../plan/action.ts";
import type { World } from "../world.ts";
import { AUTHORITY } from "./authority.ts";
import { BATCHES } from "./batches.ts";
import { CHAINS } from "./chains.ts";
import { EQUIVOCATION } from "./equivocation.ts";
import { FLOODS } from "./floods.ts";
import { FRONTIERS } from "./frontiers.ts";
import { GARBAGE } from "./garbage.ts";
import { JOINS } from "./joins.ts";
import { Liar, Silenced, type Attacks } from "./liar.ts";
import { OUTSTAYING } from "./outstaying.ts";
import { REPLAYS } from "./replays.ts";
import { SIGNATURES } from "./signatures.ts";
import { WITHHOLDING } from "./withholding.ts";

const FAMILIES: Readonly<Record<string, Attacks>> = {
  forks: EQUIVOCATION,
  signs: SIGNATURES,
  writes: AUTHORITY,
  stands: CHAINS,
  "sends batches": BATCHES,
  withholds: WITHHOLDING,
  repeats: REPLAYS,
  floods: FLOODS,
  babbles: GARBAGE,
  claims: FRONTIERS,
  knocks: JOINS,
};

const byName: ReadonlyMap<string, Attacks[string]> = new Map(
  Object.entries({ ...FAMILIES, outstays: OUTSTAYING }).flatMap(([family, attacks]) =>
    Object.entries(attacks).map(([name, run]) => [`${family}: ${name}`, run] as const),
  ),
);

/** The attacks that plans draw at random. Only scenes use the others, which need a revocation. */
export const ATTACKS: readonly string[] = [...byName.keys()].filter((name) => !name.startsWith("outstays"));

/** Runs an attack. Does nothing if the liar does not have the store or the victim is gone. */
export async function attack(world: World, action: Attack): Promise<void> {
  const machine = world.machines[action.machine];
  const victim = world.machines[action.victim];
  const run = byName.get(action.name);
  const store = machine && world.storeOf(machine, action.store);
  if (machine === undefined || victim === undefined || store === undefined || run === undefined) return;
  if (!world.isLiar(machine) || world.isLiar(victim) || victim.isGone) return;
  world.tell(machine, `${action.name}, towards ${victim.name} in store ${action.store}`);
  world.trace.count(`attack ${action.name}`);
  const accomplice = world.machines[action.accomplice ?? action.machine]!;
  const liar = new Liar({ world, machine, accomplice, victim, store, seed: action.seed });
  try {
    await run(liar);
  } catch (error) {
    // The liar's store closes with its machine, so errors are expected then.
    if (!(error instanceof Silenced) && !machine.isGone) throw error;
  } finally {
    liar.end();
  }
}
