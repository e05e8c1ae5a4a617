/** Applies an op with its store type: all of its writes, or none, with the same result on every member. */
import { compareBytes, isStackOverflow, LatticeError } from "@lattice/model";
import { Refusal, type StateTx, type StoreType } from "@lattice/store";
import { readOp, type SequencedOp } from "./compose-op.ts";

export interface ApplyOptions {
  readonly type: StoreType;
  readonly op: SequencedOp;
  readonly tx: StateTx;
  /** Undoes the writes of `tx`. */
  readonly takeBack: () => void;
}

/**
 * Returns the events of the op. A refused op has none: it keeps its position but changes nothing, as on the
 * mesh.
 */
export function applyOp({ type, op: sequenced, tx, takeBack }: ApplyOptions): readonly unknown[] {
  const op = readOp(type, sequenced);
  if (op === undefined) return [];
  try {
    // Commands run one after the other, and ids rise with each op.
    if (type.ordering !== undefined) return type.apply(tx, { ...op, isFinal: true });
    return type.apply(
      tx,
      type.tracksSeen === true ? { ...op, hasSeen: (id) => compareBytes(id, op.id) < 0 } : op,
    );
  } catch (error) {
    takeBack();
    // Damage and a full stack hit only this member, so it must not continue.
    if (isDamage(error) || isStackOverflow(error)) throw error;
    return [];
  }
}

function isDamage(error: unknown): boolean {
  return !(error instanceof Refusal) && error instanceof LatticeError && error.code === "corrupt";
}
