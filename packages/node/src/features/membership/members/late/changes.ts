/** The changes of members and phrases that only a user's call starts, so a page loads them on first use. */
export { PhraseReplacement } from "../../people/phrase-replacement.ts";
export { RoleChanges, stayedWithoutOwnKeys } from "../role-changes.ts";
