/**
 * Keeps the removal of a store's first device from undoing the creation of that store (people.md §5).
 *
 * A user can remove a device as of an earlier time, such as that of a theft, and its later writes then lose their
 * effect. They are *cut*. If that time is too early, the removal would also cut the *founding*: the first writes of the
 * first device, which set the store up. They give it its name, its version of the protocol, encryption keys, a child
 * store, and a *keeper*, the server that stores its writes. So the time moves to the end of the founding. The rules are
 * strict, so that a thief can hide no write in it.
 *
 * Say Ann creates a team on Tuesday, and removes her laptop as of Monday. The team keeps its name and its keeper.
 */
import type { Store } from "@lattice/kernel";
import { equalBytes, hlcToMs, idTimestamp, type PubKey } from "@lattice/model";
import { account, keepers, keys, weaver } from "@lattice/proto";
import { KeyKind, type SystemOpAt } from "@lattice/systemstore";
import { FOUNDING_MS } from "../../../limits.ts";
import { writeOf } from "./write-of.ts";

/** The kinds of op that a founding may have once: the store's name, a child store and a keeper. */
const ONCE = new Set(["setName", "childAdd", "keeper"]);
/**
 * The kinds that it may have several times: encryption keys, an account's notes, raises of a version, and names. Only
 * the first op of each kind moves the end of the founding, so that a thief cannot extend it with more of them.
 */
const REPEATED = new Set(["key", "note", "setSchema", "setMemberName"]);

/**
 * Returns the time as of which the `targets` are removed. That is `sinceMs`, or the end of the founding if that is
 * later and one of them is the first device. An undefined time means that the removal keeps all writes so far.
 */
export function cutTimeAfterFounding(
  root: Store,
  targets: readonly PubKey[],
  sinceMs: number | undefined,
): number | undefined {
  if (sinceMs === undefined) return undefined;
  // The ops come in the order of their dates.
  const ops = [...root.system.ops()];
  // A recovery key may have written before the first device. A device is a key of no special kind.
  const firstDevice = ops.find(({ author }) => root.system.kindOf(author) === KeyKind.UNSPECIFIED)?.author;
  if (firstDevice === undefined || !targets.some((key) => equalBytes(key, firstDevice))) return sinceMs;
  return Math.max(sinceMs, foundingEndMs(root, ops, firstDevice));
}

/**
 * The founding is the start of the device's writes, for at most `FOUNDING_MS` after the store's first op. Any write
 * that `ONCE` and `REPEATED` do not allow ends it, so that a thief can hide none behind a later name or keeper. Returns
 * the time just after it, or `-Infinity` if it is empty.
 */
function foundingEndMs(root: Store, ops: readonly SystemOpAt[], device: PubKey): number {
  const deadlineMs = hlcToMs(idTimestamp(ops[0]!.id)) + FOUNDING_MS;
  const firstRaise = ops.find(({ op }) => op.op.oneofKind === "setSchema");
  const deviceOps = ops.filter(({ author }) => equalBytes(author, device));

  const seenKinds = new Set<string>();
  let endMs = -Infinity;
  let nextSeq = 1;
  for (const each of deviceOps) {
    const kind = kindOf(each.op);
    const atMs = hlcToMs(idTimestamp(each.id));
    const { seq } = writeOf(root, each.id).intention;
    const isFirstOfKind = !seenKinds.has(kind);
    const belongs = REPEATED.has(kind) || (ONCE.has(kind) && isFirstOfKind);
    // The list has only *system ops*, which manage the store. So a gap in the sequence numbers is a write of another
    // sort.
    const followsOtherWrite = seq > nextSeq;
    if (!belongs || followsOtherWrite || atMs > deadlineMs) break;

    // A cut keeps the writes before its time, so the end is just after the op.
    if (isFirstOfKind) endMs = Math.max(endMs, atMs + 1);
    seenKinds.add(kind);
    // The first raise of a version comes with a *fence*, a write which pauses outdated software. It has a sequence
    // number, but no system op.
    nextSeq = seq + (each === firstRaise ? 2 : 1);
  }
  return endMs;
}

/**
 * Ops for encryption keys, keepers and the notes of an account are unknown fields of a `SystemOp`, so it is decoded
 * again as each. The kinds "unknown" and "malformed" are in neither set, and so end the founding.
 */
function kindOf(op: weaver.SystemOp): string {
  if (op.op.oneofKind !== undefined) return op.op.oneofKind;
  const bytes = weaver.SystemOp.toBinary(op);
  try {
    if (keepers.KeeperOp.fromBinary(bytes).setKeeper !== undefined) return "keeper";
    if (keys.KeyOp.fromBinary(bytes).key !== undefined) return "key";
    const { sealedNote, passkeyBox } = account.AccountOp.fromBinary(bytes);
    return sealedNote.length > 0 || passkeyBox ? "note" : "unknown";
  } catch {
    return "malformed";
  }
}
