/** The year of people who pass no option and ignore every warning. Only the laws of laws/laws.ts judge it. */
import { checkLosses } from "../laws/losses.ts";
import { everybodyDropsBy } from "./advice.ts";
import type { Town } from "./town.ts";
import { YearViolation } from "./year-violation.ts";

/** Longer than a team's window, so that nothing is left which a warning could still bring back. */
const IGNORED_DAYS = 45;

/**
 * Heedless people may miss a goal, or find a device that is behind, because only an option or a warning would help.
 * Their story ends there, since the next events would build on that goal.
 */
export function endStory(town: Town, error: unknown): void {
  if (!(error instanceof YearViolation) || error.check === "error" || error.check === "blunder") throw error;
  town.world.tell(undefined, `the story ends: ${error.message}`);
  town.world.trace.count("heedless stories that end early");
}

export async function endOfHeedlessYear(town: Town): Promise<void> {
  town.world.tell(undefined, "--- the year ends");
  for (const keeper of town.keepers) keeper.start();
  for (const human of town.humans) human.isAway = false;
  await everybodyDropsBy(town);
  await town.skipDays(IGNORED_DAYS);
  await checkLosses(town, "year");
}
