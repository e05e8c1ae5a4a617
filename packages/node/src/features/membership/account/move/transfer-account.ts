/**
 * The last step of a device's move, when it is a member of both the former account and the new one (accounts.md).
 *
 * It gives the new account the former one's phrases, teams and private tables, and then deletes this device's copy of
 * the former account. Each part can be repeated, so a second attempt finishes what a crash has interrupted.
 */
import type { Store } from "@lattice/kernel";
import { equalBytes, type Reason } from "@lattice/model";
import { shortForm } from "@lattice/model/internal/short-form";
import { isOwnPerson } from "../../members/role-steps.ts";
import type { Actor } from "../../people/actor.ts";
import { keysOfPhrase } from "../../people/phrase/phrase.ts";
import { recoveryKeysFor } from "../../people/phrases.ts";
import { isAddedByRemovedDevice, type Notes } from "../account-notes.ts";
import type { OwnAccount } from "../own-account.ts";
import { listTeam } from "../teams/team-listing.ts";
import { hasWords, sealFormerPhrase, seniorPhrase, withFormerPhrases } from "./former-phrases.ts";
import { linkFormerAccount } from "./link-former-account.ts";
import { circlesNotMoved, lostCircles } from "./lost-circles.ts";
import { actorsOf, mayMerge, mergePersons, twoMembers } from "./merge-persons.ts";
import { moveWarnings } from "./move-warnings.ts";
import type { MoveOrRenewal, MoveRequest } from "./move-request.ts";
import { copyPrivateTables, hasOnlyTables } from "./private-tables.ts";

interface TeamRequest extends Pick<MoveRequest, "force"> {
  readonly newPhrase: string;
}

/** Returns warnings. */
export async function transferAccount(
  own: OwnAccount,
  former: Store,
  { phrase, oldPhrase, force, signal }: MoveOrRenewal,
): Promise<Reason[]> {
  const formerNotes = own.notesOf(former);
  // The teams sync first, so that they show whether the new phrase is in them already. The move goes on if that fails.
  await Promise.all(own.otherRoots().map((root) => own.ports.custody.catchUp(root, signal)));
  // The phrases go before the teams, because `joinPerson` finds the old phrase in the new account's notes.
  await transferPhrases(own, formerNotes, oldPhrase);
  await linkFormerAccount(own, former, signal);

  const warnings: Reason[] = [];
  for (const listed of formerNotes.teams.values()) {
    // A team that only a removed device has added may be a thief's.
    if (listed.isGone || isAddedByRemovedDevice(listed)) continue;
    const root = own.storeOf(listed.genesisHash);
    // A team of which this device has no copy, or is not a member, stays in the former account.
    if (root === undefined || !own.isActive(root)) continue;
    if (phrase === undefined) warnings.push(...(await listWithoutPhrase(own, root)));
    else warnings.push(...(await transferTeam(own, root, { newPhrase: phrase, force })));
  }

  warnings.push(...(await copyPrivateTables(own, former, signal)));
  // These warnings read the former account, so they come before its deletion.
  warnings.push(...moveWarnings(own, former));

  if (hasOnlyTables(own, former)) await own.removeCopy(former);
  else
    warnings.push(
      `the old account has data that cannot be merged, so it stays on this device as the store ${shortForm(former.id)}`,
    );
  return warnings;
}

/**
 * Notes the phrase of the former account in the new one, and those of all accounts before it. The new phrase ranks
 * below this device in its teams, so only an older one can remove the device after a theft.
 */
async function transferPhrases(own: OwnAccount, formerNotes: Notes, oldPhrase?: string): Promise<void> {
  const knownPhrases = oldPhrase === undefined ? [] : withFormerPhrases(formerNotes, oldPhrase);
  for (const words of knownPhrases) await noteFormerPhrase(own, keysOfPhrase(words).publicKey, words);

  // A phrase whose words are lost is noted by its key alone, so that no device takes it for a thief's. Those that are
  // noted already are skipped.
  const phraseKeys = [formerNotes.phraseKey, ...formerNotes.formerPhrases.map((each) => each.phraseKey)];
  for (const phraseKey of phraseKeys) if (phraseKey) await noteFormerPhrase(own, phraseKey);
}

/** Gives this device's person in a team the new phrase, and lists the team in the new account. Returns warnings. */
async function transferTeam(own: OwnAccount, root: Store, request: TeamRequest): Promise<Reason[]> {
  let warnings: Reason[] = [];
  // `target` is the new phrase's recovery key in this team. If there is none, `cover` adds one to this device's person.
  // If the team does not allow that, it is listed anyway, and a finding says that the phrase does not cover it.
  const [target] = actorsOf(root, request.newPhrase, own.ports);
  if (target === undefined) await own.ports.people.cover(root);
  else if (!isOwnPerson(root, target.key)) warnings = await joinPerson(own, root, { ...request, target });
  // This node admits the new account's other devices to the team in the background.
  await listTeam(own, root, own.devices);
  return warnings;
}

/** Like `transferTeam`, without the words of the new phrase. Only those can make two persons one. */
async function listWithoutPhrase(own: OwnAccount, root: Store): Promise<Reason[]> {
  const { people } = own.ports;
  const keys = recoveryKeysFor(root, people.newcomer.phraseKey!);
  const isInTwice = keys.length > 0 && !keys.some((key) => isOwnPerson(root, key));
  if (isInTwice) await people.cover(root);
  await listTeam(own, root, own.devices);
  return isInTwice ? [twoMembers(root, root.author)] : [];
}

/**
 * The user is in the team twice, once from each account. This makes the two persons one if it can. Returns warnings.
 */
async function joinPerson(
  own: OwnAccount,
  root: Store,
  { target, newPhrase, force }: TeamRequest & { readonly target: Actor },
): Promise<Reason[]> {
  const { ports } = own;
  // `prepareMove` has refused such a loss already, unless the circle has only arrived since.
  const losses = await lostCircles(root, target.key);
  // `source` should be a recovery key of this device's person, opened by an old phrase. Without the words of one, it is
  // the target's key again, which `mayMerge` refuses.
  const source = actorsOf(root, seniorPhrase(own.notes, root, newPhrase), ports)[0]!;
  if ((losses === undefined || force === true) && mayMerge(root, { source, target })) {
    const warnings = await mergePersons(root, { source, target }, ports);
    return losses === undefined ? warnings : [...warnings, circlesNotMoved(root, losses)];
  }

  // The two persons stay two, so this device's person gets the new phrase as well.
  const warning = twoMembers(root, root.author);
  await ports.people.cover(root);
  return [warning];
}

/**
 * Writes the note about a former phrase, unless the account has one that says as much. Without the words, the note only
 * says that this phrase was the person's, so that no device takes it for a thief's. The node must already use the new
 * account's phrase, for which the words are encrypted.
 */
async function noteFormerPhrase(own: OwnAccount, phraseKey: Uint8Array, words?: string): Promise<void> {
  const { random, people } = own.ports;
  const earlier = own.notes.formerPhrases.filter((each) => equalBytes(each.phraseKey, phraseKey));
  const isNoted = words === undefined ? earlier.length > 0 : earlier.some(hasWords);
  if (isNoted) return;

  const sealed =
    words === undefined ? new Uint8Array(0) : sealFormerPhrase(words, people.newcomer.phraseKey!, random);
  await own.write({ oneofKind: "formerPhrase", formerPhrase: { phraseKey, sealed } });
}
