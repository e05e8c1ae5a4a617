/**
 * Takes one team along when a device moves to another account of its user (accounts.md). Driver of team-steps.ts.
 *
 * Usually the team only has to learn the new account's phrase, and the account has to list the team. But if Ann has
 * joined the team from both her accounts, it knows her as two persons. The *source* is this device's person, and the
 * *target* is that of the new account. The device then changes over to the target if it can, which is a *merge*.
 */
import type { Store } from "@lattice/kernel";
import type { Reason } from "@lattice/model";
import { isOwnPerson } from "../../members/role-steps.ts";
import { findActor, type Actor } from "../../people/actor.ts";
import { recoveryKeysFor } from "../../people/add-phrase.ts";
import type { OwnAccount } from "../own-account.ts";
import { listTeam } from "../teams/team-listing.ts";
import { seniorPhrase } from "./former-phrases.ts";
import { circlesNotMoved, lostCircles } from "./lost-circles.ts";
import { mayMerge, mergePersons, twoMembers, type Merge } from "./merge-persons.ts";
import type { MoveOrRenewal } from "./move-request.ts";
import { teamSteps, type TeamFacts } from "./team-steps.ts";

/** What the team knows of the new account's phrase. */
interface Situation extends Pick<TeamFacts, "phraseHolder"> {
  /** The keys that would sign a merge. Undefined if there is only one person, or a key is missing. */
  readonly merge?: Merge | undefined;
  /** Names the *circles*, groups with data of their own, that the source is in and the target is not. */
  readonly circleLosses?: Reason | undefined;
}

/** Returns warnings. */
export async function transferTeam(own: OwnAccount, root: Store, request: MoveOrRenewal): Promise<Reason[]> {
  const { phrase, force = false } = request;
  const { phraseHolder, merge, circleLosses } = await situationIn(own, root, phrase);
  const steps = teamSteps({
    phraseHolder,
    hasWords: phrase !== undefined,
    mayMerge: merge !== undefined && mayMerge(root, merge),
    losesCircles: circleLosses !== undefined,
    force,
  });

  const warnings: Reason[] = [];
  for (const step of steps) {
    // This device's person lacks the new phrase. A team that refuses the phrase is listed anyway, and the account's
    // status warns of it.
    if (step === "add-phrase") await own.ports.people.addPhraseTo(root);
    if (step === "merge") warnings.push(...(await mergePersons(root, merge!, own.ports)));
    // A merge that loses circles happens only with `force`.
    if (step === "warn-of-circles") warnings.push(circlesNotMoved(root, circleLosses!));
    // The merge is impossible, or would lose circles. This device stays in the source, which then gets the phrase too.
    if (step === "warn-of-two-persons") warnings.push(twoMembers(root, root.author));
    // This node admits the new account's other devices to the team in the background.
    if (step === "list") await listTeam(own, root, own.devices);
  }
  return warnings;
}

async function situationIn(own: OwnAccount, root: Store, newPhrase: string | undefined): Promise<Situation> {
  const { people, clock } = own.ports;
  // Without the words, this node cannot sign for the target, so there is no merge.
  if (newPhrase === undefined) return { phraseHolder: holderByPublicKey(root, people.phraseKey!) };

  // A phrase acts in a team through a key of its own, which only the words open.
  const target = findActor(root, newPhrase, clock);
  if (target === undefined) return { phraseHolder: "nobody" };
  if (isOwnPerson(root, target.key)) return { phraseHolder: "source" };

  const circleLosses = await lostCircles(root, target.key);
  const source = sourceActor(own, root, newPhrase);
  return { phraseHolder: "target", merge: source && { source, target }, circleLosses };
}

/**
 * The source must revoke this device, and only an older key can. So it signs with its oldest phrase, whose words the
 * new account keeps encrypted for the new phrase. Without them, this finds the target's key, and `mayMerge` refuses.
 */
function sourceActor(own: OwnAccount, root: Store, newPhrase: string): Actor | undefined {
  return findActor(root, seniorPhrase(own.notes, root, newPhrase), own.ports.clock);
}

/** Searches only keys that the source has had. So it finds the target only if such a key belongs to both persons. */
function holderByPublicKey(root: Store, phraseKey: Uint8Array): TeamFacts["phraseHolder"] {
  const keys = recoveryKeysFor(root, phraseKey);
  if (keys.length === 0) return "nobody";
  return keys.some((key) => isOwnPerson(root, key)) ? "source" : "target";
}
