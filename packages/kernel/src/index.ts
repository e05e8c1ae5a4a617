export { LatticeError } from "@lattice/model";
export { assertMayUseSchema } from "./state/agreement.ts";
export * from "#on-disk";
export { admit, parseRole, type RoleName } from "./embed/admit.ts";
export { inPastOf, parentsOf } from "./log/causal-past.ts";
export { createGenesis, parseGenesis, verifyGenesis, type NewGenesis } from "./base/genesis.ts";
export {
  decodeIdentity,
  encodeIdentity,
  unsealSeed,
  type ExportedIdentity,
  type SealedIdentity,
} from "./embed/exported-identity.ts";
export { durableTips } from "./log/durable-tips.ts";
export { encodeMessage } from "./base/encode-message.ts";
export type { FingerprintTree } from "./log/fingerprint-tree.ts";
export type { History } from "./history/history.ts";
export { latestAccepted } from "./ingest/ingest.ts";
export type { Offered } from "./ingest/ingest-context.ts";
export { emptyReport, type IngestReport } from "./ingest/ingest-report.ts";
export type { Floating } from "./ingest/floating.ts";
export { WitnessLog, type Fork } from "./log/log.ts";
export { type Witnessed } from "./log/records.ts";
export type { OfferedLog } from "./log/offered-log.ts";
export type { DirectoryPlaceOptions } from "./embed/directory-place.ts";
export type { OpenStoreOptions } from "./embed/open-store-in-directory.ts";
export type { RestoreOptions } from "./embed/backup/restore-store.ts";
export type { RecreateOptions } from "./embed/recreate-store.ts";
export { noteSynced } from "./embed/embedding.ts";
export { openStoreAt, type OpenStoreAtOptions } from "./driver/open-store.ts";
export { toBatches, type Batch } from "./log/outgoing.ts";
export type { DraftState, StorePlace } from "./base/place.ts";
export type { Pipelined, PipelinedCall } from "./driver/pipeline.ts";
export { ownRole } from "./driver/call-permission.ts";
export { decodeOps } from "./state/decode-ops.ts";
export type { Posted, PresenceBoard } from "./driver/presence-board.ts";
export type { Projected } from "./state/projection.ts";
export type { TableSum } from "./state/state-metadata.ts";
export { rebuildStore, type RebuildOptions, type RebuiltLog } from "./repair/rebuild.ts";
export {
  assertEffect,
  assertOutranks,
  cutTips,
  revoke,
  writeCut,
  writeRevocation,
  writeStepDown,
} from "./driver/revoke.ts";
export type { Block } from "./gate/block.ts";
export type { Action, Gate } from "./gate/gate.ts";
export type { Right, Roster } from "./core/roster.ts";
export type { State } from "./driver/state.ts";
export type { StoreStatus } from "./driver/status.ts";
export { describePoison, PoisonReason } from "./state/poison-reasons.ts";
export { Replica, type Outcome, type ReplicaOptions } from "./core/replica.ts";
export type { StoreListener } from "./driver/announcer.ts";
export { Store, type StoreOptions } from "./driver/store.ts";
export { syncStores } from "./embed/sync-stores.ts";
export { differenceError } from "./compare/state-difference.ts";
export { clockError, redateWrites } from "./embed/wrong-clock.ts";
export { LOG_TABLES, stateTables } from "./base/tables.ts";
export type { Tip } from "./base/tips.ts";
export { verifyStore, type Verification, type VerifyOptions } from "./repair/verify.ts";
export type { UpkeepOptions, UpkeepProgress } from "./repair/maintenance-options.ts";
export { StepBudget } from "./base/step-budget.ts";
// Nodes tell each other their level in sessions.
export { STORE_LEVEL } from "@lattice/systemstore";
export type { Redating, Tail } from "./unsent/withheld.ts";
// Ids are bytes. This is their text form, as everywhere in Lattice.
export { idText } from "@lattice/model";
export type { PubKey, StoreId } from "@lattice/model";
export type { Methods, StoreType } from "@lattice/store";
