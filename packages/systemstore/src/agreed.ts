/**
 * The agreed versions of a store: the schema of its type, and its level, which is the version of
 * Lattice that they need.
 *
 * Both are raised with `SetSchema`, because it is the only op that makes released software wait for an
 * update. Numbers below `LEVEL_BASE` are schemas, all others are levels, and the two rise separately. The
 * first release treats both as one number, so an op above `LEVEL_BASE` pauses it. Newer software skips that
 * op.
 */
import { compareBytes, type IntentionId } from "@lattice/model";
import type { weaver } from "@lattice/proto";

/** Numbers from here on are levels, not schemas. */
export const LEVEL_BASE = 2 ** 30;

/**
 * The highest level that this software supports. It rises with each kind of op that older software would
 * misread.
 *
 *   0  the first release
 *   1  ops name the schema they need; schema and level are two numbers; roles can be revoked
 */
export const STORE_LEVEL = 1;

type Raise = weaver.SchemaRaise;

export function isLevel(schema: number): boolean {
  return schema >= LEVEL_BASE;
}

/** Returns the schema or level that is agreed for an op with this `schema` and id. */
export function agreedAt(raises: readonly Raise[], schema: number, at: IntentionId): number {
  return raisesLike(raises, schema).findLast(({ id }) => compareBytes(id, at) < 0)?.schema ?? 0;
}

/** Like `agreedAt`, but for an op after all others. */
export function agreedNow(raises: readonly Raise[], schema: number): number {
  return raisesLike(raises, schema).at(-1)?.schema ?? 0;
}

/** Returns only the raises of schemas or only those of levels. The genesis comes first and counts for both. */
function raisesLike(raises: readonly Raise[], schema: number): Raise[] {
  return raises.filter((raise, place) => place === 0 || isLevel(raise.schema) === isLevel(schema));
}
