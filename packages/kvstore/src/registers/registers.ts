/**
 * Keeps each key as a multi-value register, so that concurrent writes are all kept instead of one being lost. Core; no I/O.
 *
 * A write names the writes of its key that it replaces. Those that nobody has replaced are the key's *heads*. Two nodes that
 * write a key at once leave two heads, a conflict, until a later write names both.
 *
 * There are four tables, named after the first:
 *   rows     key → winner, number of losers
 *   losers   SHA-256(key) ‖ id → author, value; every head except the winner
 *   graves   SHA-256(key) ‖ id → count; ids that were named while they were not live
 *            SHA-256(key) ‖ id ‖ 01 → ids; a dormant write and what it supersedes
 *   removed  key → nothing; keys whose winner is a removal, so that counting keys is free
 * and four indexes, which are not part of the digest:
 *   conflicts  key → nothing; keys with more than one head; readers skip those whose heads are equal
 *   rivals     the losers that have a value; see losers.ts
 *   revived    key → nothing; keys that show a value although their winner is a removal
 *   files      the heads that are files; see head-files.ts
 * An ordinary write touches only the first table. Losers have their own rows because one author can create any
 * number of heads of one key, and a single row with all of them could exceed the limit of the storage.
 *
 * The rule: a write w of a key is live iff no other write of that key names w's id. Honest authors name only
 * what they have seen, which was applied before. But a hostile author can name writes outside its causal past,
 * and then nodes apply the two in different orders. So the state must distinguish "named, not here yet" from
 * "named and superseded long ago" without storing every id. It counts instead. For an id x of a key, let n be
 * the number of applied writes of the key that name x, and let a be 1 if x itself was applied as a write of the
 * key, otherwise 0.
 *
 * Invariants
 *  1. x is a head iff a = 1 and n = 0.
 *  2. The grave of x contains n - a if n > a. Otherwise x has no grave.
 *  3. Every step preserves both:
 *       x is named, live (n=0, a=1):  x is no longer a head, no grave.          n=1, a=1: n - a = 0.
 *       x is named, not live:         the grave's count rises by one.           n - a rises by one, from 0 or more.
 *       x arrives, has a grave:       the grave's count falls by one, no head.  a=1, n - a falls by one.
 *       x arrives, has no grave:      x becomes a head.                         a=0 and no grave, so n = 0.
 *     So heads and graves depend on the set of applied writes, not on their order. This needs neither causal
 *     order nor honest authors, only that each write is applied once and names an id once.
 *  4. A write names only ids that are older than itself (`refusalOfWrite`). So nothing names the latest write of
 *     a key: every key that was ever written has a head, the winner is the greatest of *all* its writes, and it
 *     never becomes an older write. A write that names the winner is later than every other, so it is the next
 *     winner; a loser never is.
 *  5. The winner is the greatest head by (HLC, author, hash). `loserCount` is the number of other heads. A key is
 *     in `removed` iff its winner is a removal. With 1 and 2, every row is a function of the set of writes.
 *  6. A key shows the greatest head that has a value, and does not exist only if no head has one. So a removal
 *     affects only the values that its author had seen. Unlike the winner, the shown value can become an older
 *     one.
 *
 * A write beyond the cut of a revoked member is never a head, and names nothing by itself: it is *dormant*, and a row
 * beside the graves keeps its ids. When it is named, it wakes and names them. So what it replaced comes back, unless
 * somebody has built on it. The invariants hold with "dormant" in place of "a head".
 *
 * Cost: among honest authors, a grave remains only when two concurrent writes supersede the same head. It takes
 * one row of 73 bytes, while the two intentions take 300 bytes or more. A hostile author pays 40 bytes for each
 * grave. The write could still arrive, so only a checkpoint deletes such graves (obsolete-rows.ts).
 */
import { ID_BYTES, type IntentionId } from "@lattice/model";
import { compareTime, type Head } from "./head.ts";
import { HEAD_COUNT_MAX } from "../limits.ts";
import { distinct, OpenRegister, type RegisterChange } from "./open-register.ts";
import type { Registers } from "./register-tables.ts";

export interface RegisterWrite extends Head {
  /** Ids of the heads that it replaces. */
  readonly supersedes: readonly Uint8Array[];
}

/** Why a write is rejected; undefined if it is valid. Takes untrusted input; depends only on the write. */
export function refusalOfWrite(write: Pick<RegisterWrite, "id" | "supersedes">): string | undefined {
  const { id, supersedes } = write;
  if (supersedes.length > HEAD_COUNT_MAX) {
    return `it supersedes ${supersedes.length} heads; at most ${HEAD_COUNT_MAX} may be named`;
  }
  for (const named of supersedes) {
    if (named.length !== ID_BYTES)
      return `it supersedes an id of ${named.length} bytes; an id has ${ID_BYTES}`;
    if (compareTime(named as IntentionId, id) >= 0) return "it supersedes what is not older than itself";
  }
  return undefined;
}

/** `refusalOfWrite` must have accepted the write, and an op must write each key only once. */
export function applyWrite(registers: Registers, key: Uint8Array, write: RegisterWrite): RegisterChange {
  const register = new OpenRegister(registers, key);
  if (write.supersedes.length > 0) name(register, write.supersedes);
  if (!register.takeFromGrave(write.id)) register.addHead(write);
  return register.save();
}

/** Like `applyWrite`, for a write that is cut. */
export function applyCutWrite(registers: Registers, key: Uint8Array, write: RegisterWrite): RegisterChange {
  const register = new OpenRegister(registers, key);
  if (register.takeFromGrave(write.id)) name(register, write.supersedes);
  else register.putDormant(write.id, write.supersedes);
  return register.save();
}

function name(register: OpenRegister, ids: readonly Uint8Array[]): void {
  const named = [...distinct(ids)];
  for (let id = named.pop(); id !== undefined; id = named.pop()) {
    if (register.removeHead(id)) continue;
    const handedOn = register.takeDormant(id);
    if (handedOn === undefined) register.addToGrave(id);
    else named.push(...handedOn);
  }
}
