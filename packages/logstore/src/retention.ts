/**
 * Lets checkpoints drop old entries, by a rule that admins set. Core; no I/O.
 *
 *   entries  0 u64 ‖ id of the write → KeepRule
 *
 * The latest rule counts. The others stay until a checkpoint covers it, because a revocation may still cut it. Only a snapshot
 * drops entries, and it knows only covered writes, which are final. So no late write or cut can make a log keep too little.
 */
import {
  compareBytes,
  concatBytes,
  equalBytes,
  hlcToMs,
  LatticeError,
  readU64be,
  u64be,
} from "@lattice/model";
import { DAY_MS } from "@lattice/model/internal/time-units";
import {
  damagedState,
  Refusal,
  type CommandContext,
  type Op,
  type QueryContext,
  type StateReader,
  type StateRow,
  type StateTx,
} from "@lattice/store";
import { ENTRIES, entriesOf, FIRST_ENTRY, isEntryKey, ORDER_KEY_BYTES } from "./entries.ts";
import {
  KeepRule,
  type RetainReply,
  type RetainRequest,
  type LogOp,
  type RetentionReply,
} from "./gen/lattice/logstore/v1/logstore.ts";
import { TAIL_COUNT_MAX } from "./limits.ts";
import { tailRange, timeKey } from "./read-entries.ts";

const RULE_PREFIX = u64be(0);

interface StoredRule extends KeepRule {
  readonly key: Uint8Array;
}

export async function retain(
  context: CommandContext<LogOp>,
  { last, days, all }: RetainRequest,
): Promise<RetainReply> {
  if ([last > 0, days > 0, all].filter(Boolean).length !== 1)
    throw new LatticeError(
      "invalid-argument",
      "give exactly one of last, days and all; a number must be at least 1",
    );
  const problem = problemOf({ last, days });
  if (problem !== undefined) throw new LatticeError("invalid-argument", problem);
  if (context.hasWindow !== true)
    throw new LatticeError(
      "failed-precondition",
      "this log has no window, so it keeps all entries: create a log with a window",
    );
  await context.submit({ content: new Uint8Array(), keep: { last, days } });
  return {};
}

export function retention({ read }: QueryContext<LogOp>): RetentionReply {
  const { last = 0, days = 0 } = latestRule(read) ?? {};
  return { keeps: ruleText({ last, days }), ...(last > 0 && { last }), ...(days > 0 && { days }) };
}

export function applyRule(tx: StateTx, { id, role, payload }: Op<LogOp>): [] {
  const { last, days } = payload.keep!;
  if (role === "writer") throw new Refusal("only admins may set what a log keeps");
  const problem = payload.content.length > 0 ? "a rule has no content" : problemOf({ last, days });
  if (problem !== undefined) throw new Refusal(problem);
  tx.table(ENTRIES).put(concatBytes(RULE_PREFIX, id), KeepRule.toBinary({ last, days }));
  return [];
}

export function undoRule(tx: StateTx, { id }: Op<LogOp>): void {
  tx.table(ENTRIES).delete(concatBytes(RULE_PREFIX, id));
}

/** Finding the first entry that stays takes a scan, so it is done once for each snapshot. */
const firstKept = new WeakMap<StateReader, Uint8Array>();

export function isObsolete({ key }: StateRow, read: StateReader): boolean {
  if (!isEntryKey(key)) return !equalBytes(key, latestRule(read)!.key);
  if (!firstKept.has(read)) firstKept.set(read, findFirstKept(read));
  return compareBytes(key, firstKept.get(read)!) < 0;
}

/** The latest rule always stays, even one that keeps all entries. */
export function hasHadRule(read: StateReader): boolean {
  return latestRule(read) !== undefined;
}

export function warnOfRule(read: StateReader, warn: (text: string) => void): void {
  const rule = latestRule(read);
  if (rule !== undefined && rule.last + rule.days > 0)
    warn(`the copy keeps all entries, and not only ${ruleText(rule)}: set that again with retain`);
}

export function ruleText({ last, days }: KeepRule): string {
  if (last > 0) return last === 1 ? "the last entry" : `the last ${last} entries`;
  if (days > 0) return days === 1 ? "the last day" : `the last ${days} days`;
  return "all entries";
}

function findFirstKept(read: StateReader): Uint8Array {
  const rule = latestRule(read);
  const entries = entriesOf(read);
  if (rule === undefined || rule.last + rule.days === 0) return FIRST_ENTRY;
  const { gte = FIRST_ENTRY } = tailRange(entries, { reverse: false }, rule.last || 1);
  // The entries of a fork stay or go together, because `undo` moves them to each other's keys.
  if (rule.last > 0) return gte.slice(0, ORDER_KEY_BYTES);
  // A hook has no clock, so days count back from the last entry, or from the rule if that is later.
  const endMs = Math.max(hlcToMs(readU64be(gte)), hlcToMs(readU64be(rule.key.subarray(RULE_PREFIX.length))));
  return timeKey(BigInt(Math.max(0, endMs - rule.days * DAY_MS)));
}

function latestRule(read: StateReader): StoredRule | undefined {
  const [row] = read.table(ENTRIES).range({ lt: FIRST_ENTRY, reverse: true, limit: 1 });
  try {
    return row && { ...KeepRule.fromBinary(row[1]), key: row[0] };
  } catch (error) {
    throw damagedState("the rule of a log cannot be read", error);
  }
}

function problemOf({ last, days }: KeepRule): string | undefined {
  if (last > 0 && days > 0) return "a rule has either a number of entries or of days";
  return last > TAIL_COUNT_MAX ? `last can be at most ${TAIL_COUNT_MAX}: use days to keep more` : undefined;
}
