/** The ops with which a key brings a new device into a store: that of an invite, or a recovery key (people.md §3, §4). */
import { createGenesis, type NewGenesis, type Offered, type Store } from "@lattice/kernel";
import { agreementOps } from "@lattice/kernel/internal";
import { equalBytes, storeIdOf, type Hash, type Random, type Signer } from "@lattice/model";
import type { sync, weaver } from "@lattice/proto";
import {
  inviteSigner,
  keyInviteId,
  KeyKind,
  NONCE_BYTES,
  PEOPLE_LEVEL,
  Role,
  signConsent,
} from "@lattice/systemstore";
import { keyActor } from "./actor.ts";
import { boxTag } from "./boxes.ts";
import { signChain, systemStep, type Step } from "./key-chain.ts";
import { loadPhraseCode, type PhraseCode } from "./load-phrase-code.ts";

/** A device, and what it knows of its person. */
export interface Newcomer {
  readonly signer: Signer;
  readonly random: Random;
  readonly name: string;
  readonly personName: string;
  /** The public key of the phrase; undefined if there is none. */
  readonly phraseKey: Uint8Array | undefined;
}

/** Where a key is admitted. */
interface Seat {
  readonly genesisHash: Hash;
  readonly person: Uint8Array;
  readonly role: Role;
}

const NOTHING = new Uint8Array(0);

/** The recovery key comes first, so that it outranks all devices. An invite to an existing person brings only the device. */
export async function enrolByInvite(
  secret: Uint8Array,
  { end, ...seat }: sync.Enrol & { readonly genesisHash: Hash },
  newcomer: Newcomer,
): Promise<Offered[]> {
  const { phraseKey, random } = newcomer;
  const invite = inviteSigner(secret);
  const isNewPerson = equalBytes(seat.person, invite.publicKey);
  const steps = [
    admission(newcomer.signer, seat, { name: newcomer.name, secretHash: keyInviteId(invite.publicKey) }),
  ];
  if (isNewPerson && phraseKey !== undefined) {
    const recovery = (await loadPhraseCode()).newRecoveryKey(phraseKey, random);
    steps.unshift(recoveryAdmission(recovery, seat, phraseKey));
  }
  if (isNewPerson) steps.push(...naming(newcomer.personName));
  const stepDown = {
    member: invite.publicKey,
    role: Role.UNSPECIFIED,
    nonce: random.bytes(NONCE_BYTES),
    signature: NOTHING,
  };
  steps.push(systemStep({ oneofKind: "stepDown", stepDown }));
  return signChain(invite, steps, { storeId: storeIdOf(seat.genesisHash), end: end! });
}

export function enrolByRecoveryKey(
  recovery: Signer,
  { end, after, ...seat }: sync.Enrol & { readonly genesisHash: Hash },
  { signer, name }: Newcomer,
): Offered[] {
  const step = admission(signer, seat, { name, ...(after.length > 0 && { after }) });
  return signChain(recovery, [step], { storeId: storeIdOf(seat.genesisHash), end: end! });
}

/** Lets a new recovery key sign the genesis of a root store. `admit` must be called once that store is open. */
export async function foundWithPhrase(
  wanted: Omit<NewGenesis, "signer">,
  { signer, name, personName, phraseKey }: Newcomer & { readonly phraseKey: Uint8Array },
): Promise<{ genesis: Offered; admit: (root: Store) => Promise<unknown> }> {
  const recovery = (await loadPhraseCode()).newRecoveryKey(phraseKey, wanted.random);
  const genesis = createGenesis({ ...wanted, signer: recovery.signer, isByRecoveryKey: true });
  const seat = { genesisHash: genesis.hash, person: recovery.signer.publicKey, role: Role.OWNER };
  const steps = [
    ...agreementOps({ level: PEOPLE_LEVEL }).map((op) => ({ op })),
    recoveryAdmission(recovery, seat, phraseKey),
    admission(signer, seat, { name }),
    ...naming(personName),
  ];
  // The steps follow the genesis, whose time is one that other members accept.
  return { genesis, admit: (root) => keyActor(root, recovery.signer, { now: () => 0 }).write(steps) };
}

function recoveryAdmission(
  { signer, seal }: ReturnType<PhraseCode["newRecoveryKey"]>,
  seat: Seat,
  phraseKey: Uint8Array,
): Step {
  const box = { tag: boxTag(phraseKey, seat.genesisHash), sealed: seal(seat.genesisHash) };
  return admission(signer, seat, { kind: KeyKind.RECOVERY, box });
}

export function admission(
  signer: Signer,
  { genesisHash, person, role }: Seat,
  { kind = KeyKind.UNSPECIFIED, ...fields }: Partial<weaver.Admit> & { readonly kind?: KeyKind },
): Step {
  const consent = signConsent(signer, genesisHash, { person, kind });
  const admit = { member: signer.publicKey, role, secretHash: NOTHING, name: "", consent, ...fields };
  return systemStep({ oneofKind: "admit", admit });
}

function naming(name: string): Step[] {
  return name === ""
    ? []
    : [systemStep({ oneofKind: "setMemberName", setMemberName: { name, isOfPerson: true } })];
}
