/**
 * Applies the steps of an import.
 *
 * Rules
 *  1. An import begins only in a cluster that never had a key or an op. From then on, only its steps change keys.
 *  2. Only the steps of the latest run count, each once and in order.
 *  3. A step is applied whole, or refused before it has changed anything.
 *  4. Leases, users and roles take effect with the last step. So no lease can expire before clients renew it here.
 */
import { authpb, EtcdError, GrpcCode } from "@lattice/etcd-proto";
import { equalBytes, u64be } from "@lattice/model";
import { REVISION_MAX, verifyChange } from "@lattice/mvcc";
import type { Table } from "@lattice/storage";
import { ROLE_TABLE, USER_TABLE, writeEnabled, writeRevision } from "../../auth/auth-rows.ts";
import { NAME_BYTES_MAX, ROW_BYTES_MAX } from "../../auth/limits.ts";
import {
  Phase,
  StagedRow_Kind as Kind,
  type Auth,
  type Begin,
  type Changes,
  type Finish,
  type ImportState,
  type ImportStep,
  type Position,
  type StagedRow,
} from "../../gen/lattice/cluster/v1/import.ts";
import { LEASE_TTL_MAX } from "../../limits.ts";
import type { BatchParts } from "../../machine/batch-parts.ts";
import { META_TABLE } from "../../machine/meta-rows.ts";
import { decodeLease } from "../../restore/etcd-buckets.ts";
import { nameProblem } from "../../restore/name-problem.ts";
import { readStores, STORES_TABLE } from "../../store/store-rows.ts";
import { ERASED_ROWS_MAX } from "../limits.ts";
import { importRefusal } from "./import-errors.ts";
import { isUnderWay, readImport, stageRow, takeStaged, writeImport } from "./import-rows.ts";

type Parts = Pick<BatchParts, "table" | "keys" | "auth" | "changes">;
/** What a step changes in the state of the import. Undefined if the step is invalid and no error says more. */
type Progress = Partial<ImportState> | EtcdError | undefined;

const START: Position = { main: 2, sub: 0 };
/** The greatest `sub` of a revision: no change can follow it. */
const SUB_LAST = 0xffff_ffff;

export function applyImportStep(parts: Parts, step: ImportStep): ImportState | EtcdError {
  const meta = parts.table(META_TABLE);
  const state = readImport(meta);
  const { run, seq, action } = step;
  if (run === state.run && seq <= state.seq) return state;
  const refusal =
    action.oneofKind === "begin" ? refuseBegin(parts, state, action.begin) : refuseNext(state, step);
  if (refusal !== undefined) return refusal;
  const progress = perform(parts, state, step);
  if (progress === undefined) return importRefusal("invalidStep");
  if (progress instanceof EtcdError) return progress;
  const after = { ...state, ...progress, run, seq, compactRevision: parts.keys.compactRevision };
  writeImport(meta, after);
  parts.changes.isImportNew ||= isUnderWay(after) !== isUnderWay(state);
  return after;
}

function refuseBegin({ keys, table }: Parts, state: ImportState, begin: Begin): EtcdError | undefined {
  if (begin.previousRun !== state.run) return importRefusal("takenOver");
  if (isUnderWay(state)) return begin.source === state.source ? undefined : importRefusal("otherSource");
  if (!keys.isUnused) return importRefusal("notEmpty");
  return readStores(table(STORES_TABLE)).some(({ seq }) => seq > 0) ? importRefusal("hasStores") : undefined;
}

function refuseNext(state: ImportState, { run, seq }: ImportStep): EtcdError | undefined {
  if (run !== state.run) return importRefusal("takenOver");
  return isUnderWay(state) && seq === state.seq + 1 ? undefined : importRefusal("invalidStep");
}

function perform(parts: Parts, state: ImportState, { action }: ImportStep): Progress {
  const { keys, table } = parts;
  switch (action.oneofKind) {
    case "begin":
      takeStaged(table(META_TABLE));
      return isUnderWay(state) ? {} : { phase: Phase.COPYING, source: action.begin.source, next: START };
    case "erase":
      return { phase: Phase.COPYING, next: keys.erase(ERASED_ROWS_MAX) ? undefined : START };
    case "changes":
      return replay(parts, state, action.changes);
    case "copied":
      if (state.phase !== Phase.COPYING || state.next === undefined) return undefined;
      if (action.copied < keys.revision || action.copied > REVISION_MAX) return undefined;
      keys.skipTo(action.copied);
      return { phase: Phase.FOLLOWING, next: { main: action.copied + 1, sub: 0 } };
    case "compact":
      if (state.phase !== Phase.FOLLOWING || action.compact >= state.next!.main) return undefined;
      keys.compact({ revision: BigInt(action.compact) });
      parts.changes.hasCompacted = true;
      return {};
    case "stage":
      return stage(table(META_TABLE), action.stage.rows);
    case "finish":
      return finish(parts, state, action.finish);
    case "cancel":
      if (state.next === undefined || !keys.isUnused) return undefined;
      takeStaged(table(META_TABLE));
      return { phase: Phase.NONE };
    case undefined:
      return undefined;
  }
}

/** A snapshot has gaps where it was compacted. The changes that follow it have none. */
function replay({ keys }: Parts, state: ImportState, { changes, endsRevision }: Changes): Progress {
  let { next } = state;
  if (next === undefined) return undefined;
  for (const change of changes) {
    const { main, sub } = change;
    const isInOrder =
      state.phase === Phase.COPYING
        ? main > next.main || (main === next.main && sub >= next.sub)
        : (main === next.main && sub === next.sub) || (main === next.main + 1 && sub === 0 && next.sub > 0);
    if (!isInOrder || sub === SUB_LAST || verifyChange(change).kind !== "valid") return undefined;
    next = { main, sub: sub + 1 };
  }
  for (const change of changes) keys.replay(change);
  return { next: endsRevision && next.sub > 0 ? { main: next.main + 1, sub: 0 } : next };
}

function stage(meta: Table, rows: readonly StagedRow[]): Progress {
  if (!rows.every(isValidRow)) return undefined;
  const fault = rows.map(nameProblemOf).find((each) => each !== undefined);
  if (fault !== undefined) return new EtcdError(GrpcCode.FAILED_PRECONDITION, `lattice: ${fault}`);
  for (const row of rows) stageRow(meta, row);
  return {};
}

function finish(parts: Parts, { phase, next }: ImportState, { revision, auth }: Finish): Progress {
  if (phase !== Phase.FOLLOWING || next?.main !== revision + 1 || next.sub > 0) return undefined;
  if (auth !== undefined && auth.revision > REVISION_MAX) return undefined;
  const { keys, table, changes } = parts;
  const rows = takeStaged(table(META_TABLE));
  for (const { kind, value } of rows) {
    if (kind !== Kind.LEASE) continue;
    const { id, ttlSeconds } = decodeLease(value);
    keys.grantLease({ id, ttl: BigInt(ttlSeconds) });
    changes.leases.push({ kind: "granted", row: keys.lease(id)! });
  }
  if (auth !== undefined) replaceUsers(parts, auth, rows);
  return { phase: Phase.DONE };
}

function replaceUsers(
  { table, auth }: Parts,
  { isEnabled, revision }: Auth,
  rows: readonly StagedRow[],
): void {
  replaceRows(
    table(USER_TABLE),
    rows.filter(({ kind }) => kind === Kind.USER),
  );
  replaceRows(
    table(ROLE_TABLE),
    rows.filter(({ kind }) => kind === Kind.ROLE),
  );
  writeEnabled(table, isEnabled);
  // The auth revision must rise, so that the permissions of all callers are checked again.
  writeRevision(table, Math.max(revision, auth.revision + 1));
  auth.reload();
}

function replaceRows(table: Table, rows: readonly StagedRow[]): void {
  for (const key of Array.from(table.range(), ([each]) => each)) table.delete(key);
  for (const { key, value } of rows) table.put(key, value);
}

/** A malformed value is invalid. */
function isValidRow({ kind, key, value }: StagedRow): boolean {
  if (key.length === 0 || key.length > NAME_BYTES_MAX || value.length > ROW_BYTES_MAX) return false;
  try {
    if (kind === Kind.LEASE) {
      const { id, ttlSeconds } = decodeLease(value);
      const isOwnKey = equalBytes(key, u64be(BigInt.asUintN(64, id)));
      return isOwnKey && id !== 0n && ttlSeconds >= 0 && ttlSeconds <= LEASE_TTL_MAX;
    }
    (kind === Kind.USER ? authpb.User : authpb.Role).fromBinary(value);
    return kind === Kind.USER || kind === Kind.ROLE;
  } catch {
    return false;
  }
}

function nameProblemOf({ kind, key, value }: StagedRow): string | undefined {
  if (kind === Kind.USER) return nameProblem("user", key, authpb.User.fromBinary(value).name);
  return kind === Kind.ROLE ? nameProblem("role", key, authpb.Role.fromBinary(value).name) : undefined;
}
