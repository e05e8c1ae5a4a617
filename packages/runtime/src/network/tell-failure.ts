import type { Log } from "@lattice/model";

/** Tells a program of a failure that no call of it reports. */
export function tellFailure(text: string, log: Log | undefined): void {
  if (log === undefined) process.emitWarning(text, "LatticeWarning");
  else log("error", text);
}

/** Words for a last sync that has left writes behind. The close succeeds, because a caller that repeats its job would write twice. */
export function notSyncedText(cause: string): string {
  return `writes are saved here, not synced: ${cause}`;
}
