/** Lets a store type write an earlier state again or take writes back, and counts what it does. Driver. */
import { counted, hlcToMs, idTimestamp, LatticeError, reason, reasonOf } from "@lattice/model";
import type { CommandContext, RestoredItem, RestoreTask } from "@lattice/store";
import { RESTORE_CHANGE_COUNT_MAX, RESTORE_MISSING_COUNT_MAX } from "../base/limits.ts";
import { stateOf } from "../driver/state.ts";
import type { Store } from "../driver/store.ts";

export interface RestoreReport {
  readonly counts: Record<RestoredItem["action"], number>;
  /** The written items that had a conflict then. */
  conflictCount: number;
  /** The first items that are added, changed or deleted. */
  readonly changes: RestoredItem[];
  /** The subjects of the first items whose file is missing. */
  readonly missingFiles: Uint8Array[];
  /** The items that stay as they are, because this device cannot open their values. Absent if there are none. */
  sealedCount?: number;
  /** The items that stay deleted with their parents. Absent if there are none. */
  hiddenCount?: number;
  /** Only a revert has items that keep a later or concurrent change. */
  keptCount: number;
  /** The subjects of the first of them. */
  readonly kept: Uint8Array[];
  /** The last time before the first write. Undefined without a write, or if an earlier one has the same millisecond. */
  undoMs: number | undefined;
}

interface Run {
  readonly dryRun: boolean;
  readonly signal: AbortSignal | undefined;
  /** What to do after a failure, such as "restoring the same time again". */
  readonly repetition: string;
  readonly steps: (context: CommandContext<unknown>) => AsyncIterable<readonly RestoredItem[]>;
}

export function assertRestorable({ type }: Store): void {
  if (type.past?.restore !== undefined) return;
  throw new LatticeError(
    "failed-precondition",
    `a ${type.type} cannot be restored, because its type has no way to write old data again (past.restore): read the old data and write what you need`,
  );
}

export function restoreFrom(
  store: Store,
  { signal, ...task }: RestoreTask & { readonly signal: AbortSignal | undefined },
): Promise<RestoreReport> {
  return runSteps(store, {
    dryRun: task.dryRun,
    signal,
    repetition: "restoring the same time again",
    steps: (context) => store.type.past!.restore!(context, task),
  });
}

export async function runSteps(
  store: Store,
  { dryRun, signal, repetition, steps }: Run,
): Promise<RestoreReport> {
  const { commandContext, whenReadable } = stateOf(store).parts;
  const report = emptyReport();
  const { counts } = report;
  const context = notingUndo(store, commandContext({ signal }), report);
  const pacer = store.pacer(signal);
  try {
    await whenReadable({ signal });
    for await (const items of steps(context)) {
      for (const item of items) add(report, item);
      await pacer.pause();
      await whenReadable({ signal });
    }
  } catch (error) {
    const doneCount = dryRun ? 0 : counts.added + counts.changed + counts.deleted;
    throw doneCount === 0 ? error : stopped(doneCount, repetition, LatticeError.from(error));
  }
  return report;
}

export function emptyReport(): RestoreReport {
  return {
    counts: { added: 0, changed: 0, deleted: 0, unchanged: 0, "missing-file": 0 },
    conflictCount: 0,
    changes: [],
    missingFiles: [],
    keptCount: 0,
    kept: [],
    undoMs: undefined,
  };
}

function notingUndo(
  { log }: Store,
  context: CommandContext<unknown>,
  report: RestoreReport,
): CommandContext<unknown> {
  let hasWritten = false;
  const submit: typeof context.submit = async (payload) => {
    if (hasWritten) return await context.submit(payload);
    hasWritten = true;
    const latestMs = hlcToMs(log.head.maxTimestamp);
    const submitted = await context.submit(payload);
    if (hlcToMs(idTimestamp(submitted.id)) > latestMs) report.undoMs = hlcToMs(idTimestamp(submitted.id)) - 1;
    return submitted;
  };
  return { ...context, submit };
}

function add(report: RestoreReport, item: RestoredItem): void {
  const { action, subject, hadConflict } = item;
  if (item.isSealed === true) {
    report.sealedCount = (report.sealedCount ?? 0) + 1;
    return;
  }
  if (item.isHidden === true) {
    report.hiddenCount = (report.hiddenCount ?? 0) + 1;
    return;
  }
  if (item.keepsLaterChange === true) {
    report.keptCount += 1;
    if (report.kept.length < RESTORE_CHANGE_COUNT_MAX) report.kept.push(subject);
    // It needs no write, but it is not the same as before either.
    if (action === "unchanged") return;
  }
  report.counts[action] += 1;
  if (action === "unchanged") return;
  if (action === "missing-file") {
    if (report.missingFiles.length < RESTORE_MISSING_COUNT_MAX) report.missingFiles.push(subject);
    return;
  }
  if (hadConflict === true) report.conflictCount += 1;
  if (report.changes.length < RESTORE_CHANGE_COUNT_MAX) report.changes.push(item);
}

function stopped(doneCount: number, repetition: string, cause: LatticeError): LatticeError {
  return new LatticeError(
    cause.code,
    reason`stopped after ${counted(doneCount, "change")}; ${repetition} does the rest: ${reasonOf(cause)}`,
    { cause, details: { ...cause.details, count: String(doneCount) } },
  );
}
