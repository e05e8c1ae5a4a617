/** What a node does for its person at the end of a join (people.md §4). */
import type { Store } from "@lattice/kernel";
import { reason, type Clock, type Reason } from "@lattice/model";
import { NODE_NAME_CHARS_MAX } from "../../../limits.ts";
import { actorOf } from "../people/actor.ts";
import { admission } from "../people/enrolment.ts";
import { keysOfPhrase } from "../people/phrase/phrase.ts";
import type { People } from "../people/people.ts";
import { isKnownPhrase, UPGRADE } from "../people/phrases.ts";

interface Arrival {
  readonly people: People;
  readonly clock: Clock;
  readonly phrase: string | undefined;
  readonly isInvited: boolean;
}

/**
 * Takes the person's name and the phrase of a recovery, unless this node has its own. An invite for a device brings no phrase, because
 * its maker could then take over every store that this node creates. Returns warnings.
 */
export async function arriveAsPerson(
  root: Store,
  { people, clock, phrase, isInvited }: Arrival,
): Promise<Reason[]> {
  const { system, author } = root;
  if (phrase !== undefined && !people.hasPhrase) await people.usePhrase(keysOfPhrase(phrase).publicKey);
  if (people.name === "" && system.isPersonNamed(author))
    await people.useName(system.personName(author).slice(0, NODE_NAME_CHARS_MAX));
  if (phrase !== undefined) await takeRoleOfPhrase(root, { people, clock, phrase });
  const { phraseKey } = people.newcomer;
  if (!isInvited || phraseKey === undefined || system.recoveryKeyOf(author) !== undefined) return [];
  if (isKnownPhrase(root, phraseKey))
    return ["the recovery phrase no longer covers this node in this store: make a new one"];
  return (await people.cover(root))
    ? []
    : [reason`the recovery phrase does not cover this store: ${UPGRADE}`];
}

/** The member that has let this node in has chosen its role, and may have lied. */
async function takeRoleOfPhrase(
  root: Store,
  { people, clock, phrase }: Omit<Arrival, "isInvited">,
): Promise<void> {
  const { system, roster, author, genesisHash } = root;
  if (!system.recoveryKeysOf(author).some((key) => roster.changeTo(author, roster.roleOf(key)) === "raise"))
    return;
  const actor = actorOf(root, phrase, clock);
  const seat = { genesisHash, person: system.personOf(author), role: roster.roleOf(actor.key) };
  if (roster.changeTo(author, seat.role) === "raise")
    await actor.write([admission(people.newcomer.signer, seat, {})]);
}
