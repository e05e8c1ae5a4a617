/** Gives a passkey a copy of the account's phrase, and gets that back (accounts.md). Service. */
import { advice, coded, codeIn, equalBytes, LatticeError, reason, reasonOf, type Hash } from "@lattice/model";
import { isAccountKept } from "../account/account-status.ts";
import { needsPhrase } from "../account/own-account.ts";
import { blameKeeper } from "../account/recovery.ts";
import { sourcesOfAccount } from "../account/sources/whom-to-ask.ts";
import type { Upkeep } from "../account/upkeep.ts";
import { askAdmins } from "../joining/ask-admins.ts";
import { otherMembers } from "../joining/follow-link.ts";
import { claimOf, openWithPasskey, sealForPasskey, type Passkey } from "./passkey-box.ts";
import { claimedBox, writeBox } from "./stored-boxes.ts";

interface Asking {
  /** The one that a device without the account would ask. */
  readonly keeper: string;
  readonly signal: AbortSignal;
}

interface Adding extends Asking {
  /** Default: the one on this device. */
  readonly phrase?: string | undefined;
  /** Whether the passkey outlasts its device. Only then is the phrase deleted here. */
  readonly isSynced: boolean;
}

export class Passkeys {
  readonly #upkeep: Upkeep;

  constructor(upkeep: Upkeep) {
    this.#upkeep = upkeep;
  }

  /** Returns what a new passkey needs. Throws if `add` would lack the phrase, so that no useless passkey is made. */
  prepare(phrase: string | undefined): { genesisHash: Hash; personName: string } {
    const { own } = this.#upkeep.parts;
    this.#phrase(phrase);
    return { genesisHash: own.active().genesisHash, personName: own.ports.people.name };
  }

  /** Resolves once the keeper has given the phrase back, as at a sign-in. It can be repeated. */
  async add(passkey: Passkey, adding: Adding): Promise<void> {
    const { own } = this.#upkeep.parts;
    const [root, phrase] = [own.active(), this.#phrase(adding.phrase)];
    if (!equalBytes(root.genesisHash, passkey.genesisHash)) {
      const text = reason`the device has changed its account meanwhile: ${advice("retry", "try again")}`;
      throw new LatticeError("failed-precondition", text);
    }
    if (this.openHere(passkey) === undefined)
      await writeBox(root, sealForPasskey(phrase, passkey, own.ports.random));
    await this.#upkeep.settle(...own.teams());
    const isTold = await own.encryption.keepers.tell(root);
    if (
      (await this.#fetch(passkey, adding)) === undefined ||
      !(isTold || (await isAccountKept(this.#upkeep.parts)))
    ) {
      const text = reason`the keeper does not have the passkey yet: ${advice("retry", "try again")}, or ${advice("confirm-phrase", "write the phrase down")}`;
      throw new LatticeError("unavailable", coded("passkey-not-kept", {}, text));
    }
    if (adding.isSynced) await own.confirmPhrase(phrase);
    this.#upkeep.noteChange();
  }

  /** Undefined unless this device has the box. */
  openHere(passkey: Passkey): string | undefined {
    const copy = this.#upkeep.parts.own.ports.catalog.byGenesis(passkey.genesisHash)?.store;
    return this.#open(copy && claimedBox(copy, claimOf(passkey)), passkey);
  }

  async openAtKeeper(passkey: Passkey, asking: Asking): Promise<string> {
    const phrase = await this.#fetch(passkey, asking);
    if (phrase !== undefined) return phrase;
    const text = reason`the keeper has no account for this passkey: choose another passkey, or ${advice("give-phrase", "give the phrase")}`;
    throw new LatticeError("not-found", coded("passkey-unknown", {}, text));
  }

  async #fetch(passkey: Passkey, asking: Asking): Promise<string | undefined> {
    const [{ own }, { genesisHash }] = [this.#upkeep.parts, passkey];
    const { self, clock, reach } = own.ports;
    const members = await sourcesOfAccount(own, undefined, asking);
    const [{ peer: inviter, addresses }] = otherMembers({ members }, self);
    const shown = { secret: new Uint8Array(0), recoveryTag: genesisHash, passkeyClaim: claimOf(passkey) };
    const asker = { self, clock, dialler: reach.dialler, nodeName: "", addresses: [], signal: asking.signal };
    try {
      const { grant } = await askAdmins(
        { genesisHash, inviter, addresses },
        { ...asker, credentials: () => shown },
      );
      return this.#open(grant.passkeyBox, passkey);
    } catch (error) {
      return codeIn(reasonOf(error))?.code === "invite-invalid" ? undefined : blameKeeper(error);
    }
  }

  #open(sealed: Uint8Array | undefined, passkey: Passkey): string | undefined {
    const phrase = sealed && openWithPasskey(sealed, passkey);
    const { own } = this.#upkeep.parts;
    return phrase !== undefined && equalBytes(own.genesisOf(phrase).hash, passkey.genesisHash)
      ? phrase
      : undefined;
  }

  #phrase(given: string | undefined): string {
    const { own } = this.#upkeep.parts;
    own.active();
    const phrase = given ?? own.unsavedPhrase;
    if (phrase === undefined)
      throw needsPhrase("a passkey gets a copy of the phrase, which has left this device");
    own.assertPhrase(phrase);
    return phrase;
  }
}
