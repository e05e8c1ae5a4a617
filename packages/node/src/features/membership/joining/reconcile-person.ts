/**
 * The last step of a join, when this node has the store. A node saves its person's name and the public key of their
 * recovery phrase. Each store knows the person's name and phrase too, so this copies what one side lacks (people.md
 * §4).
 *
 * The node takes the person's name, and the phrase of a recovery, unless it has its own. After an invite, it adds its
 * own recovery phrase to a person that has none.
 *
 * A *recovery* is a join with a phrase. The phrase opens a *recovery key* in the store, which admits this node as a
 * device of its person. A phrase *covers* a store in which it has such a key.
 */
import type { Store } from "@lattice/kernel";
import type { Clock, PubKey, Reason } from "@lattice/model";
import { NODE_NAME_CHARS_MAX } from "../../../limits.ts";
import { actorOf } from "../people/actor.ts";
import { admission } from "../people/enrolment.ts";
import { keysOfPhrase } from "../people/phrase/phrase.ts";
import type { People } from "../people/people.ts";
import { isKnownPhrase } from "../people/add-phrase.ts";

interface Arrival {
  readonly people: People;
  readonly clock: Clock;
  /** Set if the join was a recovery. */
  readonly phrase: string | undefined;
  /** The token was an invite, and not a link. */
  readonly isInvited: boolean;
}

/** Returns warnings. */
export async function reconcilePerson(
  root: Store,
  { people, clock, phrase, isInvited }: Arrival,
): Promise<Reason[]> {
  const { system, author } = root;
  // Only a phrase that the user has typed becomes the node's. After an invite for a device, the node does not take the
  // phrase of the person that it has joined: the invite's maker could then take over every store that this node
  // creates.
  if (phrase !== undefined && !people.hasPhrase) await people.usePhrase(keysOfPhrase(phrase).publicKey);
  const hasName = people.name !== "";
  // Another node has written the name, so it is shortened to the length that this node allows.
  if (!hasName && system.isPersonNamed(author))
    await people.useName(system.personName(author).slice(0, NODE_NAME_CHARS_MAX));
  if (phrase !== undefined) await takeRoleOfPhrase(root, { people, clock, phrase });

  // This is the public key of the node's own phrase, if it has one. A link or a recovery returns to a person that
  // exists, so only an invite adds the phrase.
  const { phraseKey } = people;
  if (!isInvited || phraseKey === undefined || system.recoveryKeyOf(author) !== undefined) return [];
  // A phrase that the store has had before may have been removed because it has leaked, so it is not added again.
  if (isKnownPhrase(root, phraseKey))
    return ["the recovery phrase no longer covers this node in this store: make a new one"];
  // `addPhraseTo` adds the phrase, and returns false if the store does not allow that now.
  const isAdded = await people.addPhraseTo(root);
  return isAdded ? [] : ["the recovery phrase does not cover this store yet"];
}

/**
 * The member that has answered a recovery has chosen this node's role, and may have named too low a one. If the
 * recovery key has a higher role, it admits this node again with that role.
 */
async function takeRoleOfPhrase(
  root: Store,
  { people, clock, phrase }: Omit<Arrival, "isInvited">,
): Promise<void> {
  const { system, roster, author, genesisHash } = root;
  const hasHigherRole = (key: PubKey): boolean => roster.changeTo(author, roster.roleOf(key)) === "raise";
  // Usually no recovery key has a higher role, and the phrase then need not be opened.
  if (!system.recoveryKeysOf(author).some(hasHigherRole)) return;

  // The person may have several recovery keys, and the phrase opens only its own.
  const actor = actorOf(root, phrase, clock);
  if (!hasHigherRole(actor.key)) return;
  const placement = { genesisHash, person: system.personOf(author), role: roster.roleOf(actor.key) };
  await actor.write([admission(people.profile.signer, placement, {})]);
}
