/**
 * Writes what release 0.3 has written: roots of level 3, and invites that are not tickets (people.md §6). No node does that
 * any more, but every node must still fold such logs.
 */
import { createGenesis, type NewGenesis, type Offered, type Store } from "@lattice/kernel";
import { agreementOps } from "@lattice/kernel/internal";
import { equalBytes, idHash, storeIdOf, type PubKey, type Signer } from "@lattice/model";
import { conditionOf } from "@lattice/node";
import {
  admission,
  chainEndOf,
  keyActor,
  newRecoveryKey,
  recoveryAdmission,
  signChain,
  systemStep,
  type Newcomer,
  type Offer,
  type Step,
} from "@lattice/node/internal/people";
import { keyInviteId, KeyKind, NONCE_BYTES, PEOPLE_LEVEL, Role } from "@lattice/systemstore";

const NOTHING = new Uint8Array(0);

/** A recovery key signs the genesis. `admit` raises the level, and admits that key and the device. */
export function foundAtLevel3(
  wanted: Omit<NewGenesis, "signer">,
  { signer, name, phraseKey }: Newcomer & { readonly phraseKey: Uint8Array },
): { genesis: Offered; admit: (root: Store) => Promise<unknown> } {
  const recovery = newRecoveryKey(phraseKey, wanted.random);
  const genesis = createGenesis({ ...wanted, signer: recovery.signer, isByRecoveryKey: true });
  const seat = { genesisHash: genesis.hash, person: recovery.signer.publicKey, role: Role.OWNER };
  const steps = [
    ...agreementOps({ level: PEOPLE_LEVEL }).map((op) => ({ op })),
    recoveryAdmission(recovery, seat, phraseKey),
    admission(signer, seat, { name }),
  ];
  return { genesis, admit: (root) => keyActor(root, recovery.signer, { now: () => 0 }).write(steps) };
}

export function inviteStep(
  { system, genesisHash, author }: Store,
  invite: Signer,
  { role, expiresMs, isForDevice }: { role: Role; expiresMs: number; isForDevice: boolean },
): Step {
  const person = isForDevice ? system.personOf(author) : invite.publicKey;
  const fields = { kind: KeyKind.INVITE, expiresMs: BigInt(expiresMs) };
  return admission(invite, { genesisHash, person, role }, fields);
}

/** What a member offers to the holder of an invite. Undefined unless the invite is open. */
export function offerOf(root: Store, invite: PubKey, nowMs: number): Offer | undefined {
  const { system, history } = root;
  const listed = system.invite(keyInviteId(invite));
  if (listed === undefined || conditionOf(listed, nowMs) !== "open") return undefined;
  return {
    genesisId: history.genesis.intention.id,
    person: system.inviteTermOf(invite)?.person ?? invite,
    role: system.roleNow(invite),
    end: chainEndOf(root, invite, nowMs),
    sealed: NOTHING,
    after: NOTHING,
  };
}

/** The invite admits a recovery key if there is a phrase, then the device, and steps down. That begins its chain. */
export function enrolment(invite: Signer, offer: Offer, newcomer: Newcomer): Offered[] {
  const { signer: device, name, phraseKey, random } = newcomer;
  const { genesisId, person, role, end } = offer;
  const seat = { genesisHash: idHash(genesisId), person, role };
  const steps = [admission(device, seat, { name, secretHash: keyInviteId(invite.publicKey) })];
  if (equalBytes(person, invite.publicKey) && phraseKey !== undefined)
    steps.unshift(recoveryAdmission(newRecoveryKey(phraseKey, random), seat, phraseKey));
  const nonce = random.bytes(NONCE_BYTES);
  const stepDown = { member: invite.publicKey, role: Role.UNSPECIFIED, nonce, signature: NOTHING };
  steps.push(systemStep({ oneofKind: "stepDown", stepDown }));
  const start = { ...end!, prev: genesisId, prevSeq: 0 };
  return signChain(invite, steps, { storeId: storeIdOf(seat.genesisHash), end: start });
}
