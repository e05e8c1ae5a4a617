/**
 * Judges whether a device that lacks a team may say that it has none. A program would then create a second one, so the device says
 * that only if its account brings no such team.
 */
import { idText, raceSignal, reason, storeIdOf, withTimeout, type Reason } from "@lattice/model";
import { BRIEF_SYNC_MS } from "../../../../limits.ts";
import { teamMissing } from "../account-findings.ts";
import type { AccountParts } from "../account-parts.ts";
import type { AccountTasks } from "../background/account-tasks.ts";
import { missingTeams } from "./team-copies.ts";
import { absenceFrom } from "./team-settings.ts";

const UNREAD = reason`this device is joining an account, and does not know its teams yet: try again while another device of the account is online`;

/** Why a team may be on its way. `wanted` is its name or the start of its id, and undefined for any team. */
export function whyTeamIsAwaited(parts: AccountParts, wanted: string | undefined): Reason | undefined {
  const { own } = parts;
  const { entry, notes, whyEnded } = own;
  if (entry?.store === undefined || whyEnded !== undefined) return undefined;
  // The phrase key is the first note of every account.
  if (entry.row.inviter !== undefined && notes.phraseKey === undefined) return UNREAD;
  const { inventory } = own.ports;
  const team = missingTeams(own).find(({ name, genesisHash }) => {
    const id = storeIdOf(genesisHash);
    if (absenceFrom(inventory, genesisHash) !== undefined || inventory.wasDeleted(id)) return false;
    return wanted === undefined || name === wanted || idText(id).startsWith(wanted);
  });
  return team && teamMissing(parts, team);
}

/** Tries to fetch the teams now, and waits for that a short time. */
export async function fetchBriefly(tasks: AccountTasks, signal: AbortSignal | undefined): Promise<void> {
  const { clock } = tasks.parts.own.ports;
  await withTimeout({ clock, timeoutMs: BRIEF_SYNC_MS, signal }, (over) =>
    // The task goes on after the timeout.
    raceSignal(tasks.fetches.runAfresh(), { signal: over }).catch(() => signal?.throwIfAborted()),
  );
}
