/**
 * Looks up the two versions that the members of a store have agreed on: the *schema* of its type, and the *level* of
 * Lattice's own ops (weaver.md §9).
 *
 * An admin raises either with `SetSchema`. Numbers below `LEVEL_BASE` are schemas, all others are levels, and the two
 * rise separately. They share one op because it is the only one that makes release 0.1 pause instead of computing a wrong
 * state: that release takes a level for a very high schema, and waits for an update.
 */
import { compareBytes, type IntentionId } from "@lattice/model";
import type { weaver } from "@lattice/proto";
import { VoidReason } from "./void-reasons.ts";

/** Numbers from here on are levels, not schemas. */
export const LEVEL_BASE = 2 ** 30;

/**
 * The highest level that this software supports. It rises with each kind of op that older software would
 * misread.
 *
 *   0  release 0.1
 *   1  ops name the schema they need; schema and level are two numbers; roles can be revoked
 *   2  not used
 *   3  a person has several keys, and an invite is a key
 *   4  an invite is a ticket; a device can add a recovery key; an admin can add writes to a cut in the root
 */
export const STORE_LEVEL = 4;
export const REVOCATION_LEVEL = 1;
export const PEOPLE_LEVEL = 3;
export const TICKET_LEVEL = 4;

type Raise = weaver.SchemaRaise;

export function isLevel(schema: number): boolean {
  return schema >= LEVEL_BASE;
}

/** With `level`, whether it raises the store to that or higher. */
export function isPeopleRaise({ op }: weaver.SystemOp, level = PEOPLE_LEVEL): boolean {
  return op.oneofKind === "setSchema" && op.setSchema.schema >= LEVEL_BASE + level;
}

/** Returns the schema whose changes a folded op accepts, or 0. The op need not raise it, but must be an admin's. */
export function schemaAcceptedBy(folded: { readonly op: weaver.SystemOp; readonly void: string }): number {
  const { op } = folded.op;
  if (op.oneofKind !== "setSchema" || op.setSchema.acceptsChanges !== true) return 0;
  const isByAdmin = folded.void === "" || folded.void === VoidReason.schemaNotHigher;
  return isByAdmin && !isLevel(op.setSchema.schema) ? op.setSchema.schema : 0;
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
  return raises.filter((raise, position) => position === 0 || isLevel(raise.schema) === isLevel(schema));
}
