/**
 * The requests for a *move*, in which a device takes its teams and private tables into another account of its user. A
 * *renewal* is a move into a new account, made only to replace the recovery phrase (accounts.md).
 */
import type { Hash, Reason } from "@lattice/model";

export interface MoveRequest {
  /**
   * The recovery phrase of the new account. The move gives that account all teams and the old phrase, so the user must
   * prove that it is their own.
   */
  readonly phrase: string;
  /**
   * The phrase of the present account. A key can remove only younger keys of its person, and the new phrase enters the
   * teams after this device. So only the old phrase could remove this device after a theft. Default: the phrase that is
   * still on this device.
   */
  readonly oldPhrase?: string | undefined;
  /** Goes on without the old phrase, with incomplete private tables, and even if the user loses a circle. */
  readonly force?: boolean | undefined;
  readonly signal: AbortSignal;
}

export interface RenewalRequest extends Pick<MoveRequest, "force" | "signal"> {
  /**
   * The words of the phrase that is to end. Without them, it stays in each team that has had it longer than this
   * device.
   */
  readonly oldPhrase?: string | undefined;
}

export interface MoveOrRenewal extends Omit<MoveRequest, "phrase"> {
  /**
   * Undefined if the device follows a link out of an *implicit* account: one that was created without asking the user.
   * Such a move needs no words.
   */
  readonly phrase?: string | undefined;
  /** The genesis hash of the new account. Default: the one that follows from `phrase`. */
  readonly linked?: Hash;
  /** This device has just generated `phrase`, and keeps it until the user has saved it. */
  readonly isRenewal?: boolean;
}

/** The part of `Move` that its steps call. They cannot import that class, because the imports would form a cycle. */
export interface Mover {
  run(request: MoveOrRenewal, enter: () => Promise<unknown>): Promise<{ warnings: Reason[] }>;
}
