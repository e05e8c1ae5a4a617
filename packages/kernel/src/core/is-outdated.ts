/**
 * Finds the writes that name an older version of their type than their author knew to be in force (weaver.md §9). Core.
 * Without this, a modified app could go on using the rules of any earlier version.
 *
 * The proof is a write of a later version among the ancestors, such as the fence that follows each raise. The raise alone is
 * not enough: older code pauses only at the fence, and may write before that arrives. The author's own writes prove nothing
 * either, because the copy of a store repeats the writes of all versions in one chain.
 */
import {
  bytesKey,
  compareBytes,
  equalBytes,
  parentsOf,
  type Intention,
  type IntentionId,
} from "@lattice/model";
import type { weaver } from "@lattice/proto";
import { agreedAt, isLevel } from "@lattice/systemstore";
import type { WitnessLog } from "../log/log.ts";
import { decodeOps } from "../state/decode-ops.ts";

interface Past {
  readonly log: WitnessLog;
  readonly raises: readonly weaver.SchemaRaise[];
  /** All schemas up to this one mean the first version. */
  readonly oldestSchema: number;
  /** The verdict on an ancestor, which is already projected. */
  readonly wasOutdated: (id: IntentionId) => boolean;
}

/** The search ends at each write that is not of a later version, so a long run of offline writes costs linear time. */
export function isOutdated(write: Intention, given: number, past: Past): boolean {
  const { log, raises, oldestSchema, wasOutdated } = past;
  const schema = Math.max(given, oldestSchema);
  // In a store with a window, some nodes have pruned the ancestors, so they would reach another verdict.
  if (log.windowMs !== undefined) return false;
  const raise = raises.find((each) => !isLevel(each.schema) && each.schema > schema);
  if (raise === undefined) return false;
  const pending = new Map(parentsOf(write).map((id) => [bytesKey(id), id]));
  // The loop of a map also visits what is added meanwhile.
  for (const id of pending.values()) {
    if (compareBytes(id, raise.id) <= 0) continue;
    const { intention } = log.at(log.wseqOfHeld(id));
    const op = decodeOps(intention)?.op;
    if (op?.oneofKind === "app" && !isLevel(op.app.schema)) {
      const named = Math.max(op.app.schema, oldestSchema);
      if (named === schema && wasOutdated(id)) return true;
      if (named <= schema || named > agreedAt(raises, named, id)) continue;
      if (!equalBytes(intention.author, write.author)) return true;
    }
    for (const parent of parentsOf(intention)) pending.set(bytesKey(parent), parent);
  }
  return false;
}
