/**
 * Gives a person a new recovery phrase, and ends the old one wherever that is possible (accounts.md).
 *
 * The phrase determines the account, so the device first *moves*: it takes its teams into the new phrase's account. It
 * then ends the old phrase in each team, and in the account that it has left.
 *
 * A call with the words of a former phrase only ends that phrase, so repeating a call finishes it.
 */
import { codeIn, equalBytes, type Reason } from "@lattice/model";
import { PhraseReplacement } from "../../people/phrase-replacement.ts";
import { keysOfPhrase } from "../../people/phrase/phrase.ts";
import { isPhraseKeyOf } from "../account-genesis.ts";
import type { AccountTasks } from "../background/account-tasks.ts";
import { ensureAccount } from "../ensure-account.ts";
import type { OwnAccount } from "../own-account.ts";
import { discardAccount } from "../own/discard-account.ts";
import { wrongPhrase } from "../phrase-errors.ts";
import { saveAccount } from "../save-account.ts";
import { oldPhrasesOf, endInTeams, endInFormerAccount } from "./end-old-phrase.ts";
import type { Mover, RenewalRequest } from "./move-request.ts";
import { phraseAddedLate } from "./move-warnings.ts";
import { planRenewal, type RenewalFacts } from "./renewal-plan.ts";

/** Returns warnings. The new phrase stays on this device until the user confirms their copy. */
export async function renewPhrase(
  tasks: AccountTasks,
  move: Mover,
  request: RenewalRequest,
): Promise<Reason[]> {
  const { own } = tasks.parts;
  const { oldPhrase } = request;
  const hasTeamsButNoAccount = own.entry === undefined && own.otherRoots().length > 0;
  if (hasTeamsButNoAccount && oldPhrase === undefined) return await startAccount(tasks, move);
  // Another device may have made an account with the old phrase, which must end there too. So this finds or creates
  // that account first. With `force`, it goes on even if a keeper does not answer.
  if (hasTeamsButNoAccount)
    await saveAccount(tasks, move, { phrase: oldPhrase, mayMissAccount: request.force });

  own.activeRootOrThrow();
  const oldKey = oldPhrase === undefined ? own.notes.phraseKey : keysOfPhrase(oldPhrase).publicKey;
  const moveWarnings = await moveToNewPhrase(tasks, move, request);
  // A phrase is ended only after the account has noted it as a former one, so that the present one never ends.
  if (oldKey === undefined || kindOfPhrase(own, oldKey) !== "former") return moveWarnings;

  const teamWarnings = await endInTeams(own, oldPhrasesOf(own, { phraseKey: oldKey, words: oldPhrase }));
  const accountWarnings =
    oldPhrase === undefined ? [] : await endInFormerAccount(own, oldPhrase, request.signal);
  // The process may end next, and other nodes refuse the old phrase only once they have heard of this.
  await Promise.all(own.otherRoots().map((root) => own.ports.custody.catchUp(root, request.signal)));
  await tasks.settle(...own.otherRoots());
  // `phraseAddedLate` names the teams in which the new phrase is too young to remove this device. The move has given
  // that warning while the old phrase still worked, so it is computed again.
  const stillTrue = moveWarnings.filter((warning) => codeIn(warning)?.code !== "phrase-added-late");
  return [...stillTrue, ...phraseAddedLate(own), ...teamWarnings, ...accountWarnings];
}

/** A node without an account has nothing to move. Its first account simply gets the new phrase. */
async function startAccount(tasks: AccountTasks, move: Mover): Promise<Reason[]> {
  const { own } = tasks.parts;
  // `force` creates the account with a new phrase. Without it, the call would ask for the stores' lost phrase.
  const savingWarnings = await saveAccount(tasks, move, { force: true });
  // This revokes the person's other phrases wherever they are younger than this device.
  const leftToDo = await new PhraseReplacement(own.ports).run({ phrase: own.phrase.unsaved! });
  await tasks.settle(...own.teams());
  return [...savingWarnings, ...leftToDo];
}

/** Moves into the account of the next phrase, unless an earlier call has done that. Returns warnings. */
async function moveToNewPhrase(tasks: AccountTasks, move: Mover, request: RenewalRequest): Promise<Reason[]> {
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
  // An *unused* account holds nothing. A move would not switch away from it, and so would keep the old phrase. It is
  // deleted from this device instead, so that `ensureAccount` creates a new one.
  if (plan === "replace") await own.inTurn(() => discardAccount(own));
  // A phrase that is still on this device may be that of an earlier attempt, which this call then finishes.
  const phrase = plan === "move-to-unsaved-phrase" ? own.phrase.unsaved : await own.ports.people.newPhrase();
  // With `isRenewal`, the move stores `phrase` as the unsaved one, from which the new account is then created.
  const { warnings } = await move.run({ ...request, phrase, isRenewal: true }, () => ensureAccount(tasks));
  return warnings;
}

function kindOfPhrase(own: OwnAccount, key: Uint8Array): RenewalFacts["oldPhrase"] {
  if (isPhraseKeyOf(own.rootOrThrow(), key)) return "present";
  return own.notes.formerPhrases.some(({ phraseKey }) => equalBytes(phraseKey, key)) ? "former" : "unknown";
}
