/**
 * Signs writes with a key that is not this node's own: that of an invite during a join, or the *recovery key* that a
 * user's phrase opens (people.md §3, §4).
 *
 * A store signs only with the node's key. So these functions find the end of the other key's *chain*, the sequence of
 * its writes, sign further writes (*intentions*), and add them to the log as if a peer had sent them. In a join, the
 * work is shared: the member finds the end, the joining node signs, and the member adds the result to its log.
 *
 * A write *cites* others by naming them as its parents. A node's own writes are *unsent* until a peer may see them.
 * Until then it can *redate* them, which changes their ids.
 */
import type { Offered, Store } from "@lattice/kernel";
import {
  bytesKey,
  compareBytes,
  encodeIntention,
  equalBytes,
  hlcFromMs,
  idTimestamp,
  LatticeError,
  signIntention,
  type Hlc,
  type IntentionId,
  type PubKey,
  type Signer,
  type StoreId,
} from "@lattice/model";
import { weaver, type sync } from "@lattice/proto";

/** One intention that is still to be signed. */
export interface Step {
  readonly op: weaver.Ops["op"];
  /** Further intentions that it must have as parents, such as the last writes that a revocation keeps. */
  readonly cites?: readonly IntentionId[];
}

/** `schema` is the version of the format of system ops, which is always 1. */
export function systemStep(op: weaver.SystemOp["op"], cites: readonly IntentionId[] = []): Step {
  return { op: { oneofKind: "system", system: { schema: 1, op } }, cites };
}

/** Says where the key's next intention goes. */
export function chainEndOf({ history, system }: Store, key: PubKey, nowMs: number): sync.ChainEnd {
  // A chain begins at the *genesis*, the store's first write. Two holders of the key may have given it several
  // branches, whose ends are the `tips`. The latest branch goes on, which has the greatest id.
  const genesis = history.genesis.intention;
  const last = history.local.tips(key).reduce((a, b) => (compareBytes(a.id, b.id) > 0 ? a : b), genesis);

  // Changes of the members take effect in the order of their dates, so the new ones must follow all that this node has,
  // including its unsent writes.
  const latest = history.local
    .tips()
    .reduce((most, { id }) => (idTimestamp(id) > most ? idTimestamp(id) : most), hlcFromMs(nowMs));

  // The chain cites the last op that has given the key a role, so that a node which has the chain also has that.
  const lastGrant = system.standingOf(key)?.terms.at(-1);
  const grants = lastGrant === undefined ? [] : [lastGrant.id];
  return { prev: last.id, prevSeq: last.seq, grants, timestamp: latest + 1n };
}

/** Signs one intention for each step. The first continues the chain at `end`, and the others follow a tick apart. */
export function signChain(
  signer: Signer,
  steps: readonly Step[],
  { storeId, end }: { storeId: StoreId; end: sync.ChainEnd },
): Offered[] {
  let storePrev = end.prev as IntentionId;
  return steps.map(({ op, cites = [] }, at) => {
    const parents = [...(at === 0 ? (end.grants as IntentionId[]) : []), ...cites];
    // The `condition` lists the parents other than `storePrev`. The format wants them in ascending order, each once.
    const distinct = [...new Map(parents.map((id) => [bytesKey(id), id])).values()];
    const condition = distinct.filter((each) => !equalBytes(each, storePrev)).sort(compareBytes);
    const { id, hash, body } = encodeIntention({
      storeId,
      author: signer.publicKey,
      seq: end.prevSeq + at + 1,
      timestamp: (end.timestamp + BigInt(at)) as Hlc,
      storePrev,
      condition,
      ops: weaver.Ops.toBinary({ op }),
    });
    storePrev = id;
    return { body, signature: signIntention(signer, hash) };
  });
}

/**
 * Throws `unavailable` if this node's clock is so far ahead that peers would hold the chain back. A node can later
 * redate its own writes, but not those of another key.
 */
export function assertMayDateChain({ history: { unsent }, gate }: Store): void {
  if (unsent.waitMs() > 0)
    throw new LatticeError(
      "unavailable",
      "this node's clock is ahead of the other members: correct it first",
    );
  // `ingestChain` releases this node's unsent writes to its peers, so the node must be allowed to write.
  if (!unsent.isEmpty) gate.assert("device-write");
}

/** The chain is in the log as soon as this returns. The promise resolves with the accepted ids, once on disk. */
export async function ingestChain(root: Store, chain: readonly Offered[]): Promise<IntentionId[]> {
  // The chain may cite unsent writes of this node. They are released, because redating them would change their ids. The
  // release is not awaited first, so that the chain is in the log before this returns.
  const [, { witnessed }] = await Promise.all([root.history.unsent.releaseAll(), root.ingest(chain)]);
  return witnessed.map(({ id }) => id);
}
