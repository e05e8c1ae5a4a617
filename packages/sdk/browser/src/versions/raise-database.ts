/**
 * Raises the database of a site to this tab's version, before the tab takes part in the election.
 *
 * A raise ends the lease of an older tab, whose writes in flight would then roll back. So it waits until all tabs of the
 * database's version are gone. Meanwhile those work as before, and this tab asks the user to reload them.
 */
import { HANDLE_VERSION } from "@lattice/handle";
import { removePreview } from "../preview-key.ts";
import { raiseVersion, versionOf } from "../storage/indexed-db.ts";
import { askToReload } from "./ask-to-reload.ts";
import { tabsName } from "./tabs-name.ts";
import { withoutTabs } from "./without-tabs.ts";

/** Rejects if the signal aborts, or if the browser cannot open or raise the database. */
export async function raiseDatabase(database: string, signal: AbortSignal): Promise<void> {
  const ended = new AbortController();
  let hasAsked = false;
  const onWait = (): void => {
    if (!hasAsked) askToReload({ tabs: "others", signal: AbortSignal.any([signal, ended.signal]) });
    hasAsked = true;
  };
  try {
    // A tab of a version in between may be first. Its tabs are then the ones to wait for.
    for (let from: number; (from = await versionOf(database)) < HANDLE_VERSION;)
      await withoutTabs(tabsName(database, from), { signal, onWait }, async () => {
        // With a preview, an older tab that opens later would take edits that it can never save.
        await Promise.all([raiseVersion(database, from, onWait), removePreview(database)]);
      });
  } finally {
    ended.abort();
  }
}
