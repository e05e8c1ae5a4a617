/** Finds a device that can run a command. Most commands would be refused otherwise. */
import { toHex } from "@lattice/model";
import type { Person } from "../../life/person.ts";
import { rootOn, type Step as LifeStep } from "../../life/step.ts";
import type { Step } from "../circle-team.ts";

export function asInsider(step: Step): Step {
  return asOneWho(step, (each) => isInside(step, each) === true);
}

export function asOutsider(step: Step): Step | undefined {
  const found = asOneWho(step, (each) => isInside(step, each) === false);
  return isInside(step, found.person) === false ? found : undefined;
}

export function asAdmin(step: Step): Step {
  return asOneWho(step, (each) => rootOn(step.team, each)?.roster.can(each.machine.key, "admin") === true);
}

export function lifeStep({ team, person, pick }: Pick<Step, "team" | "person" | "pick">): LifeStep {
  return { team, person, pick, store: team.data, insists: true };
}

/** In its own view. Undefined while it is down. */
function isInside({ team, circle }: Step, person: Person): boolean | undefined {
  return team.chronicle.standpointOf(person)?.isInside(toHex(person.machine.key), circle);
}

/** The step's own device comes first, and stays if none fits. */
function asOneWho(step: Step, fits: (person: Person) => boolean): Step {
  const { people } = step.team;
  const at = people.indexOf(step.person);
  return { ...step, person: [...people.slice(at), ...people.slice(0, at)].find(fits) ?? step.person };
}
