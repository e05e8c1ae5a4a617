/** What a node makes of a refusal. */
import type { sync } from "@lattice/proto";
import { REASON_CHARS_MAX } from "./limits.ts";

/** The code of the refusal that a former member gets. */
export const REMOVED = "removed";
/** The peer must be updated. This code is never sent, and says nothing about the peer's copy or this node's membership. */
export const OUTDATED = "outdated";

/** Release 0.6 sends no `Refused.name`, and recognizes these refusals by their texts. So they must not change. */
export const REFUSAL_TEXTS = {
  withdrawn: "the invite was withdrawn: ask for a new one",
  unknownStore: "the keeper does not know this invite or phrase: ask for a new invite",
  quota: "the quota for today is used up",
  level: "this store needs a newer Lattice: update, then join again",
} as const;

/** The name of a refusal of a join or a relay. */
export function refusalName({ name, message }: sync.Refused): string | undefined {
  return name ?? Object.entries(REFUSAL_TEXTS).find(([, text]) => text === message)?.[0];
}

/** For a session. Software below the store's level takes newcomers for strangers, or for cut, so it is not believed. */
export function readRefusal({ code, message, level }: sync.Refused, storeLevel = 0): sync.Refused {
  return level === undefined || level < storeLevel
    ? { code: OUTDATED, message: "it runs an older Lattice than this store needs" }
    : { code, message: message.slice(0, REASON_CHARS_MAX) };
}
