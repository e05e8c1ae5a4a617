export * from "#on-disk";
export type { Account } from "./features/account/account.ts";
export type { AccountStatus, AccountTeam } from "./features/account/account-status.ts";
export { LinkReminders } from "./features/account/link-reminders.ts";
export type { RemovalRequest } from "./features/account/device-removal.ts";
export type { TeamFailure } from "./features/account/team-entry.ts";
export { checkFiles } from "./features/custody/check-files.ts";
export type { Waited } from "./features/custody/copy-wait.ts";
export type { CustodyReport, PartReport } from "./features/custody/custody.ts";
export { hasAllWrites, type Standing } from "./features/custody/standing.ts";
export type { OpenPart } from "./features/custody/family.ts";
export { risksText, riskText, type Risk } from "./features/custody/risk.ts";
export type { ExportedPart } from "./features/backup/exporter.ts";
export type { NodeEvent, NodeEventKind } from "./events.ts";
export { FILE_PREFIX_BYTES, filePrefix, filePrefixes } from "./features/backup/file-prefixes.ts";
export type {
  NodeFigures,
  OpenStoreFigures,
  PeerFigures,
  StoreFigures,
} from "./features/diagnosis/figures.ts";
export { Inventory, INVENTORY_TABLES, type StoreRow } from "./stores/inventory.ts";
export { conditionOf, whyInviteAdmitsNobody, type InviteCondition } from "./features/joining/invites.ts";
export type { MadeInvite, NewInvite } from "./features/joining/create-invite.ts";
export type { JoinStep } from "./features/joining/joining.ts";
export type { KeeperChoice } from "./features/keepers/ask-keeper.ts";
export type { KeeperStatus } from "./features/keepers/keeper-status.ts";
export type { ChildChoice, Closure } from "./features/lifecycle/lifecycle.ts";
export type { Kept } from "./features/members/keep-writes.ts";
export type { CutPreview, StoreCut } from "./features/members/preview-cut.ts";
export { RoleChanges } from "./features/members/role-changes.ts";
export type { RoleOutcome, RoleRequest } from "./features/members/role-steps.ts";
export { hasGoneAlone } from "./features/people/has-gone-alone.ts";
export { PhraseReplacement } from "./features/people/phrase-replacement.ts";
export { isForDevice } from "./features/people/key-invites.ts";
export { Node } from "./node.ts";
export { NodeCore } from "./node-core.ts";
export type { NodeOptions } from "./node-parts.ts";
export type { PeerSync, PeerVerdict } from "./sessions/peer-sync.ts";
export type { StoreHoldings } from "./features/receipts/holdings.ts";
export type { LifecycleStatus } from "./stores/child-stores.ts";
export { renameStore } from "./stores/store-name.ts";
export type { Entry } from "./stores/store-catalog.ts";
export type { MemberReadiness, Upgrade } from "./features/upgrade/upgrade.ts";
export type { UpkeepTask } from "./stores/upkeep.ts";
