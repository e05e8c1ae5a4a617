/**
 * Ends a person's old phrase in their teams and in their former account, once they have a new one (accounts.md).
 *
 * A phrase signs in a store through a *recovery key*, and a key may revoke only the keys that its person has gained
 * after it. Say Ann's laptop has added her old phrase to a team. The laptop can then revoke it. But if Ann has joined
 * with that phrase, its key is older than the laptop. It must give up its own role, for which Ann must type the old
 * words.
 */
import type { Store } from "@lattice/kernel";
import { advice, reason, reasonOf, type Reason } from "@lattice/model";
import { teamName } from "../../../../stores/store-name.ts";
import { actorOf } from "../../people/actor.ts";
import { retireKeys } from "../../people/phrase-replacement.ts";
import { keysOfPhrase } from "../../people/phrase/phrase.ts";
import { canRecoverWith, recoveryKeysFor } from "../../people/add-phrase.ts";
import { enterFormerAccount } from "../leaving/former-accounts.ts";
import type { OwnAccount } from "../own-account.ts";
import { removeCopy } from "../own/discard-account.ts";
import { withFormerPhrases } from "./former-phrases.ts";

export interface OldPhrase {
  /** The phrase's public key. */
  readonly phraseKey: Uint8Array;
  /** Undefined if the phrase is lost. */
  readonly words: string | undefined;
}

const REPEAT = advice("give-old-phrase", "repeat this with the old phrase");

/**
 * Returns the old phrase, and the phrases of the person's still earlier accounts, which should end too. If the user has
 * given the old words, the new account has all of them in its notes. Only the new phrase decrypts those, and this
 * device has it only while it is *unsaved*: until the user types it back.
 */
export function oldPhrasesOf(own: OwnAccount, old: OldPhrase): OldPhrase[] {
  const newWords = own.phrase.unsaved;
  if (old.words === undefined || newWords === undefined) return [old];
  const earlier = withFormerPhrases(own.notes, newWords).filter(
    (each) => each !== newWords && each !== old.words,
  );
  return [old, ...earlier.map((words) => ({ words, phraseKey: keysOfPhrase(words).publicKey }))];
}

/**
 * Ends the phrases in each team in which they still have a role, even one that the account does not list. A failure in
 * one does not stop the others.
 */
export async function endInTeams(own: OwnAccount, phrases: readonly OldPhrase[]): Promise<Reason[]> {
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
export async function endInFormerAccount(
  own: OwnAccount,
  words: string,
  signal: AbortSignal,
): Promise<Reason[]> {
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
    // The phrase works on other copies until they get this change, so the user is warned if it may be only here.
    const hasSynced = await custody.catchUp(root, signal);
    const isAlone = membership.peersOf(root).length === 0;
    return hasSynced || isAlone || !holdings.hasUnsentWrites(root) ? [] : [stillOpens];
  } finally {
    // A copy that was fetched only for this would show as a store that the account lacks.
    const copy = own.storeOf(hash);
    if (!hadCopy && copy !== undefined) await removeCopy(own, copy);
  }
}
