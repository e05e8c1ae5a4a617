/**
 * Creates one passkey for an account, however many attempts that takes.
 *
 * A new passkey must be read back, because only that shows which secret a sign-in will get. A failed read proves
 * nothing: the password manager may still be saving the passkey, the user may have cancelled, or they may have deleted
 * it. So the passkey stays, and the next attempt reads it again:
 *
 *   none --create--> created --a further attempt cannot read it--> doubted
 *                       ^--the password manager still has it, or creates another--┘
 */
import { equalBytes } from "@lattice/model";
import {
  createPasskey,
  discardPasskey,
  readPasskey,
  unsupported,
  type NewPasskey,
  type Passkey,
  type PasskeyUser,
  type Prompt,
} from "./authenticator.ts";

type State =
  | { readonly kind: "none" }
  | { readonly kind: "created" | "doubted"; readonly passkey: NewPasskey };

export class PasskeyMaker {
  #state: State = { kind: "none" };

  /** Resolves with the same passkey until `finish` is called, so that the user does not collect passkeys. */
  async make(user: PasskeyUser, prompt: Prompt): Promise<Passkey> {
    const state = this.#stateFor(user);
    if (state.kind === "created") {
      this.#state = { kind: "doubted", passkey: state.passkey };
      return await this.#read(state.passkey, prompt);
    }

    const earlier = state.kind === "doubted" ? state.passkey : undefined;
    const passkey = await createPasskey(user, earlier, prompt);
    this.#state = { kind: "created", passkey };
    return await this.#read(passkey, prompt);
  }

  /** The keeper has confirmed the passkey, so the next call of `make` is meant to add another one. */
  finish(): void {
    this.#state = { kind: "none" };
  }

  /** The device may have moved to another account since the last attempt. */
  #stateFor({ genesisHash }: PasskeyUser): State {
    const state = this.#state;
    const isOfAccount = state.kind !== "none" && equalBytes(state.passkey.genesisHash, genesisHash);
    return isOfAccount ? state : { kind: "none" };
  }

  async #read(created: NewPasskey, prompt: Prompt): Promise<Passkey> {
    const passkey = await readPasskey(created, prompt);
    // A read that has worked does prove something: a passkey without a secret, or whose secret varies, is useless.
    const isUsable = passkey !== undefined && equalBytes(passkey.secret, created.secret ?? passkey.secret);
    if (!isUsable) {
      this.#state = { kind: "none" };
      discardPasskey(created, prompt);
      throw unsupported();
    }
    this.#state = { kind: "created", passkey: created };
    return passkey;
  }
}
