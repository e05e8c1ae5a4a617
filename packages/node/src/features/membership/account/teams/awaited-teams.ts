/**
 * Tells a team that does not exist from one that has yet to arrive. An account lists a person's teams, and a device
 * fetches those in the background. A program that heard "no such team" meanwhile would create a second one. So a lookup
 * that fails waits briefly for the fetch, and then says why the team is *awaited*.
 */
import { idText, raceSignal, reason, storeIdOf, withTimeout, type Reason } from "@lattice/model";
import { BRIEF_SYNC_MS } from "../../../../limits.ts";
import { teamMissing } from "../account-findings.ts";
import type { AccountParts } from "../account-parts.ts";
import type { AccountTasks } from "../background/account-tasks.ts";
import { missingTeams } from "./team-copies.ts";
import { absenceFrom } from "./team-settings.ts";

const ACCOUNT_UNREAD = reason`this device is joining an account, and does not know its teams yet: try again while another device of the account is online`;

/** Why a team may be on its way. `wanted` is its name or the start of its id, and undefined for any team. */
export function whyTeamIsAwaited(parts: AccountParts, wanted: string | undefined): Reason | undefined {
  const { own } = parts;
  const { entry, notes, whyEnded } = own;
  if (entry?.store === undefined || whyEnded !== undefined) return undefined;
  // An `inviter` shows that this device has joined the account, and not created it. The account's first note has the
  // phrase's public key. So while that key is missing, the notes that list the teams have not arrived either.
  if (entry.row.inviter !== undefined && notes.phraseKey === undefined) return ACCOUNT_UNREAD;
  const { inventory } = own.ports;
  const team = missingTeams(own).find(({ name, genesisHash }) => {
    const id = storeIdOf(genesisHash);
    // A team does not arrive by itself if the person is out of it, or if the user has deleted its copy.
    if (absenceFrom(inventory, genesisHash) !== undefined || inventory.wasDeleted(id)) return false;
    return wanted === undefined || name === wanted || idText(id).startsWith(wanted);
  });
  return team && teamMissing(parts, team);
}

/** Tries to fetch the teams now, and waits for that a short time. */
export async function fetchBriefly(tasks: AccountTasks, signal: AbortSignal | undefined): Promise<void> {
  const { clock } = tasks.parts.own.ports;
  await withTimeout({ clock, timeoutMs: BRIEF_SYNC_MS, signal }, (over) =>
    // Only the wait ends with the timeout, and the fetch goes on. An error is thrown only if the caller has aborted.
    raceSignal(tasks.fetches.runAfresh(), { signal: over }).catch(() => signal?.throwIfAborted()),
  );
}
