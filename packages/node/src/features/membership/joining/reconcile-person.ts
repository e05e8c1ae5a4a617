/**
 * The last step of a join: makes this node and the store that it has joined agree on the user's name and recovery
 * phrase (people.md §4). Each side may know something that the other lacks.
 *
 * If Ben joins on a new laptop with his phrase (a *recovery*), the laptop learns his name from the store, and remembers
 * the phrase's public key. If he joins with an invite, and the laptop has a phrase, the store gets that phrase, so that
 * it can bring him back later. Nothing that either side has already is replaced.
 *
 * The store knows a user as a *person*, a group of keys. A phrase acts there through its *recovery key*.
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
  /** The token was an invite, and not a *link*, which only names the store and its peers, and grants nothing. */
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

  // A link or a recovery returns to a person that exists, so only an invite adds the phrase.
  const { phraseKey } = people;
  if (!isInvited || phraseKey === undefined || system.recoveryKeyOf(author) !== undefined) return [];
  // A phrase that the store has had before may have been removed because it has leaked, so it is not added again.
  if (isKnownPhrase(root, phraseKey))
    return ["the recovery phrase no longer covers this node in this store: make a new one"];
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
