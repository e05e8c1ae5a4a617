/** The version of this code, and the one rule for the versions of other machines. */
export const VERSION = "0.7.0";

/** Users update one machine at a time, so each release works with the one before it. */
export const PREVIOUS_RELEASE = "0.6";

/**
 * Says whether a machine that names this version must be updated before it may talk to this one. A newer release
 * is never too old: its own check decides. A text that names no release, such as an empty one, is too old.
 */
export function isTooOld(version: string): boolean {
  const [major, minor] = numbersOf(version);
  const [majorMin, minorMin] = numbersOf(PREVIOUS_RELEASE);
  return major === majorMin ? minor < minorMin : major < majorMin;
}

function numbersOf(version: string): [major: number, minor: number] {
  const [, major = 0, minor = 0] = /^(\d+)\.(\d+)/.exec(version) ?? [];
  return [Number(major), Number(minor)];
}
