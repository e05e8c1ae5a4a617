/**
 * The last step of a device's move, when it is a member of both the former account and the new one (accounts.md).
 *
 * It gives the new account the former one's recovery phrases, teams and private tables, and then deletes this device's
 * copy of the former account. Each part can be repeated, so a second attempt finishes what a crash has interrupted.
 *
 * A team may know the user as two persons, one from each account. The *source* is this device's person, and the
 * *target* is that of the new account. `teamSteps` decides whether they are merged.
 */
import type { Store } from "@lattice/kernel";
import { equalBytes, type PubKey, type Reason } from "@lattice/model";
import { shortForm } from "@lattice/model/internal/short-form";
import { isOwnPerson } from "../../members/role-steps.ts";
import { findActor } from "../../people/actor.ts";
import { keysOfPhrase } from "../../people/phrase/phrase.ts";
import { recoveryKeysFor } from "../../people/add-phrase.ts";
import { isAddedByRemovedDevice, type Notes } from "../account-notes.ts";
import type { OwnAccount } from "../own-account.ts";
import { listTeam } from "../teams/team-listing.ts";
import { hasWords, sealFormerPhrase, seniorPhrase, withFormerPhrases } from "./former-phrases.ts";
import { linkFormerAccount } from "./link-former-account.ts";
import { circlesNotMoved, lostCircles } from "./lost-circles.ts";
import { mayMerge, mergePersons, twoMembers } from "./merge-persons.ts";
import { moveWarnings } from "./move-warnings.ts";
import type { MoveOrRenewal } from "./move-request.ts";
import { copyPrivateTables, hasOnlyTables } from "./private-tables.ts";
import { teamSteps, type TeamFacts } from "./team-steps.ts";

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
  await linkFormerAccount(own, former, signal);

  const warnings: Reason[] = [];
  for (const listed of formerNotes.teams.values()) {
    // A team that only a removed device has added may be a thief's.
    if (listed.isGone || isAddedByRemovedDevice(listed)) continue;
    const root = own.storeOf(listed.genesisHash);
    // A team of which this device has no copy, or is not a member, stays in the former account.
    if (root === undefined || !own.isActive(root)) continue;
    warnings.push(...(await transferTeam(own, root, request)));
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

/** Gives this device's person in a team the new phrase, and lists the team in the new account. Returns warnings. */
async function transferTeam(own: OwnAccount, root: Store, request: MoveOrRenewal): Promise<Reason[]> {
  const { people, clock } = own.ports;
  const { phrase, force = false } = request;
  const target = phrase !== undefined ? findActor(root, phrase, clock) : undefined;
  // These are the new phrase's keys in this team. Without its words, they are looked up only in this device's person,
  // by the public key in `newcomer.phraseKey`.
  const keys = phrase === undefined ? recoveryKeysFor(root, people.phraseKey!) : target && [target.key];
  const phraseHolder = holderOf(root, keys);
  const isInTwice = target !== undefined && phraseHolder === "target";
  // A merge takes this device out of the source's *circles*, the groups whose data only their people can read. Without
  // `force`, `prepareMove` has refused that already, unless the circle has only arrived since.
  const losses = isInTwice ? await lostCircles(root, target.key) : undefined;
  // `seniorPhrase` picks the source's oldest phrase from the account's notes. If they have none, it returns the new
  // phrase. `source` is then the target's key again, which `mayMerge` refuses.
  const source = isInTwice ? findActor(root, seniorPhrase(own.notes, root, phrase!), clock) : undefined;
  const merge = source && target && { source, target };
  const steps = teamSteps({
    phraseHolder,
    hasWords: phrase !== undefined,
    mayMerge: merge !== undefined && mayMerge(root, merge),
    losesCircles: losses !== undefined,
    force,
  });

  const warnings: Reason[] = [];
  for (const step of steps) {
    // `addPhraseTo` adds the new phrase to this device's person. A team that refuses is listed anyway, and the status
    // warns.
    if (step === "add-phrase") await people.addPhraseTo(root);
    if (step === "merge") warnings.push(...(await mergePersons(root, merge!, own.ports)));
    if (step === "warn-of-circles") warnings.push(circlesNotMoved(root, losses!));
    if (step === "warn-of-two-persons") warnings.push(twoMembers(root, root.author));
    // This node admits the new account's other devices to the team in the background.
    if (step === "list") await listTeam(own, root, own.devices);
  }
  return warnings;
}

function holderOf(root: Store, keys: readonly PubKey[] = []): TeamFacts["phraseHolder"] {
  if (keys.length === 0) return "nobody";
  return keys.some((key) => isOwnPerson(root, key)) ? "source" : "target";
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
