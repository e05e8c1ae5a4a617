/** Reads and restores the past of a store. Pages serve these handlers too, and load them on first use. */
import type { Store } from "@lattice/kernel";
import { Past, type ArchiveFinder, type RestoreReport } from "@lattice/kernel/internal";
import { counted, LatticeError } from "@lattice/model";
import type { NodeCore } from "@lattice/node";
import type { daemon } from "@lattice/proto";
import type { WithReasons } from "@lattice/rpc";
import { decodeStoreRequest } from "@lattice/rpc/decoding";
import { openData, resolveTeam, untilData } from "../teams/resolve-team.ts";
import { isRepaired, methodOf } from "./call-handlers.ts";

/** All stores of a node share one bound on scratch states. */
const pasts = new WeakMap<NodeCore, Past>();

const WHO_RESTORES = "to restore a circle, name it on a device that can open its values";
const WHO_REVERTS = "repeat this on a device that is in the circle and can open its values";

export async function callAt(
  node: NodeCore,
  request: daemon.CallAtRequest,
  signal: AbortSignal,
): Promise<WithReasons<Pick<daemon.CallReply, "message" | "warnings">>> {
  const { store, method: name, message, atMs } = request;
  const opened = openData(node, store);
  const method = methodOf(opened, name);
  const { I, O } = method.info;
  await node.noticeClock();
  try {
    const call = { method, request: decodeStoreRequest(I, message, name), atMs: timeOf(atMs), signal };
    const reply = await pastOf(node).query(opened, { ...call, ...archivesOf(node, opened) });
    return { message: O.toBinary(reply), warnings: opened.isOpen ? node.storeWarnings(opened) : [] };
  } catch (cause) {
    const error = LatticeError.from(cause);
    // A rebuild closes the store, and a replay takes long enough to meet one.
    if (error.code !== "closed" && !isRepaired(error, method.kind)) throw cause;
    await untilData(node, store);
    const reopened = resolveTeam(node, store).data.store;
    if (reopened === opened || reopened?.isOpen !== true) throw cause;
    return await callAt(node, request, signal);
  }
}

export async function restoreStore(
  node: NodeCore,
  { store, atMs, prefix, dryRun }: daemon.RestoreStoreRequest,
  signal: AbortSignal,
): Promise<WithReasons<daemon.RestoreStoreReply>> {
  const opened = openData(node, store);
  await node.noticeClock();
  const report = await pastOf(node).restore(opened, {
    atMs: timeOf(atMs),
    prefix,
    dryRun,
    signal,
    ...archivesOf(node, opened),
  });
  await node.settleTimes(opened);
  return {
    ...fieldsOf(report),
    undoMs: BigInt(report.undoMs ?? 0),
    warnings: [
      ...leftOutWarnings(report, WHO_RESTORES),
      ...(opened.isOpen ? node.storeWarnings(opened) : []),
    ],
  };
}

export async function revertWrites(
  node: NodeCore,
  { store, writes, dryRun }: daemon.RevertRequest,
  signal: AbortSignal,
): Promise<WithReasons<daemon.RevertReply>> {
  const opened = openData(node, store);
  await node.noticeClock();
  const report = await pastOf(node).revert(opened, { writes, dryRun, signal });
  await node.settleTimes(opened);
  return {
    ...fieldsOf(report),
    keptCount: report.keptCount,
    kept: report.kept,
    warnings: [...leftOutWarnings(report, WHO_REVERTS), ...(opened.isOpen ? node.storeWarnings(opened) : [])],
  };
}

/** The fields that the replies of a restore and of a revert share. */
function fieldsOf(report: RestoreReport): Omit<daemon.RestoreStoreReply, "undoMs" | "warnings"> {
  const { counts } = report;
  return {
    addedCount: counts.added,
    changedCount: counts.changed,
    deletedCount: counts.deleted,
    unchangedCount: counts.unchanged,
    conflictCount: report.conflictCount,
    missingFileCount: counts["missing-file"],
    changes: report.changes.map(({ subject, action, hadConflict = false }) => ({
      subject,
      action,
      hadConflict,
    })),
    missingFiles: report.missingFiles,
  };
}

function leftOutWarnings({ sealedCount, hiddenCount }: RestoreReport, forCircles: string): string[] {
  const warnings: string[] = [];
  if (sealedCount !== undefined)
    warnings.push(
      `${counted(sealedCount, "row of a circle is", "rows of circles are")} left out: ${forCircles}`,
    );
  if (hiddenCount !== undefined)
    warnings.push(
      `${counted(hiddenCount, "row stays", "rows stay")} deleted with a parent: restore that first`,
    );
  return warnings;
}

function archivesOf(node: NodeCore, store: Store): { findArchive: ArchiveFinder } {
  return {
    findArchive: async (atMs, use) => await node.pruning.readArchive(store, atMs, use),
  };
}

function timeOf(atMs: bigint): number {
  if (atMs === 0n)
    throw new LatticeError("invalid-argument", "no time given: set at_ms to milliseconds since 1970");
  return Number(atMs);
}

function pastOf(node: NodeCore): Past {
  if (!pasts.has(node)) pasts.set(node, new Past());
  return pasts.get(node)!;
}
