/**
 * Gives a person a new recovery phrase, and ends the old one as far as the rules allow (accounts.md).
 *
 * The phrase determines the account, so the device first moves to a new one. Then the old phrase's recovery keys end.
 * This device revokes those that it outranks. Any other must step down, which needs the old words. A call with the words
 * of a former phrase only ends them, so repeating a call finishes it.
 */
import type { Store } from "@lattice/kernel";
import { advice, codeIn, equalBytes, reason, reasonOf, type Reason } from "@lattice/model";
import { teamName } from "../../../../stores/store-name.ts";
import { actorOf } from "../../people/actor.ts";
import { PhraseReplacement, retireKeys } from "../../people/phrase-replacement.ts";
import { keysOfPhrase } from "../../people/phrase/phrase.ts";
import { isCovered, recoveryKeysFor } from "../../people/phrases.ts";
import { isPhraseKeyOf } from "../account-genesis.ts";
import type { AccountTasks } from "../background/account-tasks.ts";
import { ensureAccount } from "../ensure-account.ts";
import { enterFormerAccount } from "../leaving/former-accounts.ts";
import type { OwnAccount } from "../own-account.ts";
import { wrongPhrase } from "../phrase-errors.ts";
import { saveAccount } from "../save-account.ts";
import { withFormerPhrases } from "./former-phrases.ts";
import type { Mover, RenewalRequest } from "./move-request.ts";
import { phraseAddedLate } from "./move-warnings.ts";

interface OldPhrase {
  readonly phraseKey: Uint8Array;
  /** Undefined if the phrase is lost. */
  readonly words: string | undefined;
}

const REPEAT = advice("give-old-phrase", "repeat this with the old phrase");

/** Returns warnings. The new phrase stays on this device until it is confirmed. */
export async function renewPhrase(
  tasks: AccountTasks,
  move: Mover,
  request: RenewalRequest,
): Promise<Reason[]> {
  const { own } = tasks.parts;
  const { oldPhrase } = request;
  const hasOnlyStores = own.entry === undefined && own.otherRoots().length > 0;
  if (hasOnlyStores && oldPhrase === undefined) return await startAccount(tasks, move);
  // Another device may have made an account with the old phrase, which must end there too.
  if (hasOnlyStores) await saveAccount(tasks, move, { phrase: oldPhrase });

  const account = own.activeRootOrThrow();
  const oldKey = oldPhrase === undefined ? own.notes.phraseKey : keysOfPhrase(oldPhrase).publicKey;
  const isPresent = oldPhrase !== undefined && isPhraseKeyOf(account, oldKey!);
  // An unfinished move may not have noted the former phrase yet.
  const isFormer = oldPhrase !== undefined && !isPresent && !own.isMoving;
  if (isFormer && !isFormerPhrase(own, oldKey!))
    throw wrongPhrase("this is neither your present recovery phrase nor an earlier one: correct it");

  const ofMove = isFormer ? [] : await moveOn(tasks, move, { ...request, isPresent });
  if (oldKey === undefined || !isFormerPhrase(own, oldKey)) return ofMove;

  const ofTeams = await endInTeams(own, oldPhrasesOf(own, { phraseKey: oldKey, words: oldPhrase }));
  const ofAccount = oldPhrase === undefined ? [] : await endInFormerAccount(own, oldPhrase, request.signal);
  // The process may end next, and other nodes refuse the old phrase only once they have heard of this.
  await Promise.all(own.otherRoots().map((root) => own.ports.custody.catchUp(root, request.signal)));
  await tasks.settle(...own.otherRoots());
  // The move has judged the ranks of the phrases before the old one ended.
  const stillTrue = ofMove.filter((warning) => codeIn(warning)?.code !== "phrase-added-late");
  return [...stillTrue, ...phraseAddedLate(own), ...ofTeams, ...ofAccount];
}

/** A node without an account has nothing to move. Its first account simply gets the new phrase. */
async function startAccount(tasks: AccountTasks, move: Mover): Promise<Reason[]> {
  const { own } = tasks.parts;
  const ofSaving = await saveAccount(tasks, move, { force: true });
  const leftToDo = await new PhraseReplacement(own.ports).run({ phrase: own.phrase.unsaved! });
  await tasks.settle(...own.teams());
  return [...ofSaving, ...leftToDo];
}

/** `isPresent` says that the user has given the words of the present account. */
async function moveOn(
  tasks: AccountTasks,
  move: Mover,
  { isPresent, ...request }: RenewalRequest & { readonly isPresent: boolean },
): Promise<Reason[]> {
  const { own } = tasks.parts;
  // A move would keep an unused account, and so its phrase.
  if (isPresent && own.isUnused) await own.inTurn(() => own.discard());
  // A phrase that is still on this device is not lost, and may be that of an earlier attempt.
  const phrase = (isPresent ? undefined : own.phrase.unsaved) ?? (await own.ports.people.newPhrase());
  // With `isRenewal`, the move stores `phrase` as the unsaved one, from which the new account is then created.
  const { warnings } = await move.run({ ...request, phrase, isRenewal: true }, () => ensureAccount(tasks));
  return warnings;
}

function isFormerPhrase(own: OwnAccount, key: Uint8Array): boolean {
  const isNoted = own.notes.formerPhrases.some(({ phraseKey }) => equalBytes(phraseKey, key));
  return isNoted && !isPhraseKeyOf(own.rootOrThrow(), key);
}

/** The old words also open those of earlier accounts, so these end too. The move has sealed them for the new phrase. */
function oldPhrasesOf(own: OwnAccount, old: OldPhrase): OldPhrase[] {
  const { unsaved } = own.phrase;
  if (old.words === undefined || unsaved === undefined) return [old];
  const earlier = withFormerPhrases(own.notes, unsaved).filter(
    (each) => each !== unsaved && each !== old.words,
  );
  return [old, ...earlier.map((words) => ({ words, phraseKey: keysOfPhrase(words).publicKey }))];
}

/** Covers all roots of this node, also those that the account does not list. A failure in one does not stop the others. */
async function endInTeams(own: OwnAccount, phrases: readonly OldPhrase[]): Promise<Reason[]> {
  const warnings: Reason[] = [];
  for (const root of own.otherRoots())
    for (const old of phrases.filter(({ phraseKey }) => isCovered(root, phraseKey))) {
      const name = teamName(root);
      const lines = await endIn(own, root, old).catch((error: unknown) => [
        reason`the old phrase still works: ${reasonOf(error)}`,
      ]);
      // For a listed team, `phraseAddedLate` says that a lost phrase still works.
      const isSaid = old.words === undefined && own.hasTeam(root);
      if (!isSaid) warnings.push(...lines.map((line) => reason`${name}: ${line}`));
    }
  return warnings;
}

/** Returns what is left to do. */
async function endIn(own: OwnAccount, root: Store, { phraseKey, words }: OldPhrase): Promise<Reason[]> {
  const { people, clock, random } = own.ports;
  root.gate.assert("device-write");
  // The person must not be left without any phrase.
  const hasNewPhrase = isCovered(root, people.newcomer.phraseKey!) || (await people.cover(root));
  if (!hasNewPhrase) return ["the old phrase still works, because the store takes no new one yet"];
  const keys = recoveryKeysFor(root, phraseKey).filter((key) => root.roster.can(key, "read"));
  return await retireKeys(root, keys, { actor: actorOf(root, words, clock), random });
}

/** The former account stays on its keepers and on the devices that have not moved, with the private tables. */
async function endInFormerAccount(own: OwnAccount, words: string, signal: AbortSignal): Promise<Reason[]> {
  const { catalog, custody, holdings, membership } = own.ports;
  const phraseKey = keysOfPhrase(words).publicKey;
  const { hash } = own.genesisOf(words);
  const hadCopy = catalog.byGenesis(hash) !== undefined;
  const stillOpens = reason`the old phrase still opens your earlier account, because no keeper or device with it has answered: when one is online, ${REPEAT}`;
  try {
    const outcome = await enterFormerAccount(own, phraseKey, { phrases: [words], signal });
    if (outcome.kind !== "entered") return outcome.kind === "gone" ? [] : [stillOpens];
    const { root } = outcome;
    // The phrase has signed the genesis, and the advice to copy the store does not fit an account.
    if (isCovered(root, phraseKey)) await endIn(own, root, { phraseKey, words });
    const isHeard = await custody.catchUp(root, signal);
    const isAlone = membership.peersOf(root).length === 0;
    return isHeard || isAlone || !holdings.hasUnsentWrites(root) ? [] : [stillOpens];
  } finally {
    // A copy that was fetched only for this would show as a store that the account lacks.
    const copy = own.storeOf(hash);
    if (!hadCopy && copy !== undefined) await own.removeCopy(copy);
  }
}
