/**
 * Chooses the writes that a store takes from a removed device, which delivers its last ones in a *handover*
 * (weaver.md §7).
 *
 * Say Ben writes offline, and is removed meanwhile. His data is taken, because an admin may want to keep it. A change
 * of the members is not, and nor is anything after it.
 *
 * Each write names its author's previous one, `storePrev`, and so they form a *chain*. The writes must continue the
 * device's chain without a fork. Their *parents*, the other writes that they depend on, must be here. They may write
 * data, or bring the encryption keys and the set-up that the data needs. The store checks the signatures.
 *
 * A *circle* is a part of a team with encryption keys of its own. A *note* is an encrypted op that brings such a key,
 * or changes the circle's people.
 */
import { decodeOps, type Offered, type Store } from "@lattice/kernel";
import { citationsOf, decodeMessage, isMerge } from "@lattice/kernel/internal";
import { keyIn, toSystemOp } from "@lattice/keyring";
import { decodeIntention, equalBytes, hlcToMs, type Intention, type PubKey } from "@lattice/model";
import { weaver } from "@lattice/proto";
import { CircleOp } from "@lattice/proto/circle";
import { LEVEL_BASE, mayAdminister } from "@lattice/systemstore";
import {
  HANDOVER_KEY_BYTES_MIN,
  HANDOVER_NOTE_BYTES_MIN,
  HANDOVER_WRITE_BYTES_MIN,
} from "../../../../limits.ts";

interface Limits {
  readonly author: PubKey;
  /** The time of the removal. The writes must be dated before it. */
  readonly untilMs: number;
  /** The limit for the sum of `costOf`. */
  readonly bytesMax: number;
}

interface Screened {
  /**
   * The start of the batch, without the writes that the store has. It ends at a signature, which covers all before it.
   */
  readonly taken: readonly Offered[];
  /** The sum of `costOf` for `taken`. */
  readonly cost: number;
  /** Why the rest is left out: a write waits for a parent, or cannot be taken at all. Undefined if there is no rest. */
  readonly obstacle: "rule" | "parent" | undefined;
}

export function screenWrites(store: Store, offered: readonly Offered[], limits: Limits): Screened {
  const { history } = store;
  const passed: Offered[] = [];
  let signed = { count: 0, cost: 0 };
  let cost = 0;
  const end = (obstacle: Screened["obstacle"]): Screened => ({
    taken: passed.slice(0, signed.count),
    cost: signed.cost,
    obstacle,
  });

  const tips = history.tips(limits.author);
  // The next write must follow one of these: a last write of the device, or else the store's first write.
  let ends = (tips.length > 0 ? tips : [history.genesis.intention]).map(({ id }) => id);
  for (const item of offered) {
    const write = decodeIntention(item.body);
    if (typeof write === "string" || !equalBytes(write.author, limits.author)) return end("rule");
    if (passed.length === 0 && history.holds(write)) continue;
    const isNext = ends.some((id) => equalBytes(id, write.storePrev));
    const isAfterRemoval = hlcToMs(write.timestamp) >= limits.untilMs;
    if (!isNext || isAfterRemoval || !isAllowed(store, write)) return end("rule");
    if (!hasParents(store, write)) return end("parent");
    cost += costOf(write);
    if (cost > limits.bytesMax) return end("rule");

    passed.push(item);
    ends = [write.id];
    if (item.signature !== undefined) signed = { count: passed.length, cost };
  }
  return end(signed.count === passed.length ? undefined : "rule");
}

/**
 * The bytes that a write counts for in an `Allowance`. The minimum bounds the number of writes too. That of a key is
 * high, because members answer each key with one of their own.
 */
export function costOf(write: Intention): number {
  return Math.max(write.body.length, leastCostOf(systemOpOf(write)));
}

function leastCostOf(op: weaver.SystemOp | undefined): number {
  if (op !== undefined && isEncryptionKey(op)) return HANDOVER_KEY_BYTES_MIN;
  return op !== undefined && isCircleNote(op) ? HANDOVER_NOTE_BYTES_MIN : HANDOVER_WRITE_BYTES_MIN;
}

function isAllowed({ history, parent, system }: Store, write: Intention): boolean {
  // A *merge* has no op, and only names its parents. An "app" op writes data.
  if (isMerge(write, history) || decodeOps(write)?.op.oneofKind === "app") return true;
  const op = systemOpOf(write);
  if (op === undefined) return false;
  if (isRepetition(system, op)) return true;
  // Here `parent` is the parent store. Keys and notes belong only in the store at the top.
  if (parent !== undefined) return false;
  // This node may be unable to decrypt a note, so it goes by the author. A former admin's note may change the circle's
  // people, while any other can only bring a key.
  return isEncryptionKey(op) || (isCircleNote(op) && !mayAdminister(system.highestRole(write.author)));
}

function systemOpOf(write: Intention): weaver.SystemOp | undefined {
  const op = decodeOps(write)?.op;
  return op?.oneofKind === "system" ? op.system : undefined;
}

/**
 * Whether an op only adds a child store that is listed already, or raises a version to one that is reached already.
 * Some children are the same on every device. The first device to open one writes such ops before its data, so refusing
 * them would hold that data back. One op raises both versions: from `LEVEL_BASE` on, the number is that of the
 * protocol, and below it that of the store's type.
 */
function isRepetition(system: Store["system"], whole: weaver.SystemOp): boolean {
  const { op } = whole;
  // The outer `schema` is not the version that is raised. Nodes always write 1 there.
  if (!isNoMoreThan(whole, { schema: 1, op })) return false;
  if (op.oneofKind === "setSchema") {
    const { schema } = op.setSchema;
    return schema >= LEVEL_BASE ? schema - LEVEL_BASE <= system.levelNow() : schema <= system.schemaNow();
  }
  if (op.oneofKind !== "childAdd") return false;
  const genesis = decodeIntention(op.childAdd.genesisBody);
  return typeof genesis !== "string" && system.child(genesis.hash) !== undefined;
}

/**
 * A device makes a key even while it is offline, as when an invite expires. Nobody can read its later writes without
 * that.
 */
function isEncryptionKey(op: weaver.SystemOp): boolean {
  const key = keyIn(op);
  return key !== undefined && isNoMoreThan(op, toSystemOp(key));
}

/** Whether the op is only a note. A device writes one with the first message of a chat, to bring its key. */
function isCircleNote(op: weaver.SystemOp): boolean {
  const sealedNote = decodeMessage(CircleOp, weaver.SystemOp.toBinary(op))?.sealedNote;
  if (sealedNote === undefined || sealedNote.length === 0) return false;
  return isNoMoreThan(op, { ...weaver.SystemOp.fromBinary(CircleOp.toBinary({ sealedNote })), schema: 1 });
}

/** Compares the encoded ops, because a further field could hide a second change in an op that looks harmless. */
function isNoMoreThan(op: weaver.SystemOp, expected: weaver.SystemOp): boolean {
  return equalBytes(weaver.SystemOp.toBinary(op), weaver.SystemOp.toBinary(expected));
}

/**
 * A store with a *window* replaces its old writes by a snapshot, so a parent may be gone from the log. A write there
 * also *cites* each parent by author and sequence number, which can be checked against the snapshot.
 */
function hasParents({ history }: Store, write: Intention): boolean {
  if (history.windowMs === undefined) return write.condition.every((id) => history.has(id));
  return citationsOf(write).every((tip) => history.holds(tip));
}
