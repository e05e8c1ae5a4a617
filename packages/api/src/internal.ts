/**
 * The handlers that the leading tab of a page serves too, so that a page and a daemon check and answer alike. This entry
 * promises nothing to other programs.
 *
 * Each handler is a function of a node and a plain request. Its file imports the daemon's messages only as types, because
 * their classes would make every page much larger.
 */
export { call, eventsOf, methodOf, untilDataSynced, untilFirstSync } from "./calls/call-handlers.ts";
export { gapOf, hasDataMoved } from "./calls/moving-data.ts";
export { callAt, restoreStore } from "./calls/past-handlers.ts";
export { filesOf, freeFiles, putChunk, putFile, readFile } from "./files/content-handlers.ts";
export { loadNotices } from "./notices/load-notices.ts";
export { betweenSwitches } from "./operations/between-switches.ts";
export { OPERATIONS, runOperation } from "./operations/run-operation.ts";
export { toStore } from "./stores/store-message.ts";
export { findTeam } from "./teams/find-team.ts";
export { openData, resolveTeam, teamOf, untilData } from "./teams/resolve-team.ts";
