/**
 * The recovery phrase of this node's account: whether given words are that phrase, and whether the user has it.
 *
 * A phrase that this device has generated is *unsaved*: it stays in the settings until the user has typed it back. The
 * device then deletes it, because a thief would get it too. It keeps only the public key, and its *evidence* of how the
 * user has the phrase: as `words`, in a `synced-passkey`, in a `bound-passkey`, or not at all (`lost`).
 *
 * A passkey is *synced* if a password manager backs it up. Otherwise it is *bound* to one device, and lost with it. An
 * app passes a passkey's phrase to later calls as plain text, so this class must remember where it may be from.
 */
import type { Store } from "@lattice/kernel";
import { equalBytes, type Hash, type Reason } from "@lattice/model";
import type { Inventory } from "../../../../stores/inventory.ts";
import {
  mayBeFromPasskey,
  noteEvidence,
  notePasskey,
  phraseEvidence,
  type PhraseEvidence,
} from "../../passkeys/phrase-evidence.ts";
import { FOLLOW_PHRASE } from "../../members/newer-phrase.ts";
import { mayBeNewer } from "../../people/actor.ts";
import { keysOfPhrase } from "../../people/phrase/phrase.ts";
import { isPhraseKeyOf } from "../account-genesis.ts";
import { setUnsavedPhrase, unsavedPhraseIn } from "../account-settings.ts";
import type { Notes } from "../own/notes.ts";
import {
  OTHER_PHRASE,
  PHRASE_IN_BOUND_PASSKEY,
  PHRASE_LOST,
  PHRASE_UNSAVED,
  wrongPhrase,
} from "../phrase-errors.ts";

const FORMER_PHRASE = "this is an earlier recovery phrase of yours: give the present one";

/** The part of `OwnAccount` that the phrase needs. */
interface AccountCopy {
  readonly root: Store | undefined;
  readonly notes: Notes;
  rootOrThrow(): Store;
}

export class OwnPhrase {
  readonly #account: AccountCopy;
  readonly #inventory: Inventory;
  /**
   * The accounts whose phrase has last come from a bound passkey. This doubt concerns only the text that the app has
   * just read, so it is not saved. After a restart, the evidence alone decides, even if the app still has that text.
   */
  readonly #readWithBoundPasskey = new WeakSet<Store>();

  constructor(account: AccountCopy, inventory: Inventory) {
    this.#account = account;
    this.#inventory = inventory;
  }

  /** The phrase that this device has generated. Undefined once the user has typed it back. */
  get unsaved(): string | undefined {
    return unsavedPhraseIn(this.#inventory);
  }

  /** How the user has the phrase, as far as this device knows. Undefined without an account. */
  get evidence(): PhraseEvidence | undefined {
    const { root } = this.#account;
    return root && phraseEvidence(this.#inventory, root);
  }

  /**
   * Whether the phrase that a call is given may have come from a bound passkey. It then does not prove that the user
   * will have the phrase after the loss of their devices.
   */
  get mayBeFromBoundPasskey(): boolean {
    const { root } = this.#account;
    if (root === undefined) return false;
    return this.#readWithBoundPasskey.has(root) || this.evidence === "bound-passkey";
  }

  /**
   * Set if the user may not have the phrase after the loss of their devices. Words and a synced passkey outlast that.
   */
  get whyUnsaved(): Reason | undefined {
    if (this.unsaved !== undefined) return PHRASE_UNSAVED;
    const evidence = this.evidence;
    if (evidence === "bound-passkey") return PHRASE_IN_BOUND_PASSKEY;
    return evidence === "lost" ? PHRASE_LOST : undefined;
  }

  /** Throws `permission-denied` unless the phrase is the account's. */
  assert(phrase: string): void {
    const { publicKey } = keysOfPhrase(phrase);
    if (isPhraseKeyOf(this.#account.rootOrThrow(), publicKey)) return;
    // An earlier phrase, or one that another device has made since, is not a typing mistake, and needs other advice.
    const isFormer = this.#account.notes.formerPhrases.some((each) => equalBytes(each.phraseKey, publicKey));
    throw wrongPhrase(isFormer ? FORMER_PHRASE : mayBeNewer(OTHER_PHRASE, FOLLOW_PHRASE));
  }

  /** Deletes the phrase from this device, because the user has typed it. Throws unless it is the account's. */
  async confirm(phrase: string): Promise<void> {
    this.assert(phrase);
    const root = this.#account.rootOrThrow();
    this.#readWithBoundPasskey.delete(root);
    await noteEvidence(this.#inventory, root.genesisHash, "words");
    await this.deleteUnsaved();
  }

  /**
   * Like `confirm`, for a phrase that another call was given, such as a recovery. A phrase from any passkey does not
   * show that the user has the words, so it confirms nothing.
   */
  async confirmIfTyped(phrase: string): Promise<void> {
    this.assert(phrase);
    const isPasskeyInEvidence = mayBeFromPasskey(this.#inventory, this.#account.rootOrThrow().genesisHash);
    // The second check adds a bound passkey that was read after the sign-in, which the evidence does not show.
    if (!isPasskeyInEvidence && !this.mayBeFromBoundPasskey) await this.confirm(phrase);
  }

  /**
   * Remembers that a passkey has given the phrase of an account. A bound passkey becomes evidence only at a sign-in,
   * when the device does not have the account yet. Later, it must not replace the evidence: a user who picks a security
   * key once still has their words or their synced passkey.
   */
  async notePasskey(genesisHash: Hash, isSynced: boolean): Promise<void> {
    const { root } = this.#account;
    if (root !== undefined && equalBytes(root.genesisHash, genesisHash)) {
      if (!isSynced) return void this.#readWithBoundPasskey.add(root);
      this.#readWithBoundPasskey.delete(root);
    }
    await notePasskey(this.#inventory, genesisHash, isSynced);
  }

  async deleteUnsaved(): Promise<void> {
    if (this.unsaved !== undefined) await setUnsavedPhrase(this.#inventory, undefined);
  }

  /** Remembers that the user has gone on without the phrase. A phrase that is still on this device is not lost. */
  async noteLost(): Promise<void> {
    const { root } = this.#account;
    if (root === undefined || this.unsaved !== undefined) return;
    await noteEvidence(this.#inventory, root.genesisHash, "lost");
  }
}
