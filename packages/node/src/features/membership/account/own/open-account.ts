/**
 * Finds or creates the account of a user who has teams from before they had one, and asks to save them (accounts.md).
 *
 * The phrase determines the account, so another device with the same phrase may have created it already. This device
 * therefore asks the keepers of its teams first. It also checks the phrase, because a wrong one would create an account
 * that is not the person's. A phrase *covers* a store if it can admit devices there.
 *
 * An *implicit* account is one that the node has created unasked. It is replaced by the account of the user's own
 * phrase, in a *move* that takes the teams along. An *unused* account holds nothing, so another may simply replace it.
 */
import { advice, equalBytes, LatticeError, reason, reasonOf, type Reason } from "@lattice/model";
import { addressOf, type KeeperChoice } from "../../../secrecy/keepers/ask-keeper.ts";
import { mayBeNewer, SYNC_AND_RETRY } from "../../people/actor.ts";
import { keysOfPhrase } from "../../people/phrase/phrase.ts";
import { canRecoverWith } from "../../people/add-phrase.ts";
import { isPhraseKeyOf } from "../account-genesis.ts";
import type { AccountTasks } from "../background/account-tasks.ts";
import { ensureAccount, rootsWithPhrase } from "../ensure-account.ts";
import type { Mover } from "../move/move-request.ts";
import type { OwnAccount } from "../own-account.ts";
import { wrongPhrase } from "../phrase-errors.ts";
import { recover } from "../recovery.ts";
import { createUnlessPresent } from "./create-account.ts";
import { discardAccount } from "./discard-account.ts";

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

interface WantedAccount extends Pick<SaveRequest, "mayMissAccount"> {
  readonly phrase: string;
}

/** Gives this node an account: that of the request's phrase, or any if the request has none. Returns warnings. */
export async function openAccount(
  tasks: AccountTasks,
  mover: Mover,
  request: SaveRequest,
): Promise<Reason[]> {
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
 * The phrase must cover a store, or be the one that the node uses for new stores. If the person has no phrase at all,
 * any is accepted.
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

/** Moves from an implicit account to that of the user's phrase. Returns warnings. */
export async function adoptPhrase(
  tasks: AccountTasks,
  mover: Mover,
  wanted: WantedAccount,
): Promise<Reason[]> {
  const { own } = tasks.parts;
  const { phrase } = wanted;
  if (!own.isImplicit || isPhraseKeyOf(own.rootOrThrow(), keysOfPhrase(phrase).publicKey)) return [];
  // `mover` does not switch away from an unused account, and `findOrCreateAccount` would take it for the wanted one.
  await own.inTurn(async () => (own.isUnused ? await discardAccount(own) : undefined));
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

  const unanswered = failures.find(({ code }) => code !== "not-found");
  if (own.root === undefined && unanswered !== undefined && mayMissAccount !== true) {
    const text = reason`a keeper may have your account already, but this device could not get it: ${reasonOf(unanswered)}; or ${advice("force", "force it")}`;
    throw new LatticeError(unanswered.code, text, { cause: unanswered });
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
    const hasAccount = own.root !== undefined || own.whyClosed !== undefined;
    if (!hasAccount) await own.ports.people.usePhrase(phraseKey);
    await createUnlessPresent(own, phrase).finally(() => tasks.noteChange());
  });
}
