/**
 * Lets a member prove to a node that refuses it as removed that this node has missed a change of the members (weaver.md §7). Core.
 *
 * Whatever makes a former member a member again starts with an op by somebody who may change the members in the refusing node's view. The
 * appeal therefore holds the latest such op of each author.
 */
import {
  bytesKey,
  compareBytes,
  decodeIntention,
  equalBytes,
  verifyIntention,
  type Intention,
  type PubKey,
  type StoreId,
} from "@lattice/model";
import type { Offered } from "@lattice/kernel";
import { changesMembers, type SharedStore } from "@lattice/kernel/internal";
import { decodeBounded, weaver, type sync } from "@lattice/proto";
import { fromBatchFrame, toBatchMessage } from "./frames.ts";
import { APPEAL_BYTES_MAX, APPEAL_OPS_MAX, FRAME_FIELD_COUNT_MAX } from "./limits.ts";

/** The grants of this node, and the latest change of the members by each author, each with what proves it. */
export function makeAppeal({ roster, history }: SharedStore): sync.Batch {
  const ids = roster.evidence().sort((a, b) => compareBytes(b, a));
  const items: Offered[] = [];
  let bytes = 0;
  for (const id of ids.slice(0, APPEAL_OPS_MAX)) {
    const proof = [...history.batchesOf([id])].flatMap((batch) => batch.items);
    const proofBytes = proof.reduce((sum, { body }) => sum + body.length, 0);
    if (bytes + proofBytes > APPEAL_BYTES_MAX) continue;
    bytes += proofBytes;
    items.push(...proof);
  }
  return toBatchMessage(items);
}

/** Whether an appeal holds a change of the members that such a key has signed and this node lacks. `counts` can rule keys out. */
export function verifyAppeal(
  { roster, history, id: storeId }: SharedStore,
  appeal: sync.Batch,
  counts: (author: PubKey) => boolean = () => true,
): boolean {
  for (const { id, author } of changesIn(appeal, storeId))
    if (!history.has(id) && roster.mayChangeMembers(author) && counts(author)) return true;
  return false;
}

/**
 * The *sponsor* of an unknown peer: the key in this node's log that has admitted it, directly or through other unknown
 * keys. The admission must name the peer, so a stranger gains nothing from somebody else's appeal.
 */
export function sponsorIn(
  { roster, id: storeId }: SharedStore,
  appeal: sync.Batch,
  peer: PubKey,
): PubKey | undefined {
  const admitterByKey = new Map<string, PubKey>();
  for (const intention of changesIn(appeal, storeId)) {
    const op = changeOfMembersIn(intention);
    if (op?.oneofKind === "admit") admitterByKey.set(bytesKey(op.admit.member), intention.author);
  }

  let key: PubKey | undefined = peer;
  while (key !== undefined && !roster.wasAdmitted(key)) {
    const admitted = bytesKey(key);
    key = admitterByKey.get(admitted);
    // Each admission is followed once, because keys can admit each other in a circle.
    admitterByKey.delete(admitted);
  }
  return key;
}

/** The changes of one store's members that an appeal holds with valid signatures. */
export function* changesIn(appeal: sync.Batch, storeId: StoreId): Iterable<Intention> {
  for (const intention of authentic(fromBatchFrame(appeal)))
    if (equalBytes(intention.storeId, storeId) && changeOfMembersIn(intention) !== undefined) yield intention;
}

/** Reads from the end, because a signature covers the unsigned intentions before it. Stops at the first forgery. */
function* authentic(items: readonly Offered[]): Iterable<Intention> {
  let later: Intention | undefined;
  let signatureCount = 0;
  for (const { body, signature } of items.toReversed()) {
    const intention = decodeIntention(body);
    if (typeof intention === "string") return;
    const { id, author, hash } = intention;
    const isAuthentic =
      signature === undefined
        ? later !== undefined && equalBytes(later.storePrev, id) && equalBytes(later.author, author)
        : ++signatureCount <= APPEAL_OPS_MAX && verifyIntention(author, hash, signature);
    if (!isAuthentic) return;
    later = intention;
    yield intention;
  }
}

function changeOfMembersIn({ ops }: Intention): weaver.SystemOp["op"] | undefined {
  try {
    const { op } = decodeBounded(weaver.Ops, ops, FRAME_FIELD_COUNT_MAX);
    return op.oneofKind === "system" && changesMembers(op.system) ? op.system.op : undefined;
  } catch {
    // An op that cannot be decoded changes nothing.
    return undefined;
  }
}
