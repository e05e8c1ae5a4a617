/**
 * Compares a snapshot with the writes that it has replaced, by replaying an archive (pruning.md §7). Driver.
 *
 * It gives a verdict only if the archive has exactly the writes that the snapshot adds, this node can read them, and no revocation
 * can have judged them differently on the snapshot's author. So a difference is a bug or a forgery, never an accident of timing.
 */
import { equalBytes, type Intention, type IntentionId } from "@lattice/model";
import { MemoryStorage, type Storage } from "@lattice/storage";
import type { StateReader, StoreType } from "@lattice/store";
import { cipherOf } from "../base/cipher.ts";
import type { Pacer } from "../base/pacer.ts";
import { StepBudget } from "../base/step-budget.ts";
import { appTable, stateTables } from "../base/tables.ts";
import type { Store } from "../driver/store.ts";
import { WitnessLog } from "../log/log.ts";
import type { Snapshot } from "../log/snapshot.ts";
import { decodeOps } from "../state/decode-ops.ts";
import { MissingType } from "../state/missing-type.ts";
import { PoisonReason } from "../state/poison-reasons.ts";
import { Projection } from "../state/projection.ts";
import { partOpener } from "../state/snapshot-loader.ts";
import { inSteps } from "./in-steps.ts";

export type AuditVerdict = "same" | "different" | "unknown";

/** The archive must begin at the checkpoint that the store's own builds on. */
export async function auditSnapshot(
  store: Store,
  archive: Storage,
  signal?: AbortSignal,
): Promise<AuditVerdict> {
  const { type, outerRoles: roles, place } = store;
  const snapshot = store.log.snapshot!;
  const log = new WitnessLog(archive);
  const pacer = store.pacer(signal);
  if (type instanceof MissingType || !(await hasExactly(log, snapshot, pacer))) return "unknown";
  const tables = stateTables(type);
  const draft = place?.openDraftState?.(tables);
  try {
    const storage = draft?.storage ?? new MemoryStorage({ tables });
    const isCovered = (id: IntentionId): boolean => snapshot.coverage.covers(log.get(id)!.intention);
    using projection = new Projection({ storage, log, type: restricted(type, isCovered), roles });
    for (; projection.isBehind; await pacer.pause()) {
      projection.step();
      await storage.flush();
    }
    if (projection.missingSchema !== undefined || projection.layout !== snapshot.manifest.layout)
      return "unknown";
    if (await hasRows(snapshot, { read: projection.app, store, pacer })) return "same";
    const hasDoubts = Iterator.from(log.ids()).some(
      (id) =>
        isCovered(id) &&
        (isInDoubt(projection.poisonReason(id)) || mayHaveBeenLocked(store, log.get(id)!.intention)),
    );
    return hasDoubts || hasNewCut(store, log.snapshot) ? "unknown" : "different";
  } finally {
    await draft?.discard();
  }
}

/** A log has the whole chain before each of its writes. So if it has the end of each span, only a hidden fork changes the count. */
async function hasExactly(log: WitnessLog, { coverage }: Snapshot, pacer: Pacer): Promise<boolean> {
  const base = log.coverage!;
  if (!coverage.includes(base)) return false;
  if (!coverage.spans().every(({ last }) => base.covers(last) || log.wseqOf(last.id) !== undefined))
    return false;
  let { count } = base;
  for (let wseq = 2; wseq <= log.head.wseq; await pacer.pause()) {
    for (const budget = new StepBudget(); wseq <= log.head.wseq && !budget.isSpent; wseq++) {
      const { intention } = log.at(wseq);
      if (coverage.covers(intention)) count += 1;
      budget.spendOnRow(intention.body.length);
    }
  }
  return count === coverage.count;
}

function restricted(type: StoreType, isWanted: (id: IntentionId) => boolean): StoreType {
  return {
    ...type,
    apply: (tx, op) => (isWanted(op.id) ? type.apply(tx, op) : []),
    applyCut: (tx, op) => (isWanted(op.id) ? (type.applyCut?.(tx, op) ?? []) : []),
    undo: undefined,
  };
}

/** The snapshot must have each row of the state that is not obsolete, and no other than the state's. Both are sorted. */
async function hasRows(
  snapshot: Snapshot,
  { read, store: { type, id }, pacer }: { read: StateReader; store: Store; pacer: Pacer },
): Promise<boolean> {
  for (const table of type.tables) {
    const rows = snapshot.rowsOf(appTable(table), partOpener(type, id))[Symbol.iterator]();
    let next = rows.next();
    for (const row of inSteps(read.table(table))) {
      if (row === undefined) await pacer.pause();
      else if (next.done !== true && equalBytes(next.value[0], row[0])) {
        if (!equalBytes(next.value[1], row[1])) return false;
        next = rows.next();
      } else if (type.isObsolete?.({ table, key: row[0], value: row[1] }, read) !== true) return false;
    }
    if (next.done !== true) return false;
  }
  return true;
}

/** The snapshot's author may have had a key that this node lacks, or may not have heard that a role has ended. That needs no cut. */
function isInDoubt(reason: string | undefined): boolean {
  return reason === PoisonReason.locked || reason === PoisonReason.cut;
}

/** A checkpoint waits only for the keys of present writers, so its author may have lacked one that this node has. */
function mayHaveBeenLocked(store: Store, write: Intention): boolean {
  if (cipherOf(store) === undefined || decodeOps(write)?.op.oneofKind !== "app") return false;
  const { terms = [] } = store.outerRoles?.standingOf?.(write.author) ?? {};
  return terms.some(({ revocations }) => revocations.some(({ role }) => !store.roster.gives(role, "write")));
}

/** A snapshot does not say which of the cuts since its basis its author had. */
function hasNewCut({ system }: Store, basis: Snapshot | undefined): boolean {
  return Iterator.from(system.ops()).some(
    ({ id, op }) => op?.op.oneofKind === "cut" && basis?.hasSystemOp(id) !== true,
  );
}
