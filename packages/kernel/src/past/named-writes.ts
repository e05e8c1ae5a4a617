/**
 * Finds the writes that a user names for a revert. Driver.
 *
 * A name is the start of a write's hash, or a range `FIRST..LAST` of two. A range has the writes of one author, so those
 * of other members in between are not part of it.
 */
import { bytesKey, compareBytes, equalBytes, fromHex, idHash, LatticeError, toHex } from "@lattice/model";
import type { Intention, IntentionId } from "@lattice/model";
import type { Store } from "../driver/store.ts";

const NAME = /^([\da-f]{8,64})(?:\.\.([\da-f]{8,64}))?$/;

/** Returns the ids, latest first. */
export async function findWrites(
  store: Store,
  names: readonly string[],
  signal: AbortSignal | undefined,
): Promise<IntentionId[]> {
  const ids = new Map<string, IntentionId>();
  const pacer = store.pacer(signal);
  for (const name of names) {
    const [, firstHex, lastHex] = NAME.exec(name.toLowerCase()) ?? [];
    if (firstHex === undefined)
      throw new LatticeError(
        "invalid-argument",
        "invalid name of a write: give at least 8 digits of its hash, or a range FIRST..LAST",
      );
    const first = await findWrite(store, firstHex, signal);
    let write: Intention | undefined =
      lastHex === undefined ? first : await findWrite(store, lastHex, signal);
    // Each write names the one before it by its author, so this follows one branch even if the author has forked.
    while (write !== undefined && write.seq > first.seq) {
      ids.set(bytesKey(write.id), write.id);
      await pacer.pause();
      write = store.log.get(write.storePrev)?.intention;
    }
    if (write === undefined || !equalBytes(write.id, first.id))
      throw new LatticeError(
        "invalid-argument",
        `${name} is not a range: give two writes of one device, the earlier one first`,
      );
    ids.set(bytesKey(first.id), first.id);
  }
  return [...ids.values()].sort((a, b) => compareBytes(b, a));
}

async function findWrite(store: Store, hex: string, signal: AbortSignal | undefined): Promise<Intention> {
  const wholeBytes = fromHex(hex.slice(0, hex.length - (hex.length % 2)))!;
  const candidates = await store.history.local.search(wholeBytes, signal);
  const [id, other] = candidates.filter((each) => toHex(idHash(each)).startsWith(hex));
  if (other !== undefined)
    throw new LatticeError("ambiguous", `several writes start with ${hex}: give more digits`);
  const found = id && store.log.get(id);
  if (found !== undefined) return found.intention;
  const remedy =
    store.log.coverage === undefined
      ? "check the hash and the store"
      : "if a checkpoint has replaced it, it cannot be reverted, but an earlier time may still be restored";
  throw new LatticeError("not-found", `no write starts with ${hex}: ${remedy}`);
}
