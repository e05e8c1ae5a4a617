/**
 * Moves a running etcd into a cluster, with only a short pause of writes.
 *
 * The importer copies etcd's data, and follows its later changes with a watch. Then it stops all writes to etcd
 * (write-fence.ts), sends the rest, and lets the cluster serve clients.
 *
 * Invariants
 *  1. The cluster stores how far the import is, so any importer can continue it.
 *  2. The two sides never both accept writes: the cluster begins to serve only after etcd is fenced, and an
 *     importer lifts its fence only if its last step cannot be applied any more.
 */
import { setTimeout as delay } from "node:timers/promises";
import { EtcdError, EtcdErrors, GrpcCode } from "@lattice/etcd-proto";
import { LatticeError } from "@lattice/model";
import { WatchCompacted } from "../../client/watch.ts";
import { Phase } from "../../gen/lattice/cluster/v1/import.ts";
import { ROUND_MS } from "../limits.ts";
import { importRefusal } from "../target/import-errors.ts";
import { isUnderWay } from "../target/import-rows.ts";
import type { ImportOptions, ImportResult } from "./import-options.ts";
import { openImportParts, type ImportParts } from "./import-parts.ts";
import { ImportRun } from "./import-run.ts";

const HOW_TO_UNFENCE = "run the import again with --switch, or with --abort to go back to etcd";
const STILL_FENCED =
  'etcd still refuses writes because of a switch: to go back to etcd, make sure that no client uses the cluster, then run "etcdctl alarm disarm"';

/**
 * Resolves when the cluster has taken over, also if another importer has completed the import. Once the import has begun, it
 * survives lost connections and compactions.
 */
export async function importEtcd(options: ImportOptions): Promise<ImportResult> {
  await using parts = await openImportParts(options);
  const { target, fence, tell, signal } = parts;
  const source = await connect(parts);
  if (isDone(parts, source)) return await earlierResult(parts);
  if ((await target.clusterId()) === source)
    throw new LatticeError("invalid-argument", "--from and --endpoints name the same cluster");
  if (await ofEtcd(() => fence.isRaisedByOther()))
    tell({ kind: "warning", text: `etcd refuses writes because of an unfinished switch: ${HOW_TO_UNFENCE}` });
  await target.begin(source);
  for (let run = new ImportRun(parts, options), isFirst = true; ; isFirst = false) {
    try {
      if (!isFirst) {
        await delay(ROUND_MS, undefined, { signal });
        await resume(parts, source);
        if (isDone(parts, source)) break;
        run = new ImportRun(parts, options);
      }
      await run.complete();
      break;
    } catch (error) {
      const mayRetry = !signal.aborted && isPassing(error);
      if (!run.hasSentFinish) await liftFence(parts);
      else if (!mayRetry) tell({ kind: "warning", text: `etcd refuses writes: ${HOW_TO_UNFENCE}` });
      if (!mayRetry) throw error;
      tell({ kind: "warning", text: `${(error as Error).message}; trying again` });
    }
  }
  await warnIfUnfenced(parts);
  return { revision: target.revision };
}

/** Empties the cluster, and lets etcd take writes again. */
export async function abortImport(options: ImportOptions): Promise<void> {
  await using parts = await openImportParts(options);
  const { source, target, fence, tell } = parts;
  await warningOfFence(parts, () => takeOver(parts));
  try {
    if ((await source.header()).clusterId !== target.state.source)
      throw new Error("--from names another etcd");
    await fence.liftAll();
  } catch (error) {
    tell({ kind: "warning", text: cannotLift(error) });
  }
  await target.erase();
  await target.step({ oneofKind: "cancel", cancel: {} });
}

async function takeOver({ target }: ImportParts): Promise<void> {
  await target.refresh();
  if (!isUnderWay(target.state)) {
    const why = target.state.phase === Phase.DONE ? "the import is finished" : "the cluster is not importing";
    throw new LatticeError("failed-precondition", `${why}, so there is nothing to abort`);
  }
  await target.begin(target.state.source);
}

/** If `work` fails, the fence must stay: only the administrator can know that no cluster has taken over. */
async function warningOfFence(
  { fence, tell, signal }: ImportParts,
  work: () => Promise<void>,
): Promise<void> {
  try {
    await work();
  } catch (error) {
    // A failure to ask must not hide the first error.
    if (!signal.aborted && (await fence.isRaisedByAny().catch(() => false)))
      tell({ kind: "warning", text: STILL_FENCED });
    throw error;
  }
}

/** Returns the cluster id of etcd. */
async function connect(parts: ImportParts): Promise<bigint> {
  const { source, target } = parts;
  const { clusterId } = await ofEtcd(async () => {
    // Like a snapshot, this needs the role root.
    await source.hasUsersOrRoles();
    return await source.header();
  });
  await warningOfFence(parts, () => target.refresh());
  return clusterId;
}

async function warnIfUnfenced({ fence, tell }: ImportParts): Promise<void> {
  // The cluster serves now, so a failure to ask must not fail the import.
  if (await fence.isRaisedByAny().catch(() => true)) return;
  const text =
    "etcd accepts writes again because its alarm was disarmed, and they are not copied: stop etcd now";
  tell({ kind: "warning", text });
}

async function earlierResult(parts: ImportParts): Promise<ImportResult> {
  const { source, target } = parts;
  const { revision } = target;
  if ((await source.header()).revision > revision) {
    throw new LatticeError(
      "failed-precondition",
      `the import ended at revision ${revision}, and etcd has taken writes since: to move them too, import into a new cluster`,
    );
  }
  await warnIfUnfenced(parts);
  return { revision };
}

async function resume(parts: ImportParts, source: bigint): Promise<void> {
  const { target } = parts;
  await target.refresh();
  if (isDone(parts, source)) return;
  if (!target.isOwn) throw importRefusal("takenOver");
  if ((await parts.source.header()).clusterId !== source) throw importRefusal("otherSource");
  await target.begin(source);
}

function isDone({ target: { state } }: ImportParts, source: bigint): boolean {
  return state.phase === Phase.DONE && state.source === source;
}

async function liftFence({ fence, tell }: ImportParts): Promise<void> {
  await fence.lift().catch((error: unknown) => tell({ kind: "warning", text: cannotLift(error) }));
}

function cannotLift(error: unknown): string {
  return `etcd cannot be checked for the alarm that stops its writes (${(error as Error).message}): if it refuses writes, run "etcdctl alarm disarm"`;
}

/** Says which side an error is from. */
async function ofEtcd<T>(ask: () => Promise<T>): Promise<T> {
  try {
    return await ask();
  } catch (cause) {
    if (cause instanceof LatticeError && !cause.retry && !isPassing(cause)) throw cause;
    const advice = isPassing(cause)
      ? "check --from, and the certificates if it uses TLS"
      : "if it has users, --from-user needs the role root";
    const code = isPassing(cause) ? "unavailable" : "permission-denied";
    throw new LatticeError(code, `cannot read etcd: ${(cause as Error).message}; ${advice}`, { cause });
  }
}

function isPassing(error: unknown): boolean {
  if (error instanceof WatchCompacted) return true;
  if (error instanceof LatticeError) return error.code === "unavailable" || error.code === "timeout";
  if (!(error instanceof EtcdError)) return false;
  const { invalidAuthToken, authOldRevision, tooManyRequests } = EtcdErrors;
  // etcd cancels a watch with the error about its token, and gives only its text, after a prefix.
  if ([invalidAuthToken, authOldRevision, tooManyRequests].some(([, text]) => error.message.endsWith(text)))
    return true;
  return error.code === GrpcCode.UNAVAILABLE || error.code === GrpcCode.DEADLINE_EXCEEDED;
}
