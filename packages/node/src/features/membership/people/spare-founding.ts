/** Keeps the time of a cut away from the writes that have created a team or an account (people.md §5). */
import type { Store } from "@lattice/kernel";
import { equalBytes, hlcToMs, idTimestamp, type PubKey } from "@lattice/model";
import { account, keepers, keys, weaver } from "@lattice/proto";
import { KeyKind } from "@lattice/systemstore";
import { FOUNDING_MS } from "../../../limits.ts";
import { writeOf } from "./write-of.ts";

const ONCE = new Set(["setName", "childAdd", "keeper"]);
const REPEATED = new Set(["key", "note", "setSchema", "setMemberName"]);

/**
 * Returns `sinceMs`, or the end of the founding if that is later and one of the targets is the first device. The founding is the start
 * of that device's chain. Any other write ends it, so that a thief can hide none behind a later name or keeper.
 */
export function spareFounding(
  root: Store,
  targets: readonly PubKey[],
  sinceMs: number | undefined,
): number | undefined {
  if (sinceMs === undefined) return undefined;
  const ops = [...root.system.ops()];
  const first = ops.find(({ author }) => root.system.kindOf(author) === KeyKind.UNSPECIFIED);
  if (first === undefined || !targets.some((key) => equalBytes(key, first.author))) return sinceMs;
  const latestMs = hlcToMs(idTimestamp(ops[0]!.id)) + FOUNDING_MS;
  const firstRaise = ops.find(({ op }) => op.op.oneofKind === "setSchema");
  const seen = new Set<string>();
  let endMs = sinceMs;
  let nextSeq = 1;
  for (const { id, op } of ops.filter(({ author }) => equalBytes(author, first.author))) {
    const kind = kindOf(op);
    const atMs = hlcToMs(idTimestamp(id));
    const { seq } = writeOf(root, id).intention;
    const fits = REPEATED.has(kind) || (ONCE.has(kind) && !seen.has(kind));
    if (!fits || seq > nextSeq || atMs > latestMs) break;
    if (!seen.has(kind)) endMs = Math.max(endMs, atMs + 1);
    seen.add(kind);
    // The first raise of the level also writes the fence, which is not a system op.
    nextSeq = seq + (id === firstRaise?.id ? 2 : 1);
  }
  return endMs;
}

/** Keys, keepers and the notes of an account are of an unknown kind to the table of members. */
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
