/** What a node makes of the refusal of a session. */
import type { sync } from "@lattice/proto";
import { REASON_CHARS_MAX } from "./limits.ts";

/** The code of the refusal that a former member gets. */
export const REMOVED = "removed";
/** Software below the store's level takes newcomers for strangers, or for cut. It is right only about revocations and departures. */
export const OUTDATED = "outdated";
const CREDIBLE = / has (?:left|removed this node from) the store$/;

/** A refusal without a level comes from software that knows level 3 at most. */
export function readRefusal({ code, message, level = 3 }: sync.Refused, storeLevel = 0): sync.Refused {
  return level < storeLevel && !CREDIBLE.test(message)
    ? { code: OUTDATED, message: "it runs an older Lattice than this store needs" }
    : { code, message: message.slice(0, REASON_CHARS_MAX) };
}
