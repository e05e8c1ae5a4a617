/** One member attacks the others and the keeper, while their commands go on. Rule 7: what it may not write has no effect. */
import { Role } from "@lattice/systemstore";
import { ATTACKS, ATTACKS_AFTER_REMOVAL, runAttack } from "../../byzantine/attack.ts";
import { forbiddenIds } from "../../byzantine/forbidden.ts";
import { POISON, UNAUTHORISED } from "../../byzantine/marks.ts";
import { assertUnmarked } from "../../checks/unauthorised.ts";
import { Violation } from "../../violation.ts";
import { picked, rootOn, storeOn, type Step } from "../step.ts";
import type { Team } from "../team.ts";

export function lie({ team, store: known, pick }: Step): void {
  const { machine, user } = team.liar!;
  const store = storeOn(team.liar!, known);
  const victim = picked(team.honest, pick);
  if (store === undefined || victim === undefined) return;
  const random = team.random.fork(`lie ${team.queue.stepCount}`);
  const isRemoved = team.removals.some((removal) => removal.user === user);
  const name = random.pick(isRemoved && pick % 3 !== 0 ? ATTACKS_AFTER_REMOVAL : ATTACKS);
  // A victim that has not heard of the removal shows the liar's value for a while.
  if (ATTACKS_AFTER_REMOVAL.includes(name))
    team.dataModel.retire((item) => item.store === known && !team.hasRows);
  team.tell(team.liar, `${name}, towards ${victim.name} in ${known.path}`);
  team.trace.count("done lie");
  const attack = runAttack(name, {
    world: team,
    machine,
    accomplice: machine,
    victim,
    store,
    seed: random.uint32(),
  });
  team.attacks.push(attack.catch((error: unknown) => team.fail(error)));
}

export function assertLiesAreVoid(team: Team): void {
  const { machine: liar } = team.liar!;
  const forbidden = forbiddenIds(team);
  for (const person of team.people.filter(({ user }) => user !== team.liar!.user)) {
    const { name, machine } = person;
    const role = rootOn(team, person)?.replica.roles.highestRole!(liar.key) ?? Role.OWNER;
    for (const store of machine.stores()) {
      if (forbidden.some((id) => store.log.has(id)))
        throw new Violation("forbidden", `${name} has accepted a forbidden intention`);
      const isAllowed = (table: string): boolean => role >= (table === "system" ? Role.ADMIN : Role.WRITER);
      assertUnmarked(machine, store, (table) => (isAllowed(table) ? [POISON] : [POISON, UNAUTHORISED]));
    }
  }
}
