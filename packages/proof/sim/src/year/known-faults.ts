/**
 * The dead ends that the product still has. Each has an open plan, and a year ends when it meets one.
 * An excuse needs both the rule that its fault breaks, and its cause for the very subjects of the violation.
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
 * A device that has left without the oldest phrase counts as signed out, so it no longer goes with its person.
 * It stays out if they return on another device, and the others stay out if they return on this one.
 */
function isLoneReturn({ check, facts: { device, club, human } }: YearViolation): boolean {
  const back = club?.returns.get(device.human);
  if (check !== "evicted" || human !== undefined || back === undefined) return false;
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

/** A cut with a time reaches the admission or the last name of a second member, after that was merged into its person. */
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
