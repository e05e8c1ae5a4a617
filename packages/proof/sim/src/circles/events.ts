/** What must happen in a search of circles, so that it proves something. */
import type { Events } from "../pairs.ts";
import type { CircleTeam } from "./circle-team.ts";

const COMMANDS =
  `edit delete undo add remove clear erase unlock removePerson removePersonSince removeStolen removeDevice
  readmit return leaveTeam recover recoverAlone replacePhrase joinAsDevice import forgeValue replayValue copyKey
  supplyKey forgeNote overtake`.split(/\s+/);

export const CIRCLE_EVENTS: Events = {
  names: [
    "checkpoint",
    "undone removal",
    "return to the team",
    "power failures",
    "lost disks",
    "restored keepers",
  ],
  singles: [
    ...COMMANDS.map((name) => `done ${name}`),
    ...["open", "outside", "waiting", "lost"].map((state) => `access ${state}`),
    "redone removal",
    "keys that came before a break",
    "values that overtook their key",
    "later values shut to a former insider",
    "rows recovered with only the keeper",
    "helped by a phrase",
    "helped by a device after an addition",
  ],
};

/** Call this while the nodes still run. */
export function countEvents(team: CircleTeam): void {
  const { chronicle, trace, people } = team;
  const standpoints = [...chronicle.standpoints.values()];
  const isRedone = standpoints.some((earlier) =>
    standpoints.some(
      (later) => later.changes.isSupersetOf(earlier.changes) && !later.undone.isSupersetOf(earlier.undone),
    ),
  );
  if (isRedone) trace.count("redone removal");
  if (standpoints.some(({ undone }) => undone.size > 0)) trace.count("undone removal");
  if (standpoints.some(({ returnCount }) => returnCount > 0)) trace.count("return to the team");
  if (people.some(({ machine }) => machine.stores().some(({ log }) => log.snapshot)))
    trace.count("checkpoint");
  trace.count("keys", chronicle.keyNotes().length);
}
