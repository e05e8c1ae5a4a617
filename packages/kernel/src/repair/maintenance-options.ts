/** The options that `verifyStore` and `rebuildStore` share. */
export interface UpkeepOptions {
  readonly signal?: AbortSignal | undefined;
  /** Called after each step, which is about once a millisecond. */
  readonly onProgress?: ((progress: UpkeepProgress) => void) | undefined;
}

/** How far one stage has come. `check-state` counts rows, and the others count intentions. */
export interface UpkeepProgress {
  readonly stage: "check-log" | "check-state" | "replay" | "copy";
  readonly done: number;
  /** It may grow while the store is written. */
  readonly total: number;
}
