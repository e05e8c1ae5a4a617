/**
 * The faults that the product still has. Each has a plan with `isOpen` in regressions/year.json, and a year ends when
 * it meets one. A violation is excused only if it breaks the rule that the fault breaks, and if the cause of that fault
 * has happened to the device, person or row that the violation is about.
 */
import type { Town } from "./town.ts";
import type { YearViolation } from "./year-violation.ts";

type Nodes = Pick<Town, "listsFormerKeeper">;
type Excuse = (violation: YearViolation, nodes: Nodes) => boolean;

/** The names are those of the open plans. */
const EXCUSES: Readonly<Record<string, Excuse>> = {
  "lone return": isLoneReturn,
  "reader stays": isStayingReader,
  "second member cut": isCutOfSecondMember,
  "stranded device": isStrandedDevice,
};

export function knownFaultOf(violation: YearViolation, nodes: Nodes): string | undefined {
  return Object.entries(EXCUSES).find(([, excuses]) => excuses(violation, nodes))?.[0];
}

/**
 * A person leaves a team on one device, without their oldest phrase. That device then counts as signed out. If the
 * person returns on another device, this one stays out of the team. If they return on this one, the others stay out.
 */
function isLoneReturn({ check, facts: { device, club, human } }: YearViolation): boolean {
  const back = club?.returns.get(device.human);
  // A violation with a `human` is about somebody whom the device lists, and not about the device.
  const isDeviceOut = check === "evicted" && human === undefined;
  if (!isDeviceOut || back === undefined) return false;
  const { leftWithoutPhraseOn: lone } = back.departure;
  return back.otherDevices.includes(device) && (lone === device || lone === back.device);
}

/** A reader who leaves from a page stays listed, because a keeper cannot record their notice, and pages reach no other member. */
function isStayingReader({ check, facts: { club, human, shownRole } }: YearViolation): boolean {
  if (check !== "role" || shownRole !== "reader" || human === undefined) return false;
  const departure = club?.former.get(human);
  if (departure === undefined || departure.wasRemoved || departure.wasFinishedByAdmin) return false;
  return departure.role === "reader" && human.uses !== "command";
}

/**
 * A person has joined a team twice, and the two members were merged. A later cut with a time undoes the second member's
 * admission or its latest renaming. Its rows are then lost, or the person is listed twice.
 */
function isCutOfSecondMember({ check, facts }: YearViolation): boolean {
  const { club, human, row, shownText, code } = facts;
  if (club === undefined) return false;
  const isOrphanGone = row?.isOrphan === true && shownText === undefined && code === undefined;
  return club.merges.some(({ device, inviter, atMs }) => {
    const isReached = club.cuts.some(
      (cut) => (cut.device === inviter || cut.device === device) && cut.sinceMs <= atMs && atMs <= cut.atMs,
    );
    if (check === "lost") return isReached && isOrphanGone && row.device === device;
    return check === "twice" && isReached && human === device.human;
  });
}

/** A device was off until the former keeper had deleted the team, so it never hears of the new one. Only a member's link helps it. */
function isStrandedDevice(violation: YearViolation, nodes: Nodes): boolean {
  const { device, club } = violation.facts;
  if (club === undefined || !club.missedMove.has(device)) return false;
  return isSignOfOldCopy(violation) && nodes.listsFormerKeeper(device, club);
}

/** Whether a device that no longer syncs a team would break the rule in this way. */
function isSignOfOldCopy({ check, facts: { human, row, shownText, code } }: YearViolation): boolean {
  switch (check) {
    case "lost":
      return row !== undefined && shownText === undefined && (code === undefined || code === "unavailable");
    case "role":
    case "evicted":
      return human !== undefined;
    case "nagging":
      return code === "team-not-kept";
    default:
      return false;
  }
}
