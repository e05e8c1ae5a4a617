import type { Hash, Reason } from "@lattice/model";

/** What a user gives to move a device, with its teams and private tables, from its present account into another one. */
export interface MoveRequest {
  /**
   * The recovery phrase of the new account. The move gives that account all teams and the old phrase, so the user must
   * prove that it is their own.
   */
  readonly phrase: string;
  /**
   * The phrase of the present account. It is needed because the new phrase ranks below this device in its teams, and
   * could not remove it after a theft. Default: the one that is still on this device.
   */
  readonly oldPhrase?: string | undefined;
  /** Goes on without the old phrase, with private tables that may be incomplete, and without circles. */
  readonly force?: boolean | undefined;
  readonly signal: AbortSignal;
}

export interface RenewalRequest extends Pick<MoveRequest, "force" | "signal"> {
  /** The words of the phrase that is to end. Without them, it stays wherever it outranks this device. */
  readonly oldPhrase?: string | undefined;
}

export interface MoveOrRenewal extends Omit<MoveRequest, "phrase"> {
  /** An implicit account follows a link without the phrase of the new account. `linked` then names that account. */
  readonly phrase?: string | undefined;
  readonly linked?: Hash;
  /**
   * The user moves only to get a new phrase. So this device has just generated `phrase`, and
   * keeps it until the user has saved it.
   */
  readonly isRenewal?: boolean;
}

/** What a step needs of `Move`, which itself loads the steps. */
export interface Mover {
  run(request: MoveOrRenewal, enter: () => Promise<unknown>): Promise<{ warnings: Reason[] }>;
}
