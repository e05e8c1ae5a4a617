/**
 * Saves an account at its user's request: adds all root stores of this node to it, so that one phrase brings them back
 * (accounts.md). A phrase *covers* a store if it has a recovery key there.
 *
 * This serves a node with stores from before it had an account, which it then finds or creates. It also repairs an
 * account: it finishes a move that a crash has interrupted, and lists again the teams that only a removed device has
 * added.
 */
import type { Store } from "@lattice/kernel";
import { coded, equalBytes, type Reason } from "@lattice/model";
import { KEEPER_WAIT_MS } from "../../../limits.ts";
import { teamName } from "../../../stores/store-name.ts";
import { addressOf, type KeeperChoice } from "../../secrecy/keepers/ask-keeper.ts";
import { mayBeNewer, SYNC_AND_RETRY } from "../people/actor.ts";
import { keysOfPhrase } from "../people/phrase/phrase.ts";
import { isCovered } from "../people/phrases.ts";
import { isPhraseKeyOf } from "./account-genesis.ts";
import { isAddedByRemovedDevice } from "./account-notes.ts";
import type { AccountTasks } from "./background/account-tasks.ts";
import { ensureAccount, prepareForNewTeam, rootsWithPhrase } from "./ensure-account.ts";
import { newerRecoveryKeys } from "./move/former-phrases.ts";
import type { Mover } from "./move/move-request.ts";
import { pendingMove } from "./move/pending-move.ts";
import type { OwnAccount } from "./own-account.ts";
import { needsPhrase, wrongPhrase } from "./phrase-errors.ts";
import { recoveryGaps } from "./recovery-gaps.ts";
import { recover } from "./recovery.ts";
import { listTeam } from "./teams/team-listing.ts";

export interface SaveRequest {
  /** The phrase that the person has for their stores, which then becomes that of the account. */
  readonly phrase?: string | undefined;
  /**
   * Goes ahead without the phrase that the stores have, as when it is lost. They then get the account's as a second
   * one.
   */
  readonly force?: boolean;
  /** Also gives the account to this keeper, with a token of its own. */
  readonly keeper?: KeeperChoice | undefined;
}

/** Returns warnings. */
export async function saveAccount(tasks: AccountTasks, move: Mover, request: SaveRequest): Promise<Reason[]> {
  const { own, keepers } = tasks.parts;
  const { phrase, force = false, keeper } = request;
  const moveWarnings: Reason[] = own.isMoving
    ? await finishMove(own, move, phrase ?? own.phrase.unsaved)
    : [];
  if (phrase !== undefined) moveWarnings.push(...(await adoptPhrase(tasks, move, phrase)));

  if (own.root === undefined && phrase !== undefined) {
    if (!force) assertPhraseOfStores(own, phrase);
    await findAccount(tasks, phrase);
  }
  if (force) await ensureDespiteOtherPhrase(own, phrase);
  else await ensureAccount(tasks, phrase);
  // The stores are listed like new teams. So this syncs the account, and makes sure that the node has its phrase key,
  // which `listAllRoots` needs. No phrase is passed, because the lines above have checked it.
  await prepareForNewTeam(tasks, undefined);

  const listingWarnings = await listAllRoots(own);
  if (keeper !== undefined) await keepers.add(keeper);
  await tasks.settle(...own.teams());
  await awaitConfirmation(tasks);
  return [...moveWarnings, ...listingWarnings];
}

/**
 * Gives a connected keeper a moment to confirm the data, because `settle` sends only the roots. The caller would
 * otherwise report an account as unsaved just before it is saved.
 */
async function awaitConfirmation(tasks: AccountTasks): Promise<void> {
  const { own } = tasks.parts;
  const isDecided = async (): Promise<boolean> =>
    !(await recoveryGaps(tasks.parts)).some(({ isClosing }) => isClosing === true);
  if (await isDecided()) return;
  // A keeper sends its receipts without the usual delay when it is asked.
  await Promise.all([own.rootOrThrow(), ...own.teams()].map((root) => own.ports.custody.refresh(root)));
  await tasks.until(isDecided, { timeoutMs: KEEPER_WAIT_MS, signal: undefined });
}

/** Takes the teams of an implicit account into the account of the user's own phrase. Returns warnings. */
export async function adoptPhrase(tasks: AccountTasks, mover: Mover, phrase: string): Promise<Reason[]> {
  const { own } = tasks.parts;
  if (!own.isImplicit || isPhraseKeyOf(own.rootOrThrow(), keysOfPhrase(phrase).publicKey)) return [];
  const { warnings } = await mover.run({ phrase, signal: new AbortController().signal }, async () => {
    await findAccount(tasks, phrase);
    await ensureAccount(tasks, phrase);
  });
  return warnings;
}

async function finishMove(own: OwnAccount, mover: Mover, phrase: string | undefined): Promise<Reason[]> {
  const move = pendingMove(own.ports.inventory)!;
  // An implicit account has followed a link without that phrase, and has kept its own in the open.
  const isByLinkAlone = move.unsavedPhrase !== undefined && move.sealedPhrase === undefined;
  if (phrase !== undefined) own.phrase.assert(phrase);
  else if (!isByLinkAlone) throw needsPhrase("finishing the move needs the phrase of the new account");
  // This device is in the new account, so there is nothing to enter.
  const { warnings } = await mover.run(
    { phrase, linked: own.rootOrThrow().genesisHash, signal: new AbortController().signal },
    async () => undefined,
  );
  return warnings;
}

/**
 * Catches a wrong phrase, which would create an account that is not the person's. The phrase must cover a store, or be
 * the one that the node uses for new stores. If the node and its stores have no phrase at all, any is accepted.
 */
function assertPhraseOfStores(own: OwnAccount, phrase: string): void {
  const { publicKey } = keysOfPhrase(phrase);
  const { phraseKey } = own.ports.people.newcomer;
  const roots = rootsWithPhrase(own);
  if (roots.some((root) => isCovered(root, publicKey))) return;
  const isAccepted = phraseKey === undefined ? roots.length === 0 : equalBytes(phraseKey, publicKey);
  if (!isAccepted)
    throw wrongPhrase(mayBeNewer("this phrase covers none of this node's stores", SYNC_AND_RETRY));
}

/**
 * Another device of the person may have created the account already, so the keepers of this node's stores are asked for
 * it. If none has it, this device creates it too. Both copies have the same genesis, and merge later.
 */
async function findAccount(tasks: AccountTasks, phrase: string): Promise<void> {
  const { own } = tasks.parts;
  // The node may use another phrase for new stores so far, and creating the account would then refuse this one.
  await own.ports.people.usePhrase(keysOfPhrase(phrase).publicKey);
  const addresses = own
    .otherRoots()
    .flatMap((root) => own.encryption.keepers.listOf(root).present.map(addressOf));
  for (const keeper of new Set(addresses)) {
    // A failure is normal: most keepers do not have the account, and it may not exist yet.
    if (!own.root) await recover(tasks, { phrase, keeper }).catch(() => undefined);
  }
}

/**
 * Like `ensureAccount`, but without its refusal if the stores have a phrase already. A new account must have the phrase
 * that the node uses for new stores, so the node first gives that one up. An unsaved phrase stays: an earlier attempt
 * has drawn it for this account.
 */
async function ensureDespiteOtherPhrase(own: OwnAccount, phrase: string | undefined): Promise<void> {
  if (own.root === undefined && own.phrase.unsaved === undefined) await own.ports.people.usePhrase(undefined);
  await own.inTurn(() => own.ensure(phrase));
}

/**
 * Adds the account's phrase to each root that lacks it, and lists the root. Returns a warning if any has got the phrase
 * only now.
 */
async function listAllRoots(own: OwnAccount): Promise<Reason[]> {
  const { people } = own.ports;
  const phraseKey = people.newcomer.phraseKey!;
  const isInAccount = (root: Store): boolean =>
    own.hasTeam(root) && !isAddedByRemovedDevice(own.listed(root)!) && isCovered(root, phraseKey);

  const lateTeams: string[] = [];
  for (const root of own.otherRoots().filter((each) => !isInAccount(each))) {
    // A phrase that another device has replaced may have leaked, so it must not come back.
    if (!isCovered(root, phraseKey) && newerRecoveryKeys(own.notes, root).length === 0) {
      // A key outranks only younger ones, so a phrase that is added now cannot remove the present devices. If the store
      // takes no phrase, it is listed anyway, and a finding says that it is not covered.
      const isAdded = await people.cover(root);
      if (isAdded) lateTeams.push(teamName(root));
    }
    await listTeam(own, root, own.devices);
  }

  if (lateTeams.length === 0) return [];
  const teams = lateTeams.join(", ");
  const text = `in ${teams}, the phrase can remove only the devices that you add from now on`;
  return [coded("phrase-added-late", { teams }, text)];
}
