/**
 * Gives a person a new recovery phrase, and ends the old one wherever that is possible (accounts.md).
 *
 * The phrase determines the account, so the device first *moves*: it takes its teams into the new phrase's account. It
 * then ends the old phrase's *recovery key* in each root store, which is the key through which a phrase signs there.
 *
 * A key *outranks* the keys that its person has gained after it, and may revoke only those. Say Ann's laptop has added
 * her old phrase to a team. The laptop can then revoke it. But if Ann has joined with that phrase, its key is older
 * than the laptop. It must give up its own role, for which Ann must type the old words.
 *
 * A call with the words of a former phrase only ends that phrase, so repeating a call finishes it.
 */
import type { Store } from "@lattice/kernel";
import { advice, codeIn, equalBytes, reason, reasonOf, type Reason } from "@lattice/model";
import { teamName } from "../../../../stores/store-name.ts";
import { actorOf } from "../../people/actor.ts";
import { PhraseReplacement, retireKeys } from "../../people/phrase-replacement.ts";
import { keysOfPhrase } from "../../people/phrase/phrase.ts";
import { canRecoverWith, recoveryKeysFor } from "../../people/add-phrase.ts";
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
import { planRenewal, type RenewalFacts } from "./renewal-plan.ts";

interface OldPhrase {
  /** The phrase's public key. */
  readonly phraseKey: Uint8Array;
  /** Undefined if the phrase is lost. */
  readonly words: string | undefined;
}

const REPEAT = advice("give-old-phrase", "repeat this with the old phrase");

/**
 * Returns warnings. The new phrase stays on this device, as `own.phrase.unsaved`, until the user confirms their copy.
 */
export async function renewPhrase(
  tasks: AccountTasks,
  move: Mover,
  request: RenewalRequest,
): Promise<Reason[]> {
  const { own } = tasks.parts;
  const { oldPhrase } = request;
  const hasOnlyStores = own.entry === undefined && own.otherRoots().length > 0;
  if (hasOnlyStores && oldPhrase === undefined) return await startAccount(tasks, move);
  // Another device may have made an account with the old phrase, which must end there too. So this finds or creates
  // that account first. With `force`, it goes on even if a *keeper*, a server that may store the account, does not
  // answer.
  if (hasOnlyStores) await saveAccount(tasks, move, { phrase: oldPhrase, mayMissAccount: request.force });

  own.activeRootOrThrow();
  const oldKey = oldPhrase === undefined ? own.notes.phraseKey : keysOfPhrase(oldPhrase).publicKey;
  const ofMove = await moveOn(tasks, move, request);
  // A phrase is ended only after the account has noted it as a former one, so that the present one never ends.
  if (oldKey === undefined || kindOfPhrase(own, oldKey) !== "former") return ofMove;

  const ofTeams = await endInTeams(own, oldPhrasesOf(own, { phraseKey: oldKey, words: oldPhrase }));
  const ofAccount = oldPhrase === undefined ? [] : await endInFormerAccount(own, oldPhrase, request.signal);
  // The process may end next, and other nodes refuse the old phrase only once they have heard of this.
  await Promise.all(own.otherRoots().map((root) => own.ports.custody.catchUp(root, request.signal)));
  await tasks.settle(...own.otherRoots());
  // `phraseAddedLate` names the teams in which the new phrase is too young to remove this device. The move has given
  // that warning while the old phrase still worked, so it is computed again.
  const stillTrue = ofMove.filter((warning) => codeIn(warning)?.code !== "phrase-added-late");
  return [...stillTrue, ...phraseAddedLate(own), ...ofTeams, ...ofAccount];
}

/** A node without an account has nothing to move. Its first account simply gets the new phrase. */
async function startAccount(tasks: AccountTasks, move: Mover): Promise<Reason[]> {
  const { own } = tasks.parts;
  // `force` creates the account with a new phrase. Without it, the call would ask for the stores' lost phrase.
  const ofSaving = await saveAccount(tasks, move, { force: true });
  // This revokes the person's other phrases wherever this device outranks them.
  const leftToDo = await new PhraseReplacement(own.ports).run({ phrase: own.phrase.unsaved! });
  await tasks.settle(...own.teams());
  return [...ofSaving, ...leftToDo];
}

/** Moves into the account of the next phrase, unless an earlier call has done that. Returns warnings. */
async function moveOn(tasks: AccountTasks, move: Mover, request: RenewalRequest): Promise<Reason[]> {
  const { own } = tasks.parts;
  const { oldPhrase } = request;
  const plan = planRenewal({
    oldPhrase: oldPhrase === undefined ? "nothing" : kindOfPhrase(own, keysOfPhrase(oldPhrase).publicKey),
    isMoving: own.isMoving,
    isUnused: own.isUnused,
    hasUnsavedPhrase: own.phrase.unsaved !== undefined,
  });
  if (plan === "only-end") return [];
  if (plan === "refuse")
    throw wrongPhrase("this is neither your present recovery phrase nor an earlier one: correct it");
  // The account holds nothing, so a move would not leave it, and the old phrase would stay. `discard` deletes it from
  // this device, so that `ensureAccount` creates a new one.
  if (plan === "replace") await own.inTurn(() => own.discard());
  const phrase = plan === "move-to-unsaved-phrase" ? own.phrase.unsaved : await own.ports.people.newPhrase();
  // With `isRenewal`, the move stores `phrase` as the unsaved one, from which the new account is then created.
  const { warnings } = await move.run({ ...request, phrase, isRenewal: true }, () => ensureAccount(tasks));
  return warnings;
}

function kindOfPhrase(own: OwnAccount, key: Uint8Array): RenewalFacts["oldPhrase"] {
  if (isPhraseKeyOf(own.rootOrThrow(), key)) return "present";
  return own.notes.formerPhrases.some(({ phraseKey }) => equalBytes(phraseKey, key)) ? "former" : "unknown";
}

/**
 * Returns the old phrase, and the phrases of the person's still earlier accounts, which should end too. If the user has
 * given the old words, the move has noted all of them in the new account, encrypted for the new phrase.
 */
function oldPhrasesOf(own: OwnAccount, old: OldPhrase): OldPhrase[] {
  const { unsaved } = own.phrase;
  if (old.words === undefined || unsaved === undefined) return [old];
  const earlier = withFormerPhrases(own.notes, unsaved).filter(
    (each) => each !== unsaved && each !== old.words,
  );
  return [old, ...earlier.map((words) => ({ words, phraseKey: keysOfPhrase(words).publicKey }))];
}

/**
 * Ends the phrases in each team in which they still have a role, even one that the account does not list. A failure in
 * one does not stop the others.
 */
async function endInTeams(own: OwnAccount, phrases: readonly OldPhrase[]): Promise<Reason[]> {
  const warnings: Reason[] = [];
  for (const root of own.otherRoots())
    for (const old of phrases.filter(({ phraseKey }) => canRecoverWith(root, phraseKey))) {
      const name = teamName(root);
      const lines = await endIn(own, root, old).catch((error: unknown) => [
        reason`the old phrase still works: ${reasonOf(error)}`,
      ]);
      // If a lost phrase still works in a team of the account, `phraseAddedLate` warns of that already.
      const isWarnedElsewhere = old.words === undefined && own.hasTeam(root);
      if (!isWarnedElsewhere) warnings.push(...lines.map((line) => reason`${name}: ${line}`));
    }
  return warnings;
}

/** Ends one phrase in one root, and returns what is left for the user to do. */
async function endIn(own: OwnAccount, root: Store, { phraseKey, words }: OldPhrase): Promise<Reason[]> {
  const { people, clock, random } = own.ports;
  // This throws if the store takes no change of this person's own keys now.
  root.gate.assert("device-write");
  // The person must not be left without any phrase, so `addPhraseTo` first adds the new one if it is missing.
  const hasNewPhrase = canRecoverWith(root, people.phraseKey!) || (await people.addPhraseTo(root));
  if (!hasNewPhrase) return ["the old phrase still works, because the store takes no new one yet"];
  const keys = recoveryKeysFor(root, phraseKey).filter((key) => root.roster.can(key, "read"));
  return await retireKeys(root, keys, { actor: actorOf(root, words, clock), random });
}

/**
 * Ends the old phrase in the former account too. That account stays on its keepers and on the devices that have not
 * moved, so the phrase would still open its private tables.
 */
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
    // The result is dropped. It would advise copying the store, because the phrase has created it, and that advice does
    // not fit an account.
    if (canRecoverWith(root, phraseKey)) await endIn(own, root, { phraseKey, words });
    const isHeard = await custody.catchUp(root, signal);
    const isAlone = membership.peersOf(root).length === 0;
    return isHeard || isAlone || !holdings.hasUnsentWrites(root) ? [] : [stillOpens];
  } finally {
    // A copy that was fetched only for this would show as a store that the account lacks.
    const copy = own.storeOf(hash);
    if (!hadCopy && copy !== undefined) await own.removeCopy(copy);
  }
}
