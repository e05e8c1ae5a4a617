/**
 * For the join protocol as release 0.4 has fixed it. A keeper that lacks a store refuses with the code of a wrong invite
 * and no further field, so only its text identifies that. Newcomers compare the text, so it must not change.
 */
export const KEEPER_LACKS_STORE = "the keeper does not know this invite or phrase: ask for a new invite";
