/**
 * The encrypted stores of a node (encryption.md). Service.
 *
 * Each root has one cipher, which its children share. The kernel calls it for whatever it writes and reads. The rest is here:
 *
 *   KeyDistributor  passes keys on, and names this node
 *   PhraseLoans     opens keys with a phrase for a few minutes
 *   Locks           reports writes whose key is missing, and gives them their effect when it comes
 *   keyScreen       lets the keys of a peer arrive before the writes that need them
 *   Keepers         adds and removes keepers
 *   TeamFounder     creates a root together with its keeper
 */
import type { Store } from "@lattice/kernel";
import { cipherOf } from "@lattice/kernel/internal";
import { hasCircles, mayOweCircleKeys, recipientOf, RootCipher, type Recipient } from "@lattice/keyring";
import { bytesKey, LatticeError, type Hash } from "@lattice/model";
import type { StoreType } from "@lattice/store";
import { inviteSeed } from "@lattice/systemstore";
import type { NodeFeature } from "../../../feature.ts";
import { Keepers, type KeepersOptions } from "../keepers/keepers.ts";
import { TeamFounder, type TeamFounderOptions } from "../keepers/team-founder.ts";
import { KeyDistributor, mayWriteUnasked, type KeyDistributorOptions } from "./key-distributor.ts";
import { keyScreen } from "./key-screen.ts";
import { failIfBroken, Locks, type LocksOptions } from "./locks.ts";
import { PhraseLoans, type PhraseLoansOptions } from "./phrase-loans.ts";

export interface EncryptionOptions
  extends KeyDistributorOptions, LocksOptions, KeepersOptions, TeamFounderOptions, PhraseLoansOptions {
  readonly seed: Uint8Array | undefined;
}

/** How a newcomer has got in. */
export interface Arrival {
  /** The name that this node takes, unless it has one there. */
  readonly name: string;
  /** That of an invite. */
  readonly secret?: Uint8Array | undefined;
  readonly phrase?: string | undefined;
}

export class Encryption {
  readonly #options: EncryptionOptions;
  #self: Recipient | undefined;
  /** By the genesis hash of the root. A cipher outlasts a rebuild of its root, because the children go on. */
  readonly #ciphers = new Map<string, RootCipher>();
  readonly #arrivals = new WeakMap<Store, readonly (() => Promise<void>)[]>();
  readonly #loans: PhraseLoans;
  readonly #distributor: KeyDistributor;
  readonly #locks: Locks;

  readonly keepers: Keepers;
  readonly founder: TeamFounder;
  readonly features: readonly NodeFeature[];

  constructor(options: EncryptionOptions) {
    this.#options = options;
    this.#loans = new PhraseLoans(options);
    this.#locks = new Locks(options);
    this.keepers = new Keepers(options);
    this.#distributor = new KeyDistributor(options, this.keepers);
    this.founder = new TeamFounder(options, this.keepers);
    this.features = [
      this.#distributor,
      this.#locks,
      this.keepers,
      this.keepers.quotas,
      this.keepers.renewals,
      { extend: (session) => keyScreen(session, options), detach: (store) => this.#forget(store) },
      { onSessionSame: ({ store }) => this.#arriveLate(store) },
      { onPhraseUsed: (root, phrase) => this.#beforeRemoval(root, phrase) },
      // A newcomer may meet only a keeper, which must then have a key for the invite.
      { onInvited: (root) => this.#distributor.passOn(root).then(() => this.keepers.tell(root)) },
    ];
  }

  /** The type with which to open a store in or below this root. Without a root, it is good only for a genesis. */
  typeOf(plain: StoreType, root?: Hash): StoreType {
    const cipher = (root && this.#ciphers.get(bytesKey(root))) ?? this.#newCipher(root);
    if (root !== undefined) this.#ciphers.set(bytesKey(root), cipher);
    return cipher.typeOf(plain);
  }

  /** See `RootCipher.disguise`. */
  disguise(store: Store, name: string): string {
    return (cipherOf(store) as RootCipher).disguise(name);
  }

  /** Gives a new root its first key. */
  async found(root: Store): Promise<void> {
    await cipherOf(root)!.whenReady();
  }

  /**
   * To be called before the first sync of a root, so that the keys of the invite open its writes as they come. The result takes the
   * keys for good, and never rejects. If that sync breaks off, it runs by itself after the next one.
   */
  expect(root: Store, { name, secret, phrase }: Arrival): () => Promise<void> {
    const { catalog, logged } = this.#options;
    const { keyring } = cipherOf(root) as RootCipher;
    const giveBack = secret && keyring.borrow(recipientOf(inviteSeed(secret)));
    const resume = this.#distributor.pause(root);
    const take = async (): Promise<void> => {
      giveBack?.();
      if (phrase !== undefined) this.borrowPhrase(root, phrase);
      const unlocking = [root, ...catalog.below(root)].map((each) => this.#locks.unlock(each));
      await Promise.all([...unlocking, this.#distributor.arrive(root, name)]);
    };
    let taking: Promise<void> | undefined;
    // The distributor repeats what has failed.
    const arrive = (): Promise<void> =>
      (taking ??= take()
        .catch((error: unknown) => failIfBroken(root, error))
        .catch(logged("take the keys of a store"))
        .finally(resume));
    this.#arrivals.set(root, [...(this.#arrivals.get(root) ?? []), arrive]);
    return arrive;
  }

  /** See `PhraseLoans.begin`. */
  borrowPhrase(root: Store, phrase: string): boolean {
    return this.#loans.begin(root, phrase);
  }

  /** Writes the keys of circles that are due, because a user has asked for it. */
  passCircleKeysOn(root: Store): Promise<void> {
    return this.#distributor.passOnInCircles(root, { isAsked: true });
  }

  /** Writes them if this device may do so unasked, and is not joining. Resolves with whether none is due then. Never rejects. */
  async offerCircleKeys(root: Store): Promise<boolean> {
    if (!hasCircles(root)) return true;
    await this.#distributor.passOnInCircles(root).catch(this.#options.logged("pass keys of circles on"));
    return !mayOweCircleKeys(root);
  }

  /** Opens the circles of all roots with a phrase that the user has given for something else. Never rejects. */
  async unlockCircles(phrase: string): Promise<void> {
    const { catalog, logged } = this.#options;
    const unlock = async (root: Store): Promise<void> => {
      if (this.borrowPhrase(root, phrase)) await this.offerCircleKeys(root);
    };
    const roots = catalog.open().filter(hasCircles);
    await Promise.all(roots.map((root) => unlock(root).catch(logged("unlock circles"))));
  }

  /** The removed device may be the last that has some keys, and a removal cuts the writes that are still locked. */
  async #beforeRemoval(root: Store, phrase: string): Promise<void> {
    if (cipherOf(root) === undefined || !root.isOpen) return;
    this.borrowPhrase(root, phrase);
    await this.#distributor.passOn(root);
    await Promise.all([root, ...this.#options.catalog.below(root)].map((each) => this.#locks.unlock(each)));
  }

  async #arriveLate(root: Store): Promise<void> {
    const arrivals = this.#arrivals.get(root);
    if (arrivals === undefined || !root.roster.wasAdmitted(root.author)) return;
    this.#arrivals.delete(root);
    for (const arrive of arrivals) await arrive();
  }

  #newCipher(root: Hash | undefined): RootCipher {
    const { catalog, random, clock, seed } = this.#options;
    if (seed === undefined)
      throw new LatticeError(
        "failed-precondition",
        "this node cannot use encrypted stores: give it its seed",
      );
    const open = (): Store => catalog.openRootAbove(catalog.byGenesis(root!)!.row);
    return new RootCipher({
      self: (this.#self ??= recipientOf(seed)),
      random,
      clock,
      write: (op) => open().submitNote(op),
      mayWriteUnasked: () => {
        const store = catalog.byGenesis(root!)?.store;
        return store !== undefined && mayWriteUnasked(store);
      },
    });
  }

  #forget(store: Store): void {
    this.#loans.end(store);
    if (this.#options.catalog.entryOf(store)?.isDeleting) this.#ciphers.delete(bytesKey(store.genesisHash));
  }
}
