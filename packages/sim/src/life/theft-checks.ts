/** A part of rule 5: after a removal, nothing that a thief has written counts. */
import type { Store } from "@lattice/kernel";
import { checkpointIn } from "@lattice/kernel/internal";
import { bytesKey, compareBytes, equalBytes, type IntentionId } from "@lattice/model";
import { Violation } from "../violation.ts";
import { isClosedStore } from "./commands/backups.ts";
import { isReadable, versionsOf } from "./cells.ts";
import { labelOf } from "./ledger.ts";
import type { Loot, Removal } from "./member-change.ts";
import type { Person } from "./person.ts";
import { rootOn, storeOn } from "./step.ts";
import type { Team } from "./team.ts";

interface Theft {
  readonly loot: Loot;
  readonly removal: Removal;
}

export async function assertVoid(team: Team, person: Person, theft: Theft): Promise<void> {
  const { write } = theft.loot;
  if (!person.hasWrite(write) || team.destroyed.has(write.store)) return;
  const problem = await traceOf(team, person, theft.loot).catch((error: unknown) => {
    if (!isClosedStore(error)) throw error;
  });
  if (problem === undefined) return;
  const known = knownFaultOf(team, person, theft);
  if (known === undefined) throw new Violation("theft", problem);
  team.trace.meetKnownFault(known, problem);
}

function knownFaultOf(team: Team, person: Person, { loot: { write }, removal }: Theft): string | undefined {
  const [root, store] = [rootOn(team, person)!, storeOn(person, write.store)!];
  // The remover has written its cut on another checkpoint, so it does not arrive.
  const isApart = ["has cut the checkpoint", "checkpoint that a revocation has cut"].some((text) =>
    person.warnsOf(text),
  );
  if (store.log.has(write.id)) return isApart ? "theft on a cut checkpoint" : undefined;
  // A checkpoint has covered the write before its author had heard of the removal.
  const later = checkpointsOf(root, store).filter((id) => compareBytes(id, write.id) > 0);
  return later.some((id) => !buildsOn(root, id, removal.id)) ? "theft made final" : undefined;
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

function checkpointsOf({ system }: Store, { genesisHash }: Store): IntentionId[] {
  return [...system.ops()].flatMap(({ id, op }) => {
    const store = checkpointIn(op)?.store;
    return store !== undefined && equalBytes(store, genesisHash) ? [id.slice() as IntentionId] : [];
  });
}

function buildsOn({ log }: Store, id: IntentionId, earlier: IntentionId): boolean {
  const past = new Map([[bytesKey(id), id]]);
  for (const each of past.values()) {
    const { storePrev, condition = [] } = log.get(each)?.intention ?? {};
    for (const parent of [storePrev ?? each, ...condition]) past.set(bytesKey(parent), parent);
  }
  return past.has(bytesKey(earlier));
}
