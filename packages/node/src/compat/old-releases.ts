/**
 * For releases 0.1 and 0.2, which cannot be recognized by the version in their hello. Release 0.1 sends neither a
 * version nor a level. Release 0.2 calls itself 0.1.0.
 */

/** What a member has said about its software in a hello. */
interface Software {
  readonly level: number;
  readonly version?: string | undefined;
}

/** Such a member sends no receipts, knows neither files nor the frame `leave`, and cannot delete a store. */
export function isRelease01(software: Pick<Software, "level"> | undefined): boolean {
  return software?.level === 0;
}

/** The version to show to people; empty if it is unknown. */
export function versionOf(software: Software | undefined): string {
  if (isRelease01(software)) return "0.1";
  return software?.version === "0.1.0" ? "0.2" : (software?.version ?? "");
}
