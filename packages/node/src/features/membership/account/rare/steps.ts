/**
 * The steps of an account that only a user's rare call starts, so a page loads them on first use. Nothing here may be
 * needed at a start, in the background, or to join a team. Other code gets them from `#rare-account-steps`.
 */
export { removeDevice } from "../device-removal.ts";
export { deleteAccount } from "../leaving/delete-account.ts";
export { destroyTeam } from "../leaving/destroy-team.ts";
export { leaveTeam } from "../leaving/leave-team.ts";
export { awaitLinked, joinByLink } from "../linking.ts";
export { prepareMove } from "../move/prepare-move.ts";
export { renewPhrase } from "../move/renew-phrase.ts";
export { transferAccount } from "../move/transfer-account.ts";
export { adoptPhrase } from "../own/open-account.ts";
export { recover } from "../recovery.ts";
export { saveAccount } from "../save-account.ts";
