/**
 * Saves an account at its user's request: adds all root stores of this node to it, so that one phrase brings them back
 * (accounts.md). An *account* is an encrypted store that lists one person's teams and devices. A phrase *covers* a
 * store if it has a recovery key there. A *keeper* is a server that stores encrypted copies.
 *
 * This serves a node with stores from before it had an account. The node then finds or creates one. It also repairs an
 * account. It finishes a *move* of this device from another account, if a crash has interrupted that. And it lists
 * again the teams that only a removed device has added.
 *
 * An *implicit* account is one that the node has created unasked. Its user has never been asked to keep its phrase.
 */
import type { Store } from "@lattice/kernel";
import { advice, coded, equalBytes, LatticeError, reason, reasonOf, type Reason } from "@lattice/model";
import { KEEPER_WAIT_MS } from "../../../limits.ts";
import { teamName } from "../../../stores/store-name.ts";
import { addressOf, type KeeperChoice } from "../../secrecy/keepers/ask-keeper.ts";
import { mayBeNewer, SYNC_AND_RETRY } from "../people/actor.ts";
import { keysOfPhrase } from "../people/phrase/phrase.ts";
import { canRecoverWith } from "../people/add-phrase.ts";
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
   * Goes ahead without the phrase that the stores have, as when it is lost. The stores then get the account's phrase as
   * a second one.
   */
  readonly force?: boolean;
  /** Creates the account even if a keeper that may have it does not answer. Default: `force`. */
  readonly mayMissAccount?: boolean | undefined;
  /** Also gives the account to this keeper, with a token of its own. */
  readonly keeper?: KeeperChoice | undefined;
}

/** The account that belongs to a phrase of the user's own. */
interface WantedAccount extends Pick<SaveRequest, "mayMissAccount"> {
  readonly phrase: string;
}

/** Returns warnings. */
export async function saveAccount(tasks: AccountTasks, move: Mover, request: SaveRequest): Promise<Reason[]> {
  const { own, keepers } = tasks.parts;
  const ofMove = own.isMoving ? await finishMove(own, move, request.phrase ?? own.phrase.unsaved) : [];
  const ofOpening = await openAccount(tasks, move, request);
  const ofListing = await listAllRoots(tasks);
  if (request.keeper !== undefined) await keepers.add(request.keeper);
  await tasks.settle(...own.teams());
  await awaitConfirmation(tasks);
  return [...ofMove, ...ofOpening, ...ofListing];
}

async function finishMove(own: OwnAccount, mover: Mover, phrase: string | undefined): Promise<Reason[]> {
  const move = pendingMove(own.ports.inventory)!;
  // A device that leaves an implicit account through a link is given no phrase. The record of its move has the old
  // phrase unencrypted, so finishing that move needs no phrase either.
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

/** Gives this node an account: that of the request's phrase, or any if the request has none. Returns warnings. */
async function openAccount(tasks: AccountTasks, mover: Mover, request: SaveRequest): Promise<Reason[]> {
  const { own } = tasks.parts;
  const { phrase, force = false, mayMissAccount = force } = request;
  if (phrase === undefined) {
    await (force ? createAccount(tasks, undefined) : ensureAccount(tasks));
    return [];
  }
  // The phrase is checked here only if a new account may result. An account that is in use checks it by itself.
  if (!force && (own.root === undefined || own.isUnused)) assertPhraseOfStores(own, phrase);
  if (own.isImplicit) return await adoptPhrase(tasks, mover, { phrase, mayMissAccount });
  await findOrCreateAccount(tasks, { phrase, mayMissAccount });
  return [];
}

/**
 * Catches a wrong phrase, which would create an account that is not the person's. The phrase must cover a store, or be
 * the one that the node uses for new stores. If the person has no phrase at all, any is accepted.
 */
function assertPhraseOfStores(own: OwnAccount, phrase: string): void {
  const { publicKey } = keysOfPhrase(phrase);
  const { phraseKey } = own.ports.people;
  const roots = rootsWithPhrase(own);
  const isKnown =
    roots.some((root) => canRecoverWith(root, publicKey)) ||
    (phraseKey !== undefined && equalBytes(phraseKey, publicKey));
  // The person has not chosen the phrase of an implicit account, so that phrase does not count as theirs.
  const hasPhrase = roots.length > 0 || (phraseKey !== undefined && !own.isImplicit);
  if (hasPhrase && !isKnown)
    throw wrongPhrase(mayBeNewer("this phrase covers none of this node's stores", SYNC_AND_RETRY));
}

/** Replaces an implicit account with that of the user's own phrase, and takes its teams along. Returns warnings. */
export async function adoptPhrase(
  tasks: AccountTasks,
  mover: Mover,
  wanted: WantedAccount,
): Promise<Reason[]> {
  const { own } = tasks.parts;
  const { phrase } = wanted;
  if (!own.isImplicit || isPhraseKeyOf(own.rootOrThrow(), keysOfPhrase(phrase).publicKey)) return [];
  // A move does not leave an unused account, which has nothing to take along.
  await own.inTurn(async () => (own.isUnused ? await own.discard() : undefined));
  const { signal } = new AbortController();
  const { warnings } = await mover.run({ phrase, signal }, () => findOrCreateAccount(tasks, wanted));
  return warnings;
}

/**
 * Another device of the person may have created the account already, so the keepers of this node's stores are asked for
 * it. This device creates it only if each keeper has answered that it lacks the account.
 *
 * A second copy would be the same store, and would merge with the first later. But this device would not enter the
 * teams of the other devices, nor admit those devices to its own teams.
 */
async function findOrCreateAccount(
  tasks: AccountTasks,
  { phrase, mayMissAccount }: WantedAccount,
): Promise<void> {
  const { own } = tasks.parts;
  const keepers = own.otherRoots().flatMap((root) => own.encryption.keepers.listOf(root).present);
  const failures: LatticeError[] = [];
  for (const keeper of new Set(keepers.map(addressOf))) {
    if (own.root !== undefined) break;
    await recover(tasks, { phrase, keeper }).catch((error) => failures.push(LatticeError.from(error)));
  }

  const doubt = failures.find(({ code }) => code !== "not-found");
  if (own.root === undefined && doubt !== undefined && mayMissAccount !== true) {
    const text = reason`a keeper may have your account already, but this device could not get it: ${reasonOf(doubt)}; or ${advice("force", "force it")}`;
    throw new LatticeError(doubt.code, text, { cause: doubt });
  }
  await createAccount(tasks, phrase);
}

/**
 * Like `ensureAccount`, but also if the person has another phrase. The node then stops using that other phrase for new
 * stores, because they must get the account's phrase. An unsaved phrase is one that an earlier attempt has generated
 * for this account.
 */
async function createAccount(tasks: AccountTasks, phrase: string | undefined): Promise<void> {
  const { own } = tasks.parts;
  await own.inTurn(async () => {
    const words = phrase ?? own.phrase.unsaved;
    const phraseKey = words === undefined ? undefined : keysOfPhrase(words).publicKey;
    if (own.root === undefined && own.whyClosed === undefined) await own.ports.people.usePhrase(phraseKey);
    await own.ensure(phrase).finally(() => tasks.noteChange());
  });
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
    if (!canRecoverWith(root, phraseKey) && newerRecoveryKeys(own.notes, root).length === 0) {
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
 * Gives a connected keeper a moment to confirm the data, because `settle` sends only the root stores, not their
 * children. The caller would otherwise report an account as unsaved just before it is saved.
 */
async function awaitConfirmation(tasks: AccountTasks): Promise<void> {
  const { own } = tasks.parts;
  // A gap `isClosing` if a connected keeper only needs more time.
  const isDecided = async (): Promise<boolean> =>
    !(await recoveryGaps(tasks.parts)).some(({ isClosing }) => isClosing === true);
  if (await isDecided()) return;
  // A keeper sends its confirmations without the usual delay when it is asked.
  await Promise.all([own.rootOrThrow(), ...own.teams()].map((root) => own.ports.custody.refresh(root)));
  await tasks.until(isDecided, { timeoutMs: KEEPER_WAIT_MS, signal: undefined });
}
