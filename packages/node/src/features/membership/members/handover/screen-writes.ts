/**
 * Chooses the writes that a store takes from a batch of a removed device. Core.
 *
 * They must be that device's writes of data, the keys that those need, or the merges between them, and continue its chain without
 * a fork. All their parents must be here, so that none floats. The store itself then checks the signatures.
 */
import { decodeOps, type Offered, type Store } from "@lattice/kernel";
import { citationsOf, isMerge } from "@lattice/kernel/internal";
import { keyIn, toSystemOp } from "@lattice/keyring";
import { decodeIntention, equalBytes, hlcToMs, type Intention, type PubKey } from "@lattice/model";
import { weaver } from "@lattice/proto";
import { HANDOVER_KEY_BYTES_MIN, HANDOVER_WRITE_BYTES_MIN } from "../../../../limits.ts";

interface Limits {
  readonly author: PubKey;
  /** The writes must be dated before this. */
  readonly untilMs: number;
  readonly bytesMax: number;
}

interface Screened {
  /** The start of the batch, up to a signature, without the writes that the store has. */
  readonly taken: readonly Offered[];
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
  let ends = (tips.length > 0 ? tips : [history.genesis.intention]).map(({ id }) => id);
  for (const item of offered) {
    const write = decodeIntention(item.body);
    if (typeof write === "string" || !equalBytes(write.author, limits.author)) return end("rule");
    if (passed.length === 0 && history.holds(write)) continue;
    const isNext = ends.some((id) => equalBytes(id, write.storePrev));
    if (!isNext || hlcToMs(write.timestamp) >= limits.untilMs || !isOfData(store, write)) return end("rule");
    if (!hasParents(store, write)) return end("parent");
    cost += costOf(write);
    if (cost > limits.bytesMax) return end("rule");

    passed.push(item);
    ends = [write.id];
    if (item.signature !== undefined) signed = { count: passed.length, cost };
  }
  return end(signed.count === passed.length ? undefined : "rule");
}

/** What a write takes from an allowance. */
export function costOf(write: Intention): number {
  return Math.max(write.body.length, isKey(write) ? HANDOVER_KEY_BYTES_MIN : HANDOVER_WRITE_BYTES_MIN);
}

function isOfData({ history, parent }: Store, write: Intention): boolean {
  if (isMerge(write, history) || decodeOps(write)?.op.oneofKind === "app") return true;
  return parent === undefined && isKey(write);
}

/** A device makes a key even while it is offline, as when an invite expires. Nobody can read its later writes without that. */
function isKey(write: Intention): boolean {
  const op = decodeOps(write)?.op;
  if (op?.oneofKind !== "system") return false;
  const key = keyIn(op.system);
  if (key === undefined) return false;
  // Further fields could make it another op too, such as a change of the keepers.
  return equalBytes(weaver.SystemOp.toBinary(op.system), weaver.SystemOp.toBinary(toSystemOp(key)));
}

/** In a store with a window, a write names its parents as citations too, because a snapshot may cover them. */
function hasParents({ history }: Store, write: Intention): boolean {
  if (history.windowMs === undefined) return write.condition.every((id) => history.has(id));
  return citationsOf(write).every((tip) => history.holds(tip));
}
