/** The changes of members and phrases that only a user's call or a removal starts, so a page loads them on first use. */
export { PhraseReplacement } from "../../people/phrase-replacement.ts";
export { giveHandover } from "../handover/give-handover.ts";
export { takeHandover } from "../handover/take-handover.ts";
export { RoleChanges, stayedWithoutOwnKeys } from "../role-changes.ts";
