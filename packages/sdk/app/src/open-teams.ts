/** The teams that are open in this program, for the calls that concern the whole device. */
import type { TeamOptions } from "./team-options.ts";
import { openTeams, type TeamParts } from "./team-parts.ts";

/**
 * Writes the edits of all open teams, before a call that concerns the whole device. Without `force`, throws if a rich
 * text cannot be saved: `texts.save` rejects then, and `texts.flush` does not. Only rich texts keep a refused edit.
 * Other failed writes are gone and have been reported, so they stop nothing.
 */
export async function saveEdits({ force }: { readonly force?: boolean | undefined } = {}): Promise<void> {
  for (const { texts, writer, inOwnStores, saveOthers } of openTeams) {
    const savingTexts = force === true ? texts.flush() : texts.save();
    await Promise.all([writer.flush(), inOwnStores("save"), savingTexts, saveOthers()]);
  }
}

/** The open teams of one app, which is known by its schemas. */
export function openTeamsOf({ schemas }: Pick<TeamOptions, "schemas">): TeamParts[] {
  return [...openTeams].filter(({ tables }) => tables.options.schemas === schemas);
}

/**
 * Waits until a team's totals and other live reads are current. Only tests do that, because it is too slow for each
 * `flush`.
 */
export async function settleReads(team: Pick<TeamParts, "store">): Promise<void> {
  for (const { store, groups, oldTables } of openTeams)
    if (store === team.store) await Promise.all([...groups, oldTables].map(({ reads }) => reads.settled()));
}
