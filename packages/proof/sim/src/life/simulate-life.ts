/**
 * Simulates the whole life of a team through the API of its nodes, beside a model of what they have acknowledged.
 *
 * Rules
 *  1. No acknowledged value or file becomes unreadable everywhere, unless a disk was lost, or somebody gave `--force`
 *     after a warning that named it (data-model.ts, commands/deletions.ts, commands/removals.ts, commands/repairs.ts).
 *  2. What `wait`, `status`, `receipts` and `verify` say is true (commands/claims.ts, commands/read-back.ts).
 *  3. An export restores everything that it claims, on any node (commands/backups.ts).
 *  4. An erased value leaves the disk of each member, or its node warns (commands/pruning.ts).
 *  5. The members agree on who they are and on the data, removed devices are out, and no write of a thief counts (member-checks.ts).
 *  6. A keeper gets nothing that it can read (commands/keeper.ts).
 *  7. What a liar may not write has no effect (commands/lies.ts).
 *  8. A leaked invite gives no more than it says, and nothing once it is dead (invites/).
 *  9. Under a write rule, a row shows only writes of its author and of admins (commands/rules.ts).
 * 10. Feeds and unread rows agree with sets of ids (life-news.ts).
 */
import { cacheSignatureVerdicts } from "@lattice/model";
import { importLateCode } from "@lattice/model/internal/waiting";
import { settled } from "../scheduler.ts";
import { Violation } from "../violation.ts";
import { isClosedStore } from "./commands/backups.ts";
import { isReadable } from "./cells.ts";
import { countEvents } from "./events.ts";
import { drawPhrases, found } from "./founding.ts";
import { assertNothingLeaked } from "./commands/keeper.ts";
import { assertInvitesHold } from "./invites/checks.ts";
import { labelOf, serves, type Item } from "./data-model.ts";
import { assertLiesAreVoid } from "./commands/lies.ts";
import { LifeNews } from "./life-news.ts";
import type { LifePlan } from "./life-plan.ts";
import { assertMembersAgree } from "./member-checks.ts";
import { calm } from "./commands/mishaps.ts";
import { perform } from "./commands/perform.ts";
import type { Person } from "./person.ts";
import { assertErased } from "./commands/pruning.ts";
import { readBack } from "./commands/read-back.ts";
import { repair } from "./commands/repairs.ts";
import { assertRulesHold } from "./commands/rules.ts";
import { rootOf, rootOn } from "./step.ts";
import { Team, type LifeOutcome } from "./team.ts";
import { watchForBugs } from "../watch-for-bugs.ts";

const REPAIRS_MAX = 2;

export async function simulateLife(plan: LifePlan, { keepsTimeline = false } = {}): Promise<LifeOutcome> {
  await importLateCode();
  const team = new Team(plan, { keepsTimeline });
  const news = plan.hasNews === true ? new LifeNews(team) : undefined;
  const fail = (error: unknown): void => team.fail(error);
  const stopWatching = watchForBugs(fail);
  const forgetVerdicts = cacheSignatureVerdicts();
  try {
    await drawPhrases(team, plan);
    await team.finish(found(team, plan));
    for (const command of plan.actions) {
      await team.finish(perform(team, command));
      if (news !== undefined) await team.finish(news.visit());
    }
    await team.finish(repairAll(team));
    if (news !== undefined) await team.finish(news.checkAtRest());
    await team.finish(readEverything(team));
    await team.finish(assertMembersAgree(team));
    assertInvitesHold(team);
    await team.finish(assertRulesHold(team));
    await team.finish(
      readBack({ team, person: team.owner, store: rootOf(team), pick: plan.actions.length, insists: false }),
    );
    if (team.liar !== undefined) assertLiesAreVoid(team);
    assertNoWarnings(team);
    countEvents(team);
    if (team.keeper !== undefined) assertNothingLeaked(team);
    await team.finish(assertErased(team));
  } catch (error) {
    fail(error);
  } finally {
    news?.stop();
    await settled();
    forgetVerdicts();
    stopWatching();
  }
  return team.outcome();
}

/** Ends with a calm time. */
async function repairAll(team: Team): Promise<void> {
  await calm(team);
  for (let pick = 0; pick < REPAIRS_MAX && (await repair({ team, pick, insists: false })); pick++)
    await calm(team);
}

/** What is on a disk must also come out of the API. */
async function readEverything(team: Team): Promise<void> {
  team.dataModel.assertNothingLost();
  const isOut = (person: Person): boolean =>
    team.outsiders.has(person) || rootOn(team, person)?.system.isFormerMember(person.machine.key) === true;
  // A former member may get a later write from a liar, but not its key. A thief does not hear that its own revocation is void.
  const mayRead = (person: Person, item: Item): boolean =>
    serves(person, item) && !(isOut(person) && person.poisonReasonOf(item) !== undefined);
  for (const item of team.dataModel.items())
    for (const person of team.people.filter((each) => mayRead(each, item)))
      if (!(await isReadable(person, item).catch(isClosedStore)))
        throw new Violation("unreadable", `${person.name} has ${labelOf(item)}, but cannot read it`);
}

export function assertNoWarnings({ people, discarded }: Team): void {
  for (const { name, machine } of [...people, ...discarded])
    if (machine.warning !== undefined) throw new Violation("error", `${name} warns: ${machine.warning}`);
}
