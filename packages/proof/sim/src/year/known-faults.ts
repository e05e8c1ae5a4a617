/**
 * The faults that the product still has. Each has a plan with `isOpen` in regressions/year.json, and a year ends when
 * it meets one. A violation is excused only if it breaks the rule that the fault breaks, and if the cause of that fault
 * has happened to the device, person or row that the violation is about.
 */
import type { YearViolation } from "./year-violation.ts";

type Excuse = (violation: YearViolation) => boolean;

/** The names are those of the open plans. */
const EXCUSES: Readonly<Record<string, Excuse>> = {
  "reader stays": isStayingReader,
};

export function knownFaultOf(violation: YearViolation): string | undefined {
  return Object.entries(EXCUSES).find(([, excuses]) => excuses(violation))?.[0];
}

/** A reader who leaves from a page stays listed, because a keeper cannot record their notice, and pages reach no other member. */
function isStayingReader({ check, facts: { club, human, shownRole } }: YearViolation): boolean {
  if (check !== "role" || shownRole !== "reader" || human === undefined) return false;
  const departure = club?.former.get(human);
  if (departure === undefined || departure.wasRemoved || departure.wasFinishedByAdmin) return false;
  return departure.role === "reader" && human.uses !== "command";
}
