/** `#session-code` in Node, where it is always there. browser.ts has the same exports. */
import * as code from "./session-code.ts";

/** Must not be called before `loadSessionCode` has ended. */
export function sessionCode(): typeof code {
  return code;
}

/** Undefined if the code is there. Can be called again after a failure. */
export function loadSessionCode(): Promise<void> | undefined {
  return undefined;
}

export function hasSessionCode(): boolean {
  return true;
}
