/** Gives a passkey a copy of the account's phrase, and gets that back (accounts.md). Service. */
import { advice, coded, codeIn, equalBytes, LatticeError, reason, reasonOf, type Hash } from "@lattice/model";
import type { Named } from "../../../reach/dialler.ts";
import { needsPhrase } from "./own-account.ts";
import { blameKeeper } from "./recovery.ts";
import { sourcesOfAccount } from "./sources/whom-to-ask.ts";
import type { AccountTasks } from "./background/account-tasks.ts";
import { askAdmins } from "../joining/ask-admins.ts";
import { otherMembers } from "../joining/follow-link.ts";
import { claimOf, openWithPasskey, sealForPasskey, type Passkey } from "../passkeys/passkey-box.ts";
import { claimedBoxes, writeBox } from "../passkeys/stored-boxes.ts";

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
  readonly #tasks: AccountTasks;

  constructor(tasks: AccountTasks) {
    this.#tasks = tasks;
  }

  /** Returns what a new passkey needs. Throws if `add` would lack the phrase, so that no useless passkey is made. */
  prepare(phrase: string | undefined): { genesisHash: Hash; personName: string } {
    const { own } = this.#tasks.parts;
    this.#phrase(phrase);
    return { genesisHash: own.active().genesisHash, personName: own.ports.people.name };
  }

  /** Resolves once the keeper has given the phrase back, as at a sign-in. It can be repeated. */
  async add(passkey: Passkey, adding: Adding): Promise<void> {
    const { own, keepers } = this.#tasks.parts;
    const root = own.active();
    const phrase = this.#phrase(adding.phrase);
    if (!equalBytes(root.genesisHash, passkey.genesisHash)) {
      const text = reason`the device has changed its account meanwhile: ${advice("retry", "try again")}`;
      throw new LatticeError("failed-precondition", text);
    }
    if (this.openHere(passkey) === undefined)
      await writeBox(root, sealForPasskey(phrase, passkey, own.ports.random));
    await this.#tasks.settle(...own.teams());
    const keeper = await this.#find(adding);
    const untold = await own.encryption.keepers.untold(root);
    const isKept =
      own.ports.membership.isKeeper(root, keeper.peer) &&
      keepers.isWanted(keeper.peer) &&
      !untold.some((each) => equalBytes(each, keeper.peer));
    if ((await this.#fetch(passkey, keeper, adding.signal)) === undefined || !isKept) {
      const text = reason`the keeper has not saved the passkey: ${advice("retry", "try again")} when you are in a team that it holds, or ${advice("confirm-phrase", "write the phrase down")}`;
      throw new LatticeError("unavailable", coded("passkey-not-kept", {}, text));
    }
    if (adding.isSynced) await own.confirmPhrase(phrase);
    this.#tasks.noteChange();
  }

  /** Undefined unless this device has the box. */
  openHere(passkey: Passkey): string | undefined {
    const copy = this.#tasks.parts.own.ports.catalog.byGenesis(passkey.genesisHash)?.store;
    return (
      copy &&
      claimedBoxes(copy, claimOf(passkey))
        .map((sealed) => this.#open(sealed, passkey))
        .find(Boolean)
    );
  }

  async openAtKeeper(passkey: Passkey, asking: Asking): Promise<string> {
    const phrase = await this.#fetch(passkey, await this.#find(asking), asking.signal);
    if (phrase !== undefined) return phrase;
    const text = reason`the keeper has no account for this passkey: choose another passkey, or ${advice("give-phrase", "give the phrase")}`;
    throw new LatticeError("not-found", coded("passkey-unknown", {}, text));
  }

  async #find(asking: Asking): Promise<Named> {
    const { own } = this.#tasks.parts;
    return otherMembers({ members: await sourcesOfAccount(own, undefined, asking) }, own.ports.self)[0];
  }

  async #fetch(
    passkey: Passkey,
    { peer: inviter, addresses }: Named,
    signal: AbortSignal,
  ): Promise<string | undefined> {
    const { own } = this.#tasks.parts;
    const { genesisHash } = passkey;
    const { self, clock, reach } = own.ports;
    const shown = { secret: new Uint8Array(0), recoveryTag: genesisHash, passkeyClaim: claimOf(passkey) };
    const asker = { self, clock, dialler: reach.dialler, nodeName: "", addresses: [], signal };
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
    const { own } = this.#tasks.parts;
    return phrase !== undefined && equalBytes(own.genesisOf(phrase).hash, passkey.genesisHash)
      ? phrase
      : undefined;
  }

  #phrase(given: string | undefined): string {
    const { own } = this.#tasks.parts;
    own.active();
    const phrase = given ?? own.unsavedPhrase;
    if (phrase === undefined)
      throw needsPhrase("a passkey gets a copy of the phrase, which has left this device");
    own.assertPhrase(phrase);
    return phrase;
  }
}
