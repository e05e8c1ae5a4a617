/**
 * Projects the log into a scratch state, without the writes of the store type that are dated after a time. Driver.
 *
 * All system ops count, whatever their date, so each write gets today's verdict. A write is dated later than all that its
 * author had seen, so no write that counts depends on one that is left out.
 */
import { bytesKey, LatticeError, type Hlc } from "@lattice/model";
import { MemoryStorage, type Storage } from "@lattice/storage";
import type { Op, StateReader, StoreType } from "@lattice/store";
import { PAST_IN_MEMORY_BYTES_MAX } from "../base/limits.ts";
import type { Pacer } from "../base/pacer.ts";
import { StepBudget } from "../base/step-budget.ts";
import { stateTables } from "../base/tables.ts";
import { Projection } from "../state/projection.ts";
import type { Basis } from "./basis.ts";

export interface Scratch {
  readonly read: StateReader;
  /** Frees its memory or removes its file. */
  discard(): Promise<void>;
}

/** Leaves nothing behind if it fails. Throws `Outdated`. */
export async function replay(basis: Basis, pacer: Pacer): Promise<Scratch> {
  const { log, type, outerRoles: roles, place } = basis.store;
  const lastWseq = await basis.findEnd(pacer);
  const tables = stateTables(type);
  const draft = (await isSmall(basis, lastWseq, pacer)) ? undefined : place?.openDraftState?.(tables);
  const storage = draft?.storage ?? new MemoryStorage({ tables });
  const discard = (): Promise<void> => draft?.discard() ?? storage.close();
  try {
    const partialType = upTo(type, basis.until, basis.without);
    const projection = new Projection({ storage, log, type: partialType, roles, lastWseq });
    await project(projection, { basis, storage, pacer });
    return { read: projection.app, discard };
  } catch (error) {
    await discard();
    throw explained(error);
  }
}

async function isSmall(basis: Basis, lastWseq: number, pacer: Pacer): Promise<boolean> {
  let wseq = 0;
  let bytes = 0;
  const isOpen = (): boolean => wseq < lastWseq && bytes <= PAST_IN_MEMORY_BYTES_MAX;
  const addSome = (): void => {
    for (const budget = new StepBudget(); isOpen() && !budget.isSpent;) {
      const { length } = basis.store.log.at(++wseq).intention.body;
      budget.spendOnRow(length);
      bytes += length;
    }
  };
  while (isOpen()) await basis.step(pacer, addSome);
  return bytes <= PAST_IN_MEMORY_BYTES_MAX;
}

/** Returns a type that ignores later writes, and those in `without`. It has no `undo`, because that could ask for them. */
export function upTo(type: StoreType, until: Hlc, without?: ReadonlySet<string>): StoreType {
  const counts = ({ id, timestamp }: Op<unknown>): boolean =>
    timestamp <= until && without?.has(bytesKey(id)) !== true;
  return {
    ...type,
    apply: (tx, op) => (counts(op) ? type.apply(tx, op) : []),
    applyCut: (tx, op) => (counts(op) ? (type.applyCut?.(tx, op) ?? []) : []),
    undo: undefined,
  };
}

async function project(
  projection: Projection,
  { basis, storage, pacer }: { basis: Basis; storage: Storage; pacer: Pacer },
): Promise<void> {
  // If the system ops come first, no cut makes the replay start again. The genesis needs a full step.
  const hasCuts = basis.store.replica.projection.cutCount() > 0;
  const step = (): unknown =>
    hasCuts && projection.isSystemBehind && projection.cursor.systemWseq > 0
      ? projection.advance(0, new StepBudget())
      : projection.step();
  while (projection.isBehind) {
    await basis.step(pacer, step);
    await storage.flush();
  }
}

/** The error of the storage names a temporary file, which is gone by now. */
function explained(cause: unknown): unknown {
  if (!(cause instanceof LatticeError) || cause.code !== "disk-full") return cause;
  const text = "the disk is full, and reading the past needs space for a copy of the state: free some space";
  return new LatticeError("disk-full", text, { cause });
}
