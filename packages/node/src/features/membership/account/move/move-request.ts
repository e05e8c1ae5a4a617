/** What a user gives to move a device, with its teams and private tables, from its present account into another one. */
export interface MoveRequest {
  /**
   * The phrase of the new account. It proves that this account is the user's own, whose devices may get the old phrase.
   */
  readonly phrase: string;
  /** The phrase of the present account. Default: the one that is still on this device. */
  readonly oldPhrase?: string | undefined;
  /** Goes on without the old phrase, and with private tables that may be incomplete. */
  readonly force?: boolean | undefined;
  readonly signal: AbortSignal;
}

export interface MoveOrRenewal extends MoveRequest {
  /**
   * The user has lost the old phrase, so this device has just drawn `phrase`, and keeps it until the user has saved it.
   */
  readonly isRenewal?: boolean;
}
