/**
 * Finds out whether a change of the agreed schemas changes the verdict on ops that are already projected,
 * or the layout of their rows. Only then must the state be rebuilt. Core.
 *
 * An op is valid if a raise with a lower id covers its schema. An honest author has seen that raise, so its
 * op always comes after it, and its verdict never changes.
 */
import { compareBytes, concatBytes, type IntentionId } from "@lattice/model";
import type { weaver } from "@lattice/proto";
import type { TableReader } from "@lattice/storage";
import type { StoreType } from "@lattice/store";
import { agreedAt, LEVEL_BASE } from "@lattice/systemstore";
import { layoutUnder } from "../base/layout.ts";
import { decodeOps } from "./decode-ops.ts";
import type { WitnessLog } from "../log/log.ts";
import { PoisonReason } from "./poison-reasons.ts";

type Raises = readonly weaver.SchemaRaise[];

export interface Projected {
  readonly type: StoreType;
  readonly log: WitnessLog;
  readonly poison: Pick<TableReader, "range">;
  /** The greatest id of all projected ops. */
  readonly latestOp: IntentionId;
}

export function isJudgedOtherwise(before: Raises, after: Raises, projected: Projected): boolean {
  if (layoutUnder(before, projected) !== layoutUnder(after, projected)) return true;
  const changedAt = firstDifference(before, after);
  if (changedAt === undefined || compareBytes(changedAt, projected.latestOp) >= 0) return false;
  return isLowered(before, after, projected.latestOp) || isPoisonLifted(after, changedAt, projected);
}

/** Returns the least id after which the verdicts may differ. */
function firstDifference(before: Raises, after: Raises): IntentionId | undefined {
  const length = Math.max(before.length, after.length);
  for (let at = 0; at < length; at++) {
    const one = before[at];
    const other = after[at];
    if (one !== undefined && other !== undefined) {
      if (one.schema === other.schema && compareBytes(one.id, other.id) === 0) continue;
      return (compareBytes(one.id, other.id) < 0 ? one.id : other.id) as IntentionId;
    }
    return (one ?? other)!.id as IntentionId;
  }
  return undefined;
}

/** Whether an op that was valid may now be invalid. Assumes the worst, because no list of valid ops exists. */
function isLowered(before: Raises, after: Raises, latestOp: IntentionId): boolean {
  return [...before, ...after]
    .filter(({ id }) => compareBytes(id, latestOp) < 0)
    .some(({ id }) => {
      const behind = concatBytes(id, new Uint8Array(1)) as IntentionId;
      return [0, LEVEL_BASE].some(
        (schema) => agreedAt(after, schema, behind) < agreedAt(before, schema, behind),
      );
    });
}

/** Whether an op that was rejected for its schema is now valid. */
function isPoisonLifted(after: Raises, from: IntentionId, { log, poison }: Projected): boolean {
  for (const [id, reason] of poison.range({ gt: from })) {
    if (new TextDecoder().decode(reason) !== PoisonReason.schemaAboveAgreed) continue;
    const witnessed = log.get(id as IntentionId);
    const op = witnessed && decodeOps(witnessed.intention)?.op;
    if (op?.oneofKind === "app" && op.app.schema <= agreedAt(after, op.app.schema, id as IntentionId))
      return true;
  }
  return false;
}
