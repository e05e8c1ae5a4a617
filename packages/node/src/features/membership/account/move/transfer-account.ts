/**
 * The last step when a device moves to another account of its user, as after a lost phrase (accounts.md). The device
 * has entered the new account, and still has the former one.
 *
 * An account keeps its phrases and its list of teams in records called *notes*. This step copies them into the new
 * account, with the private tables of apps, and then deletes this device's copy of the former account. Each part can be
 * repeated, so a second attempt finishes what a crash has interrupted.
 */
import type { Store } from "@lattice/kernel";
import { equalBytes, type Reason } from "@lattice/model";
import { shortForm } from "@lattice/model/internal/short-form";
import { keysOfPhrase } from "../../people/phrase/phrase.ts";
import type { OwnAccount } from "../own-account.ts";
import { removeCopy } from "../own/discard-account.ts";
import { type Notes, isAddedByRemovedDevice } from "../own/notes.ts";
import { hasWords, sealFormerPhrase, withFormerPhrases } from "./former-phrases.ts";
import { linkFormerAccount } from "./link-former-account.ts";
import { moveWarnings } from "./move-warnings.ts";
import type { MoveOrRenewal } from "./move-request.ts";
import { copyPrivateTables, hasOnlyTables } from "./private-tables.ts";
import { transferTeam } from "./transfer-team.ts";

/** Returns warnings. */
export async function transferAccount(
  own: OwnAccount,
  former: Store,
  request: MoveOrRenewal,
): Promise<Reason[]> {
  const { oldPhrase, signal } = request;
  const formerNotes = own.notesOf(former);
  // The teams sync first, so that they show whether the new phrase is in them already. The move goes on if that fails.
  await Promise.all(own.otherRoots().map((root) => own.ports.custody.catchUp(root, signal)));
  // The phrases go before the teams, because `transferTeam` finds the old phrase in the new account's notes.
  await transferPhrases(own, formerNotes, oldPhrase);
  // The new account remembers where the former one is kept, so that deleting it can delete that one too.
  await linkFormerAccount(own, former, signal);

  const warnings: Reason[] = [];
  for (const listed of formerNotes.teams.values()) {
    // The user has left this team, or it was destroyed.
    if (listed.isGone) continue;
    // A team that only a removed device has added may be a thief's.
    if (isAddedByRemovedDevice(listed)) continue;
    const root = own.storeOf(listed.genesisHash);
    // A team of which this device has no copy, or is not a member, stays in the former account.
    if (root === undefined || !own.isActive(root)) continue;
    warnings.push(...(await transferTeam(own, root, request)));
  }

  warnings.push(...(await copyPrivateTables(own, former, signal)));
  // These warnings read the former account, so they come before its deletion.
  warnings.push(...moveWarnings(own, former));

  // Only tables are copied. Any other data would be lost with the former account, which then stays.
  if (hasOnlyTables(own, former)) await removeCopy(own, former);
  else
    warnings.push(
      `the old account has data that cannot be merged, so it stays on this device as the store ${shortForm(former.id)}`,
    );
  return warnings;
}

/**
 * Notes the phrase of the former account in the new one, and those of all accounts before it. A key can remove only
 * younger keys of its person. The new phrase enters the teams after this device, so only an older phrase can remove the
 * device after a theft.
 */
async function transferPhrases(own: OwnAccount, formerNotes: Notes, oldPhrase?: string): Promise<void> {
  const knownPhrases = oldPhrase === undefined ? [] : withFormerPhrases(formerNotes, oldPhrase);
  for (const words of knownPhrases) await noteFormerPhrase(own, keysOfPhrase(words).publicKey, words);

  // A phrase whose words are lost is noted by its key alone, so that no device takes it for a thief's. Phrases that are
  // noted already are skipped.
  const phraseKeys = [formerNotes.phraseKey, ...formerNotes.formerPhrases.map((each) => each.phraseKey)];
  for (const phraseKey of phraseKeys) if (phraseKey) await noteFormerPhrase(own, phraseKey);
}

/**
 * Writes the note about a former phrase, unless the account has one that says as much. Without the words, the note only
 * says that this phrase was the person's. The words are encrypted for the phrase that the node uses, which must be the
 * new account's by now.
 */
async function noteFormerPhrase(own: OwnAccount, phraseKey: Uint8Array, words?: string): Promise<void> {
  const { random, people } = own.ports;
  const earlier = own.notes.formerPhrases.filter((each) => equalBytes(each.phraseKey, phraseKey));
  const isNoted = words === undefined ? earlier.length > 0 : earlier.some(hasWords);
  if (isNoted) return;

  const sealed = words === undefined ? new Uint8Array(0) : sealFormerPhrase(words, people.phraseKey!, random);
  await own.write({ oneofKind: "formerPhrase", formerPhrase: { phraseKey, sealed } });
}
