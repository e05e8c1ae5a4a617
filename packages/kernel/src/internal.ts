/** Names that only Lattice's own packages need. This entry is not published and promises nothing. */
export { RootRoles } from "./core/root-roles.ts";
export { changesMembers } from "./core/roster.ts";
export { assertAdmin } from "./driver/assert-admin.ts";
export { isWithinCut } from "./driver/revoke.ts";
export type { SharedStore } from "./driver/shared-store.ts";
export { stateOf } from "./driver/state.ts";
export { blockError, blockReason, listNames } from "./gate/block-error.ts";
export type { BlockOf } from "./gate/block.ts";
export type { ExportContent } from "./history/export-content.ts";
export type { Feed, Greeting } from "./history/feed.ts";
export type { Mark, SharedHistory } from "./history/history.ts";
export type { HistoryRecord, HistoryStep, LocalHistory } from "./history/local-history.ts";
export { lostLog } from "./log/lost-log.ts";
export { decodePayload } from "./state/payload.ts";
export { MissingType } from "./state/missing-type.ts";
export { roleName } from "@lattice/systemstore";
