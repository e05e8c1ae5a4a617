/**
 * Builds the unsigned ops (`Step`s) that admit a key to a team, and the first writes of a new team whose creator has a
 * recovery phrase (people.md §1, §4).
 *
 * Among the keys of one user (a *person*), an older key can remove the younger ones. If Ann's laptop signed the store's
 * first write, the *genesis*, nothing could remove that laptop after a theft. So a new *recovery key* signs the
 * genesis, and then admits the laptop. No device keeps that key's secret: the op that admits it has the secret in its
 * `box`, encrypted so that only the phrase opens it.
 */
import { createGenesis, STORE_LEVEL, type NewGenesis, type Offered, type Store } from "@lattice/kernel";
import { agreementOps } from "@lattice/kernel/internal";
import type { Hash, Random, Signer } from "@lattice/model";
import type { weaver } from "@lattice/proto";
import { KeyKind, Role, signConsent } from "@lattice/systemstore";
import { keyActor } from "./actor.ts";
import { boxTag } from "./recovery-keys.ts";
import { systemStep, type Step } from "./key-chain.ts";
import { newRecoveryKey } from "./phrase/phrase.ts";

const NOTHING = new Uint8Array(0);

/** A device that creates or joins a store, and what it knows of its person. */
export interface Newcomer {
  readonly signer: Signer;
  readonly random: Random;
  /** The name of the device. */
  readonly name: string;
  /** Empty if the person has no name. */
  readonly personName: string;
  /** The public key of the phrase; undefined if there is none. */
  readonly phraseKey: Uint8Array | undefined;
}

/** Where a key is admitted: the store, the person, which is named by its first key, and the role. */
export interface Placement {
  readonly genesisHash: Hash;
  readonly person: Uint8Array;
  readonly role: Role;
}

/**
 * The genesis of a team's top store, its *root*, that a recovery key has signed. `admit` must be called once that store
 * is open.
 */
export interface Founding {
  readonly genesis: Offered;
  readonly admit: (root: Store) => Promise<unknown>;
}

type Founder = Newcomer & { readonly phraseKey: Uint8Array };

export function foundWithPhrase(wanted: Omit<NewGenesis, "signer">, founder: Founder): Founding {
  const recovery = newRecoveryKey(founder.phraseKey, wanted.random);
  // Without `isByRecoveryKey`, the author of the genesis would count as a device.
  const genesis = createGenesis({ ...wanted, signer: recovery.signer, isByRecoveryKey: true });
  const steps = foundingSteps(genesis.hash, recovery, founder);
  // `keyActor` dates the steps after the store's latest write. So with a clock at 0, they follow right after the
  // genesis. Other members accept that time, even if this node's clock is ahead.
  return { genesis, admit: (root) => keyActor(root, recovery.signer, { now: () => 0 }).write(steps) };
}

/**
 * What the recovery key writes after the genesis. It first raises the *level*, the store's version of the protocol,
 * because admissions to a person count only after that. The key is the owner already, but admits itself, because only
 * an admission can hold its box. Then it admits the device.
 */
export function foundingSteps(
  genesisHash: Hash,
  recovery: ReturnType<typeof newRecoveryKey>,
  { signer, name, personName, phraseKey }: Founder,
): Step[] {
  const placement = { genesisHash, person: recovery.signer.publicKey, role: Role.OWNER };
  return [
    ...agreementOps({ level: STORE_LEVEL }).map((op) => ({ op })),
    recoveryAdmission(recovery, placement, phraseKey),
    admission(signer, placement, { name }),
    ...naming(personName),
  ];
}

/** Admits a recovery key with its box. The `tag` is a hash by which the holder of the phrase finds the box. */
export function recoveryAdmission(
  { signer, seal }: ReturnType<typeof newRecoveryKey>,
  placement: Placement,
  phraseKey: Uint8Array,
): Step {
  const box = { tag: boxTag(phraseKey, placement.genesisHash), sealed: seal(placement.genesisHash) };
  return admission(signer, placement, { kind: KeyKind.RECOVERY, box });
}

/** Admits the key of `signer`, by default as a device. That key signs only its consent to belong to the person. */
export function admission(
  signer: Signer,
  { genesisHash, person, role }: Placement,
  { kind = KeyKind.UNSPECIFIED, ...fields }: Partial<weaver.Admit> & { readonly kind?: KeyKind },
): Step {
  const consent = signConsent(signer, genesisHash, { person, kind });
  // The format requires `secretHash` and `name`. Empty, they use no invite and give no name.
  const admit = { member: signer.publicKey, role, secretHash: NOTHING, name: "", consent, ...fields };
  return systemStep({ oneofKind: "admit", admit });
}

/** Names the person of the key that signs it. An empty name needs no step. */
export function naming(name: string): Step[] {
  if (name === "") return [];
  return [systemStep({ oneofKind: "setMemberName", setMemberName: { name, isOfPerson: true } })];
}
