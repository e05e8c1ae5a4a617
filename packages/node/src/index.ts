/** The entry of the package. `NodeCore` is the node that a page runs, and `Node` adds what only a machine needs. */
export * from "#on-disk";
export type { Account } from "./features/membership/account/account.ts";
export type { AccountStatus } from "./features/membership/account/account-status.ts";
export { dataChildName } from "./stores/children/data-child-name.ts";
export { teamWindowMs } from "./stores/children/team-window.ts";
export { LinkReminders } from "./features/membership/account/link-reminders.ts";
export type { RemovalRequest } from "./features/membership/account/removal/removal-plan.ts";
export type { TeamFailure } from "./features/membership/account/teams/team-joiner.ts";
export { checkFiles } from "./features/copies/custody/check-files.ts";
export type { Waited } from "./features/copies/custody/copy-wait.ts";
export type { CustodyReport, PartReport } from "./features/copies/custody/custody.ts";
export { hasAllWrites, type CopyStatus } from "./features/copies/custody/copy-status.ts";
export type { OpenPart } from "./features/copies/custody/family.ts";
export { risksText, riskText } from "./features/copies/custody/risk.ts";
export type { ExportedPart } from "./features/history/backup/exporter.ts";
export { TeamCopier } from "./features/history/copy/team-copier.ts";
export type { NodeEvent, NodeEventKind } from "./events.ts";
export { FILE_PREFIX_BYTES, filePrefix, filePrefixes } from "./features/history/backup/file-prefixes.ts";
export type { NodeFigures, OpenStoreFigures, PeerFigures } from "./features/health/diagnosis/figures.ts";
export {
  Inventory,
  INVENTORY_TABLES,
  type SecretName,
  type Secrets,
  type StoreRow,
} from "./stores/inventory.ts";
export { knowsInvite, whyInviteAdmitsNobody } from "./features/membership/admitting/invite-uses.ts";
export { genesisOfInvite } from "./features/membership/joining/join-method.ts";
export type { MadeInvite } from "./features/membership/people/invite-types.ts";
export { FetchProgress } from "./features/membership/joining/fetch-progress.ts";
export type { JoinStep } from "./features/membership/joining/joining.ts";
export type { KeeperChoice } from "./features/secrecy/keepers/ask-keeper.ts";
export { loadPushClient } from "#push-client";
export type { KeeperStatus } from "./features/secrecy/keepers/keeper-status.ts";
export type { StoreCut } from "./features/membership/members/preview/preview-cut.ts";
export { RoleChanges, stayedWithoutOwnKeys } from "./features/membership/members/role-changes.ts";
export type { NodeFeature } from "./feature.ts";
export { loadRoleChanges } from "#role-changes";
export { loadCircleCalls } from "#circle-calls";
export type { CircleCalls } from "./features/secrecy/circles/circle-calls.ts";
export { hasCircles, loadedCirclesOf, markKeysOf, usedCirclesOf } from "@lattice/keyring";
export { InviteWithdrawal } from "./features/membership/members/uninvite.ts";
export {
  roleOfPerson,
  type RoleOutcome,
  type RoleRequest,
} from "./features/membership/members/role-steps.ts";
export { isOutIndividually, returningKeyOf } from "./features/membership/people/former-keys.ts";
export { isForDevice } from "./features/membership/people/key-invites.ts";
export { moveNoteIn } from "./features/history/copy/move-notes.ts";
export { Node } from "./node.ts";
export { NodeCore } from "./node-core.ts";
export type { NodeOptions, NodeParts } from "./node-parts.ts";
export type { LifecycleStatus } from "./stores/children/child-stores.ts";
export { renameStore } from "./stores/store-name.ts";
export type { Entry } from "./stores/store-catalog.ts";
export type { MemberReadiness, Upgrade } from "./features/health/upgrade/upgrade.ts";
export { conditionOf } from "./stores/invite-condition.ts";
