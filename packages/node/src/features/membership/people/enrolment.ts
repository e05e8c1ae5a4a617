/** The ops that admit a key to a person, and those with which a phrase founds a store (people.md §1, §4). */
import { createGenesis, type NewGenesis, type Offered, type Store } from "@lattice/kernel";
import { agreementOps } from "@lattice/kernel/internal";
import type { Hash, Random, Signer } from "@lattice/model";
import type { weaver } from "@lattice/proto";
import { KeyKind, Role, signConsent } from "@lattice/systemstore";
import { keyActor } from "./actor.ts";
import { boxTag } from "./boxes.ts";
import { systemStep, type Step } from "./key-chain.ts";
import { newRecoveryKey } from "./phrase/phrase.ts";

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
export interface Seat {
  readonly genesisHash: Hash;
  readonly person: Uint8Array;
  readonly role: Role;
}

const NOTHING = new Uint8Array(0);

/** The genesis of a root store that a recovery key has signed. `admit` must be called once that store is open. */
export interface Founding {
  readonly genesis: Offered;
  readonly admit: (root: Store) => Promise<unknown>;
}

type Founder = Newcomer & { readonly phraseKey: Uint8Array; readonly level: number };

export function foundWithPhrase(wanted: Omit<NewGenesis, "signer">, founder: Founder): Founding {
  const recovery = newRecoveryKey(founder.phraseKey, wanted.random);
  const genesis = createGenesis({ ...wanted, signer: recovery.signer, isByRecoveryKey: true });
  const steps = foundingSteps(genesis.hash, recovery, founder);
  // The steps follow the genesis, whose time is one that other members accept.
  return { genesis, admit: (root) => keyActor(root, recovery.signer, { now: () => 0 }).write(steps) };
}

export function foundingSteps(
  genesisHash: Hash,
  recovery: ReturnType<typeof newRecoveryKey>,
  { signer, name, personName, phraseKey, level }: Founder,
): Step[] {
  const seat = { genesisHash, person: recovery.signer.publicKey, role: Role.OWNER };
  return [
    ...agreementOps({ level }).map((op) => ({ op })),
    recoveryAdmission(recovery, seat, phraseKey),
    admission(signer, seat, { name }),
    ...naming(personName),
  ];
}

export function recoveryAdmission(
  { signer, seal }: ReturnType<typeof newRecoveryKey>,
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

export function naming(name: string): Step[] {
  return name === ""
    ? []
    : [systemStep({ oneofKind: "setMemberName", setMemberName: { name, isOfPerson: true } })];
}
