/**
 * Finds the heads that a key had at an earlier time, from its writes since then. Core; no I/O.
 *
 * Every write that counts is a head today, or a later write supersedes it. So a walk from today's heads, latest first, can reach
 * them all. A write was a head if it is dated up to that time, and no write up to that time had replaced it. A cut write replaces
 * nothing until it is replaced itself (registers.ts). The walk ends when all the writes that it has yet to visit were replaced.
 */
import { bytesKey, equalBytes, idTimestamp, type Hlc, type IntentionId } from "@lattice/model";
import type { QueryContext } from "@lattice/store";
import type { KvOp } from "../gen/lattice/kvstore/v1/kvstore.ts";
import { pastWrite, type PastWrite } from "../history-walk.ts";
import { KEYS } from "../kv-op.ts";
import { PAST_HEAD_COUNT_MAX } from "../limits.ts";
import { compareHeads, compareTime, type Head } from "../registers/head.ts";
import { readHeads } from "../registers/read-registers.ts";
import { readRegisters } from "../registers/register-tables.ts";

interface Pending {
  readonly id: IntentionId;
  readonly wasReplaced: boolean;
}

/** Returns the greatest head first. Undefined if the key has too many concurrent writes for a walk, or if a checkpoint ends it. */
export async function headsAt(
  context: QueryContext<KvOp>,
  { key, until }: { key: Uint8Array; until: Hlc },
): Promise<readonly Head[] | undefined> {
  const today = readHeads(readRegisters(context.read, KEYS), key, PAST_HEAD_COUNT_MAX + 1);
  const pending = new Map<string, Pending>(today.map(({ id }) => [bytesKey(id), { id, wasReplaced: false }]));
  const heads: Head[] = [];
  while (pending.size + heads.length <= PAST_HEAD_COUNT_MAX) {
    const open = [...pending.values()];
    if (open.every(({ wasReplaced }) => wasReplaced)) return heads.sort((a, b) => compareHeads(b, a));
    const { id, wasReplaced } = open.reduce((a, b) => (compareTime(a.id, b.id) >= 0 ? a : b));
    pending.delete(bytesKey(id));
    const write = pastWrite(context, id, key) ?? coveredAmong(today, id);
    // Only the snapshot knows a covered write that has been replaced since.
    if (write === undefined && context.hasWindow === true && !wasReplaced) return undefined;
    if (write === undefined) continue;
    const counts = !write.isCut && idTimestamp(id) <= until;
    if (counts && !wasReplaced) heads.push(write);
    for (const older of write.supersedes) {
      const name = bytesKey(older);
      const isKnownReplaced = pending.get(name)?.wasReplaced === true;
      pending.set(name, { id: older, wasReplaced: counts || wasReplaced || isKnownReplaced });
    }
    await context.pause?.();
  }
  return undefined;
}

/** A head stays in the state when a checkpoint covers its write. */
function coveredAmong(heads: readonly Head[], id: IntentionId): PastWrite | undefined {
  const head = heads.find((each) => equalBytes(each.id, id));
  return head && { ...head, supersedes: [], isCut: false };
}
