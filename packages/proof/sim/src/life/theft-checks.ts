/** A part of rule 5: after a removal, nothing that a thief has written counts. */
import { equalBytes, say } from "@lattice/model";
import { Violation } from "../violation.ts";
import { isClosedStore } from "./commands/backups.ts";
import { isReadable, versionsOf } from "./cells.ts";
import { labelOf } from "./data-model.ts";
import type { Loot } from "./member-change.ts";
import type { Person } from "./person.ts";
import { storeOn } from "./step.ts";
import type { Team } from "./team.ts";

const OWN_WRITES_WAIT_MS = 100_000;
const DISPUTES = ["has cut the checkpoint", "checkpoint that a revocation has cut", "should cut still count"];

export async function assertVoid(team: Team, person: Person, loot: Loot): Promise<void> {
  const { write } = loot;
  if (!person.hasWrite(write) || team.destroyed.has(write.store)) return;
  const problem = await traceOf(team, person, loot).catch((error: unknown) => {
    if (!isClosedStore(error)) throw error;
  });
  if (problem === undefined) return;
  // After going back, its own cuts may lack a parent. It waits for that, and then writes them again.
  if (storeOn(person, write.store)?.ownChain.waitsForParents === true) {
    await team.pause(OWN_WRITES_WAIT_MS);
    return await assertVoid(team, person, loot);
  }
  // Only an archive can undo what a checkpoint has made final, and none may be left. But the node must say what stays.
  const warnings = person.warningsAbout(storeOn(person, write.store)).map((warning) => say(warning));
  if (!warnings.some((line) => DISPUTES.some((text) => line.includes(text))))
    throw new Violation("theft", problem);
  team.trace.count("thefts that stay with a warning");
}

async function traceOf(
  team: Team,
  person: Person,
  { write, overwritten }: Loot,
): Promise<string | undefined> {
  const versions = await versionsOf(person, write);
  if (versions.some(({ value }) => value !== undefined && equalBytes(value, write.content)))
    return `${person.name} still shows ${labelOf(write)}`;
  const isGivenUp =
    team.replaced.some(({ key }) => key === write.key) || team.deletedRows.has(write.row ?? "");
  if (overwritten === undefined || isGivenUp || team.suspects.has(overwritten.author)) return undefined;
  return (await isReadable(person, overwritten))
    ? undefined
    : `${person.name} has not got back ${labelOf(overwritten)}`;
}
