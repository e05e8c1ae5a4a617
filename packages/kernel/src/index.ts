export { assertMayUseSchema } from "./agreement.ts";
export * from "#on-disk";
export { admit, parseRole, type RoleName } from "./admit.ts";
export { inPastOf, parentsOf } from "./causal-past.ts";
export { createGenesis, parseGenesis, verifyGenesis, type NewGenesis } from "./genesis.ts";
export {
  decodeIdentity,
  encodeIdentity,
  unsealSeed,
  type ExportedIdentity,
  type SealedIdentity,
} from "./exported-identity.ts";
export { durableTips } from "./durable-tips.ts";
export { encodeMessage } from "./encode-message.ts";
export type { FingerprintTree } from "./fingerprint-tree.ts";
export { latestAccepted, type Offered } from "./ingest.ts";
export { emptyReport, type IngestReport } from "./ingest-report.ts";
export type { Floating } from "./floating.ts";
export { WitnessLog, type Fork } from "./log.ts";
export { type Witnessed } from "./records.ts";
export type { OfferedLog } from "./offered-log.ts";
export type { DirectoryPlaceOptions } from "./directory-place.ts";
export type { OpenStoreOptions } from "./open-store-in-directory.ts";
export { openStoreAt, type OpenStoreAtOptions } from "./open-store.ts";
export { toBatches, type Batch } from "./outgoing.ts";
export type { DraftState, StorePlace } from "./place.ts";
export type { Pipelined, PipelinedCall } from "./pipeline.ts";
export { ownRole } from "./call-permission.ts";
export { decodeOps } from "./decode-ops.ts";
export type { Posted, PresenceBoard } from "./presence-board.ts";
export type { Projected } from "./projection.ts";
export type { TableSum } from "./state-ledger.ts";
export { rebuildStore, type RebuildOptions, type RebuiltLog } from "./rebuild.ts";
export {
  assertEffect,
  assertOutranks,
  cutTips,
  revoke,
  writeCut,
  writeRevocation,
  writeStepDown,
} from "./revoke.ts";
export { describePoison, PoisonReason } from "./poison-reasons.ts";
export { Replica, type Outcome, type ReplicaOptions } from "./replica.ts";
export type { StoreListener } from "./announcer.ts";
export { Store, type StoreOptions } from "./store.ts";
export { syncStores } from "./sync-stores.ts";
export { LOG_TABLES, stateTables } from "./tables.ts";
export type { Tip } from "./tips.ts";
export { verifyStore, type Verification, type VerifyOptions } from "./verify.ts";
export type { UpkeepOptions, UpkeepProgress } from "./upkeep.ts";
export { StepBudget } from "./step-budget.ts";
// Nodes tell each other their level in sessions.
export { STORE_LEVEL } from "@lattice/systemstore";
export type { Redating, Tail } from "./withheld.ts";
// Ids are bytes. This is their text form, as everywhere in Lattice.
export { idText } from "@lattice/model";
