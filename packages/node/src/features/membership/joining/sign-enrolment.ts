/** The ops with which a newcomer enrols: with a ticket, an older invite, or a recovery key (people.md §3, §4). */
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
import { keyInviteId, NONCE_BYTES, Role, signUse } from "@lattice/systemstore";
import { admission, naming, recoveryAdmission, type Newcomer, type Seat } from "../people/enrolment.ts";
import { signChain, systemStep, type Step } from "../people/key-chain.ts";
import { newRecoveryKey } from "../people/phrase/phrase.ts";

/** What a member has offered, in the store with this genesis. */
export type Offer = sync.Enrol & { readonly genesisId: IntentionId };

/** The ticket admits one key. If that is a recovery key, it founds the person and admits the device, so that it outranks it. */
export function enrolByTicket(ticket: Signer, offer: Offer, newcomer: Newcomer): Offered[] {
  const { signer: device, name, phraseKey, random } = newcomer;
  const seat = seatOf(offer);
  const end = offer.end!;
  const storeId = storeIdOf(seat.genesisHash);
  const use = (member: Signer, { op }: Step): Offered[] => {
    const place = { genesisHash: seat.genesisHash, ticket: ticket.publicKey, timestamp: end.timestamp };
    assert(op.oneofKind === "system" && op.system.op.oneofKind === "admit", "a ticket signs only admissions");
    const step = systemStep({ oneofKind: "admit", admit: signUse(member, op.system.op.admit, place) });
    return signChain(ticket, [step], { storeId, end });
  };
  if (!equalBytes(seat.person, ticket.publicKey)) return use(device, admission(device, seat, { name }));
  if (phraseKey === undefined)
    return use(device, admission(device, { ...seat, person: device.publicKey }, { name }));
  const recovery = newRecoveryKey(phraseKey, random);
  const own = { ...seat, person: recovery.signer.publicKey };
  const first = use(recovery.signer, recoveryAdmission(recovery, own, phraseKey));
  const { id } = decodeIntention(first[0]!.body) as Intention;
  const start = { prev: offer.genesisId, prevSeq: 0, grants: [id], timestamp: end.timestamp + 1n };
  const steps = [admission(device, own, { name }), ...naming(newcomer.personName)];
  return [...first, ...signChain(recovery.signer, steps, { storeId, end: start })];
}

/** It begins the invite's chain, so that the closing cuts whatever another holder of the token has written. */
export function enrolByInvite(invite: Signer, offer: Offer, newcomer: Newcomer): Offered[] {
  const { phraseKey, random } = newcomer;
  const seat = seatOf(offer);
  const isNewPerson = equalBytes(seat.person, invite.publicKey);
  const steps = [
    admission(newcomer.signer, seat, { name: newcomer.name, secretHash: keyInviteId(invite.publicKey) }),
  ];
  if (isNewPerson && phraseKey !== undefined) {
    const recovery = newRecoveryKey(phraseKey, random);
    steps.unshift(recoveryAdmission(recovery, seat, phraseKey));
  }
  if (isNewPerson) steps.push(...naming(newcomer.personName));
  const nonce = random.bytes(NONCE_BYTES);
  const stepDown = { member: invite.publicKey, role: Role.UNSPECIFIED, nonce, signature: new Uint8Array(0) };
  steps.push(systemStep({ oneofKind: "stepDown", stepDown }));
  const end = { ...offer.end!, prev: offer.genesisId, prevSeq: 0 };
  return signChain(invite, steps, { storeId: storeIdOf(seat.genesisHash), end });
}

/** It cites the `heads`, so the device is a member only in a log that has them. */
export function enrolByRecoveryKey(
  recovery: Signer,
  offer: Offer & { readonly heads: readonly Uint8Array[] },
  { signer, name }: Newcomer,
): Offered[] {
  const seat = seatOf(offer);
  const { after, heads } = offer;
  const end = offer.end!;
  const step = {
    ...admission(signer, seat, { name, ...(after.length > 0 && { after }) }),
    cites: heads as IntentionId[],
  };
  const timestamp = step.cites.reduce(
    (most, id) => (idTimestamp(id) < most ? most : idTimestamp(id) + 1n),
    end.timestamp,
  );
  return signChain(recovery, [step], { storeId: storeIdOf(seat.genesisHash), end: { ...end, timestamp } });
}

function seatOf({ genesisId, person, role }: Offer): Seat {
  return { genesisHash: idHash(genesisId), person, role };
}
