/**
 * The code that is needed only when a user changes members or recovery phrases, or after a device was removed. A web
 * page loads it on first use, so that it starts faster.
 */
export { PhraseReplacement } from "../../people/phrase-replacement.ts";
export { giveHandover } from "../handover/give-handover.ts";
export { takeHandover } from "../handover/take-handover.ts";
export { RoleChanges, stayedWithoutOwnKeys } from "../role-changes.ts";
