/**
 * Signs the writes with which a joining node, the *newcomer*, admits itself to a store: its *enrolment* (people.md §3,
 * §4, §6). The member that it has asked only adds them to its log, and so need not be an admin. The newcomer signs with
 * a key that has a role in the store already:
 *
 * - the key that follows from its invite's secret, called a *ticket*, or
 * - the *recovery key* that its user's recovery phrase decrypts.
 */
import type { Offered } from "@lattice/kernel";
import {
  assert,
  equalBytes,
  decodeIntention,
  idHash,
  idTimestamp,
  storeIdOf,
  type Intention,
  type IntentionId,
  type Signer,
} from "@lattice/model";
import type { sync } from "@lattice/proto";
import { signUse } from "@lattice/systemstore";
import { admission, naming, recoveryAdmission, type Newcomer, type Placement } from "../people/enrolment.ts";
import { signChain, systemStep, type Step } from "../people/key-chain.ts";
import { newRecoveryKey } from "../people/phrase/phrase.ts";

/**
 * What a member has offered, in the store whose first write is `genesisId`: the person, the role, and the `end` of the
 * signing key's chain, where the enrolment goes. A *chain* is the sequence of one key's writes, and a *person* is the
 * group of keys of one user. An offer without an `end` is refused before it comes here.
 */
export type Offer = sync.Enrol & { readonly genesisId: IntentionId };

/**
 * Each use of a ticket admits exactly one key: the device, or a new recovery key, which then admits the device. An
 * older key can remove the younger ones of its person, so the phrase can later remove that device. Only the recovery
 * key also names the person, because a ticket can sign nothing but admissions.
 */
export function enrolByTicket(ticket: Signer, offer: Offer, newcomer: Newcomer): Offered[] {
  const { signer: device, name, phraseKey, random } = newcomer;
  const placement = placementOf(offer);
  const end = offer.end!;
  const storeId = storeIdOf(placement.genesisHash);
  /** The admitted key signs its admission too, so that no other holder of the ticket can change or replay it. */
  const useTicket = (member: Signer, { op }: Step): Offered[] => {
    const place = { genesisHash: placement.genesisHash, ticket: ticket.publicKey, timestamp: end.timestamp };
    assert(op.oneofKind === "system" && op.system.op.oneofKind === "admit", "a ticket signs only admissions");
    const step = systemStep({ oneofKind: "admit", admit: signUse(member, op.system.op.admit, place) });
    return signChain(ticket, [step], { storeId, end });
  };

  // A ticket for a device adds no recovery key and no name, because its person exists already.
  if (!foundsPerson(ticket, placement)) return useTicket(device, admission(device, placement, { name }));

  // The id of a new person is its first key. Without a phrase, that is the device.
  if (phraseKey === undefined)
    return useTicket(device, admission(device, { ...placement, person: device.publicKey }, { name }));

  const recovery = newRecoveryKey(phraseKey, random);
  const ownPlacement = { ...placement, person: recovery.signer.publicKey };
  const use = useTicket(recovery.signer, recoveryAdmission(recovery, ownPlacement, phraseKey));

  // The recovery key begins a chain of its own, at the genesis. Its ops count only after its admission, so the chain
  // *cites* the use, which means that it names the use as a parent. It is dated one tick of the clock later.
  const { id: useId } = decodeIntention(use[0]!.body) as Intention;
  const start = { prev: offer.genesisId, prevSeq: 0, grants: [useId], timestamp: end.timestamp + 1n };
  const steps = [admission(device, ownPlacement, { name }), ...naming(newcomer.personName)];
  return [...use, ...signChain(recovery.signer, steps, { storeId, end: start })];
}

/**
 * `heads` are the latest changes of the members, as listed in the link that has led the newcomer here. A log without
 * them may hide a removal. So the admission cites them, and counts only in a log that has them.
 */
export function enrolByRecoveryKey(
  recovery: Signer,
  offer: Offer & { readonly heads: readonly Uint8Array[] },
  { signer: device, name }: Newcomer,
): Offered[] {
  const placement = placementOf(offer);
  const end = offer.end!;
  const cites = offer.heads as IntentionId[];
  // If the device was a member before, `after` names its earlier removals, which this admission undoes.
  const { after } = offer;
  const step = { ...admission(device, placement, { name, ...(after.length > 0 && { after }) }), cites };

  // A write must be dated after all that it cites.
  let { timestamp } = end;
  for (const id of cites) if (idTimestamp(id) >= timestamp) timestamp = idTimestamp(id) + 1n;
  return signChain(recovery, [step], {
    storeId: storeIdOf(placement.genesisHash),
    end: { ...end, timestamp },
  });
}

/** An invite for a new person has its own key as the person. An invite for a device has the person of its maker. */
function foundsPerson(invite: Signer, { person }: Placement): boolean {
  return equalBytes(person, invite.publicKey);
}

function placementOf({ genesisId, person, role }: Offer): Placement {
  return { genesisHash: idHash(genesisId), person, role };
}
