/**
 * The steps with which a node's settings switch from one account to another, and back (accounts.md). Core of `Move`.
 *
 * Each step is one write, and the node may crash after any of them. So the old settings are saved first, as a
 * `PendingMove`, and deleted last. The next start then goes back, unless the new account has admitted the device.
 */
import type { AccountSettings, PendingMove } from "./pending-move.ts";

export type SwitchStep =
  | { readonly kind: "set-move"; readonly move: PendingMove | undefined }
  | { readonly kind: "set-account"; readonly accountHex: string | undefined }
  /** An *unsaved* phrase stays on the device until the user has confirmed their copy. */
  | { readonly kind: "set-unsaved-phrase"; readonly phrase: string | undefined }
  /** The public key of the phrase that the node adds to new teams. */
  | { readonly kind: "set-phrase-key"; readonly phraseKey: Uint8Array | undefined }
  /** Deletes the copy of the account that the settings name. */
  | { readonly kind: "discard-account" };

export interface SwitchFacts {
  /** The account that the settings name now. */
  readonly accountHex: string | undefined;
  /**
   * This node's copy of that account. `unadmitted`: there is no copy, or its log does not admit this device.
   * `not-open`: the copy cannot be read, as when it is damaged.
   */
  readonly copy: "admitted" | "unadmitted" | "not-open";
}

export function stepsToSwitch(move: PendingMove, next: AccountSettings): SwitchStep[] {
  return [
    { kind: "set-move", move },
    { kind: "set-account", accountHex: next.accountHex },
    { kind: "set-unsaved-phrase", phrase: next.unsavedPhrase },
    { kind: "set-phrase-key", phraseKey: next.phraseKey },
  ];
}

/** Empty if the new account has or may have admitted this device, because the move must then finish. */
export function stepsToGoBack(move: PendingMove, { accountHex, copy }: SwitchFacts): SwitchStep[] {
  const hasSwitched = accountHex !== move.accountHex;
  // A copy that is not open may have admitted this device, so it must not be discarded.
  if (hasSwitched && copy !== "unadmitted") return [];
  return [
    ...(hasSwitched ? [{ kind: "discard-account" } as const] : []),
    { kind: "set-phrase-key", phraseKey: move.phraseKey },
    { kind: "set-unsaved-phrase", phrase: move.unsavedPhrase },
    { kind: "set-account", accountHex: move.accountHex },
    { kind: "set-move", move: undefined },
  ];
}
