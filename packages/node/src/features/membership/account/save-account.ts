/**
 * Saves an account at its user's request: adds all root stores of this node to it, so that one phrase brings them back
 * (accounts.md). A phrase *covers* a store if it has a recovery key there.
 *
 * This serves a node with stores from before it had an account. The node then finds or creates one. It also repairs an
 * account. It finishes a *move* of this device from another account, if a crash has interrupted that. And it lists
 * again the teams that only a removed device has added. Those may be a thief's, so they have a warning until then.
 */
import type { Store } from "@lattice/kernel";
import { coded, type Reason } from "@lattice/model";
import { KEEPER_WAIT_MS } from "../../../limits.ts";
import { teamName } from "../../../stores/store-name.ts";
import { canRecoverWith } from "../people/add-phrase.ts";
import type { AccountTasks } from "./background/account-tasks.ts";
import { prepareForNewTeam } from "./ensure-account.ts";
import { newerRecoveryKeys } from "./move/former-phrases.ts";
import type { Mover } from "./move/move-request.ts";
import { pendingMove } from "./move/pending-move.ts";
import type { OwnAccount } from "./own-account.ts";
import { isAddedByRemovedDevice } from "./own/notes.ts";
import { type SaveRequest, openAccount } from "./own/open-account.ts";
import { needsPhrase } from "./phrase-errors.ts";
import { recoveryGaps } from "./recovery-gaps.ts";
import { listTeam } from "./teams/team-listing.ts";

/** Returns warnings. */
export async function saveAccount(tasks: AccountTasks, move: Mover, request: SaveRequest): Promise<Reason[]> {
  const { own, keepers } = tasks.parts;
  const moveWarnings = own.isMoving ? await finishMove(own, move, request.phrase ?? own.phrase.unsaved) : [];
  const openingWarnings = await openAccount(tasks, move, request);
  const listingWarnings = await listAllRoots(tasks);
  if (request.keeper !== undefined) await keepers.add(request.keeper);
  await tasks.settle(...own.teams());
  await awaitConfirmation(tasks);
  return [...moveWarnings, ...openingWarnings, ...listingWarnings];
}

async function finishMove(own: OwnAccount, mover: Mover, phrase: string | undefined): Promise<Reason[]> {
  const move = pendingMove(own.ports.inventory)!;
  // The move takes the old phrase along, and has usually saved it encrypted for the new one. But a device that leaves
  // an account made without asking its user needs only a link. It has then saved the old phrase unencrypted.
  const hasPlainOldPhrase = move.unsavedPhrase !== undefined && move.sealedPhrase === undefined;
  if (phrase !== undefined) own.phrase.assert(phrase);
  else if (!hasPlainOldPhrase) throw needsPhrase("finishing the move needs the phrase of the new account");
  // The callback would join the new account, but this device is in it already.
  const { warnings } = await mover.run(
    { phrase, linked: own.rootOrThrow().genesisHash, signal: new AbortController().signal },
    async () => undefined,
  );
  return warnings;
}

/**
 * Adds the account's phrase to each root that lacks it, and lists the root. Returns a warning if any root has got the
 * phrase only now.
 */
async function listAllRoots(tasks: AccountTasks): Promise<Reason[]> {
  const { own } = tasks.parts;
  const { people } = own.ports;
  // The stores are listed like new teams. This syncs the account, and throws unless the node then has the phrase's
  // public key.
  await prepareForNewTeam(tasks, undefined);
  const phraseKey = people.phraseKey!;
  const isInAccount = (root: Store): boolean =>
    own.hasTeam(root) && !isAddedByRemovedDevice(own.listed(root)!) && canRecoverWith(root, phraseKey);

  const lateTeams: string[] = [];
  for (const root of own.otherRoots().filter((each) => !isInAccount(each))) {
    // A phrase that another device has replaced may have leaked, so it must not come back.
    const isReplaced = (): boolean => newerRecoveryKeys(own.notes, root).length > 0;
    if (!canRecoverWith(root, phraseKey) && !isReplaced()) {
      // A key can remove only younger keys, so a phrase that is added now cannot remove the present devices. If the
      // store takes no phrase, it is listed anyway, and a warning in the status says that it is not covered.
      const isAdded = await people.addPhraseTo(root);
      if (isAdded) lateTeams.push(teamName(root));
    }
    await listTeam(own, root, own.devices);
  }

  if (lateTeams.length === 0) return [];
  const teams = lateTeams.join(", ");
  const text = `in ${teams}, the phrase can remove only the devices that you add from now on`;
  return [coded("phrase-added-late", { teams }, text)];
}

/**
 * Gives a connected keeper a moment to confirm the data, because `settle` sends keepers only the roots, not their
 * children. The caller would otherwise report an account as unsaved just before it is saved.
 */
async function awaitConfirmation(tasks: AccountTasks): Promise<void> {
  const { own } = tasks.parts;
  // A gap `isClosing` if a connected keeper only needs more time.
  const isNoUploadPending = async (): Promise<boolean> =>
    !(await recoveryGaps(tasks.parts)).some(({ isClosing }) => isClosing === true);
  if (await isNoUploadPending()) return;
  // A keeper sends its confirmations without the usual delay when it is asked.
  await Promise.all([own.rootOrThrow(), ...own.teams()].map((root) => own.ports.custody.refresh(root)));
  await tasks.until(isNoUploadPending, { timeoutMs: KEEPER_WAIT_MS, signal: undefined });
}
