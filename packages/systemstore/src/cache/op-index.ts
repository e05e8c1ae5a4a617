/**
 * Knows a few facts of each system op, so that a reader need not decode them all after each change. Core.
 *
 * It keeps no op, because any writer can store large ones that have no effect.
 */
import { bytesFromKey, bytesKey, compareBytes, PUBKEY_BYTES, type IntentionId } from "@lattice/model";
import { partitionPoint } from "@lattice/model/internal/partition-point";
import { weaver } from "@lattice/proto";
import type { StateReader } from "@lattice/store";
import { isCircleNoteRow } from "../circle-rows.ts";
import { parse } from "../rows.ts";
import { VoidReason } from "../void-reasons.ts";

/** The system table ignores `unknown` ops, such as those about keys and keepers, and the notes of circles. */
export type OpKind = NonNullable<weaver.SystemOp["op"]["oneofKind"]> | "unknown" | "circleNote";

export interface IndexedOp {
  readonly id: IntentionId;
  readonly kind: OpKind;
  /** Whether it admits a key with a box, which a recovery phrase opens. */
  readonly hasBox: boolean;
  /** Whether it is a step down that has no effect, because it would leave no owner. */
  readonly awaitsOwner: boolean;
}

export class OpIndex {
  readonly #read: StateReader;
  #ops: IndexedOp[] | undefined;
  readonly #mentioned = new Set<string>();
  readonly #stale = new Set<string>();

  constructor(read: StateReader) {
    this.#read = read;
  }

  /** Takes the `bytesKey` of each id whose row was written. */
  noteChanged(rows: Iterable<string>): void {
    if (this.#ops !== undefined) for (const row of rows) this.#stale.add(row);
  }

  /** In the order of their ids. The list is valid until the table changes. */
  all(): readonly IndexedOp[] {
    const table = this.#read.table("system-ops");
    const ops = (this.#ops ??= Array.from(table.range(), ([id, row]) => this.#index(id, row)));
    for (const name of this.#stale) {
      const id = bytesFromKey(name);
      const row = table.get(id);
      const at = partitionPoint(0, ops.length, (each) => compareBytes(ops[each]!.id, id) < 0);
      const isListed = at < ops.length && compareBytes(ops[at]!.id, id) === 0;
      ops.splice(at, isListed ? 1 : 0, ...(row === undefined ? [] : [this.#index(id, row)]));
      this.#stale.delete(name);
    }
    return ops;
  }

  /** Whether a key is the author of an op, or named by one as a member, a person or a device. A deleted op may still count. */
  mentions(key: Uint8Array): boolean {
    this.all();
    return this.#mentioned.has(bytesKey(key));
  }

  #index(key: Uint8Array, row: Uint8Array): IndexedOp {
    // A copy, since a view would keep a shared buffer in memory.
    const id = key.slice() as IntentionId;
    if (isCircleNoteRow(row)) return { id, kind: "circleNote", hasBox: false, awaitsOwner: false };
    const { author, op: systemOp, void: reason } = parse(weaver.OpRow, row);
    const op = systemOp?.op ?? { oneofKind: undefined };
    for (const each of [author, ...keysIn(op)])
      if (each?.length === PUBKEY_BYTES) this.#mentioned.add(bytesKey(each));
    return {
      id,
      kind: op.oneofKind ?? "unknown",
      hasBox: op.oneofKind === "admit" && op.admit.box !== undefined,
      awaitsOwner: reason === VoidReason.lastOwner,
    };
  }
}

/** It has no default, so that the compiler asks about each new kind of op. */
function keysIn(op: weaver.SystemOp["op"]): (Uint8Array | undefined)[] {
  switch (op.oneofKind) {
    case "admit":
      return [op.admit.member, op.admit.consent?.person, op.admit.consent?.device];
    case "revoke":
      return [op.revoke.member];
    case "stepDown":
      return [op.stepDown.member];
    case "redeem":
      return [op.redeem.member];
    case "cut":
      return [op.cut.member];
    case "invite":
      return [op.invite.key];
    case "uninvite":
    case "childAdd":
    case "setName":
    case "setMemberName":
    case "setSchema":
    case "setStatus":
    case undefined:
      return [];
  }
}
