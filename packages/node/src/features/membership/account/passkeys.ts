/**
 * Lets a user sign in with a passkey instead of the twelve words of their account's recovery phrase (accounts.md).
 * Service.
 *
 * A passkey computes a secret, which a page passes in. The phrase is encrypted for that secret, and written to the
 * account's store as a *box*. A new device has no copy of the account, so it asks a keeper. It shows a *claim*, which
 * is a hash of the secret. The keeper answers with the box that fits, and the device then recovers with the phrase as
 * usual.
 */
import type { Store } from "@lattice/kernel";
import { advice, coded, codeIn, equalBytes, LatticeError, reason, reasonOf, type Hash } from "@lattice/model";
import type { Named } from "../../../reach/dialler.ts";
import { requestAdmission } from "../joining/request-admission.ts";
import { otherMembers } from "../joining/follow-link.ts";
import { claimOf, openWithPasskey, sealForPasskey, type Passkey } from "../passkeys/passkey-box.ts";
import { claimedBoxes, writeBox } from "../passkeys/stored-boxes.ts";
import type { AccountTasks } from "./background/account-tasks.ts";
import type { OwnAccount } from "./own-account.ts";
import { needsPhrase } from "./phrase-errors.ts";
import { explainForRecovery } from "./sources/explain-for-recovery.ts";
import { sourcesAt } from "./sources/whom-to-ask.ts";

/** A passkey that a page has just read. */
interface ReadPasskey extends Passkey {
  /** Whether a password manager syncs the passkey, so that it outlasts the device that holds it. */
  readonly isSynced: boolean;
}

interface KeeperRequest {
  /** The address of the keeper that a device without the account would ask. */
  readonly keeper: string;
  readonly signal: AbortSignal;
}

interface AddRequest extends KeeperRequest {
  /** The account's phrase. Default: the phrase that is still on this device. */
  readonly phrase?: string | undefined;
}

export class Passkeys {
  readonly #tasks: AccountTasks;
  readonly #own: OwnAccount;

  constructor(tasks: AccountTasks) {
    this.#tasks = tasks;
    this.#own = tasks.parts.own;
  }

  /** Returns what a page needs to create a passkey. Throws if `add` would lack the phrase. */
  prepare(phrase: string | undefined): { genesisHash: Hash; personName: string } {
    const own = this.#own;
    this.#phraseOrThrow(phrase);
    return { genesisHash: own.activeRootOrThrow().genesisHash, personName: own.ports.people.name };
  }

  /**
   * Writes the box, and rehearses a sign-in: it resolves only once the keeper has given the phrase back. It can be
   * repeated. This device deletes its phrase only if the passkey is synced, because any other passkey is lost with its
   * device.
   */
  async add(passkey: ReadPasskey, request: AddRequest): Promise<void> {
    const own = this.#own;
    const root = own.activeRootOrThrow();
    const phrase = this.#phraseOrThrow(request.phrase);
    // The page has created the passkey for the account that `prepare` has named, and this device may have changed its
    // account since.
    if (!equalBytes(root.genesisHash, passkey.genesisHash)) {
      const text = reason`the device has changed its account meanwhile: ${advice("retry", "try again")}`;
      throw new LatticeError("failed-precondition", text);
    }

    const hasBox = this.#phraseFromOwnCopy(passkey) !== undefined;
    if (!hasBox) await writeBox(root, sealForPasskey(phrase, passkey, own.ports.random));
    // This sends the box to the keepers. The teams are included, because a keeper holds an account only for their sake.
    await this.#tasks.settle(...own.teams());

    const keeper = await this.#findKeeper(request);
    // This check syncs with the keeper, so it comes before the request for the box.
    const isKept = await this.#willKeepAccount(keeper, root);
    const fetchedPhrase = await this.#fetchPhrase(passkey, keeper, request.signal);
    if (fetchedPhrase === undefined || !isKept) {
      const text = reason`the keeper has not saved the passkey: ${advice("retry", "try again")} when you are in a team that it holds, or ${advice("confirm-phrase", "write the phrase down")}`;
      throw new LatticeError("unavailable", coded("passkey-not-kept", {}, text));
    }

    // A phrase that is not on this device has come with the request. If it was typed, the user has saved the words.
    if (own.phrase.unsaved === undefined) await own.phrase.confirmIfTyped(phrase);
    if (passkey.isSynced) {
      await own.phrase.notePasskey(passkey.genesisHash, true);
      await own.phrase.deleteUnsaved();
    }
    this.#tasks.noteChange();
  }

  /** Returns the phrase, if this device has a copy of the account with the passkey's box. */
  async openHere(passkey: ReadPasskey): Promise<string | undefined> {
    const phrase = this.#phraseFromOwnCopy(passkey);
    if (phrase !== undefined) await this.#noteOpened(passkey);
    return phrase;
  }

  #phraseFromOwnCopy(passkey: Passkey): string | undefined {
    const copy = this.#own.storeOf(passkey.genesisHash);
    if (copy === undefined) return undefined;
    const boxes = claimedBoxes(copy, claimOf(passkey));
    // Several boxes may fit the claim, and the first one that opens counts.
    return boxes.map((sealed) => this.#openBox(sealed, passkey)).find(Boolean);
  }

  /** Returns the phrase from the keeper's box. Throws `not-found` if the keeper has none for this passkey. */
  async openAtKeeper(passkey: ReadPasskey, request: KeeperRequest): Promise<string> {
    const keeper = await this.#findKeeper(request);
    const phrase = await this.#fetchPhrase(passkey, keeper, request.signal);
    if (phrase === undefined) {
      const text = reason`the keeper has no account for this passkey: choose another passkey, or ${advice("give-phrase", "give the phrase")}`;
      throw new LatticeError("not-found", coded("passkey-unknown", {}, text));
    }
    await this.#noteOpened(passkey);
    return phrase;
  }

  /**
   * Remembers that the phrase has come from a passkey. The app passes it to later calls as plain text, which looks like
   * words that the user has typed.
   */
  async #noteOpened({ genesisHash, isSynced }: ReadPasskey): Promise<void> {
    await this.#own.phrase.notePasskey(genesisHash, isSynced);
    this.#tasks.noteChange();
  }

  /**
   * Looks up the keeper that the request names. If the request has a link instead, this takes the link's first peer
   * other than this node.
   */
  async #findKeeper({ keeper, signal }: KeeperRequest): Promise<Named> {
    const members = await sourcesAt(this.#own, keeper, signal);
    return otherMembers({ members }, this.#own.ports.self)[0];
  }

  /**
   * A keeper may hand out the box now, and still not bring the account back later. So the account must name the keeper,
   * and the keeper must have all writes. It must also be *wanted*: have a token for the account, or hold one of its
   * teams. Otherwise it deletes the account.
   */
  async #willKeepAccount({ peer }: Named, root: Store): Promise<boolean> {
    const { own, keepers } = this.#tasks.parts;
    const lagging = await own.encryption.keepers.untold(root);
    return (
      own.ports.membership.isKeeper(root, peer) &&
      keepers.isWanted(peer) &&
      !lagging.some((each) => equalBytes(each, peer))
    );
  }

  /**
   * The claim travels in a request to join, which admits nobody. Undefined if the keeper has no box that the passkey
   * opens.
   */
  async #fetchPhrase(passkey: Passkey, keeper: Named, signal: AbortSignal): Promise<string | undefined> {
    const { self, clock, reach } = this.#own.ports;
    const { genesisHash } = passkey;
    const contact = { genesisHash, inviter: keeper.peer, addresses: keeper.addresses };
    // The request must show an invite or a *tag*, the hash by which a store recognizes a phrase. It shows the genesis
    // hash as a tag, which fits no phrase. So a keeper without the box refuses, as it would a recovery with an unknown
    // phrase.
    const credentials = {
      recoveryTag: genesisHash,
      passkeyClaim: claimOf(passkey),
    };
    // Nobody joins, so the request has no name and no addresses.
    const asker = { self, clock, dialler: reach.dialler, nodeName: "", addresses: [], signal };
    try {
      const { grant } = await requestAdmission(contact, { ...asker, credentials });
      return this.#openBox(grant.passkeyBox, passkey);
    } catch (error) {
      // `invite-invalid` is that refusal. `explainForRecovery` rethrows any other error.
      return codeIn(reasonOf(error))?.code === "invite-invalid" ? undefined : explainForRecovery(error);
    }
  }

  /** A phrase counts only if it belongs to the account that the passkey was made for. */
  #openBox(sealed: Uint8Array | undefined, passkey: Passkey): string | undefined {
    const phrase = sealed && openWithPasskey(sealed, passkey);
    if (phrase === undefined) return undefined;
    return equalBytes(this.#own.genesisOf(phrase).hash, passkey.genesisHash) ? phrase : undefined;
  }

  /**
   * Returns the account's phrase: the given one, or else the one that is still on this device. A missing or ended
   * account is reported first, because giving the phrase would not help then.
   */
  #phraseOrThrow(given: string | undefined): string {
    const own = this.#own;
    own.activeRootOrThrow();
    const phrase = given ?? own.phrase.unsaved;
    if (phrase === undefined)
      throw needsPhrase("a passkey gets a copy of the phrase, which has left this device");
    own.phrase.assert(phrase);
    return phrase;
  }
}
