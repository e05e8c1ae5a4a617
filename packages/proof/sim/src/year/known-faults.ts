/**
 * The faults that the product still has. Each has a plan with `isOpen` in regressions/year.json, and a year ends when
 * it meets one. A violation is excused only if it breaks the rule that the fault breaks, and if the cause of that fault
 * has happened to the device, person or row that the violation is about.
 */
import type { YearViolation } from "./year-violation.ts";

type Excuse = (violation: YearViolation) => boolean;

/** The names are those of the open plans. */
const EXCUSES: Readonly<Record<string, Excuse>> = {};

export function knownFaultOf(violation: YearViolation): string | undefined {
  return Object.entries(EXCUSES).find(([, excuses]) => excuses(violation))?.[0];
}
