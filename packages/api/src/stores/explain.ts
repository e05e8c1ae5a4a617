/**
 * Implements `StoreService.Explain`. The store's type provides the conflicting values; the DAG shows what
 * each author had seen.
 */
import {
  bytesKey,
  idHash,
  idTimestamp,
  LatticeError,
  parentsOf,
  type IntentionId,
  type PubKey,
} from "@lattice/model";
import type { Store } from "@lattice/kernel";
import { stateOf } from "@lattice/kernel/internal";
import type { Node } from "@lattice/node";
import type { daemon } from "@lattice/proto";
import type { ContestHead, ContestResolution } from "@lattice/store";

export function explain(node: Node, store: Store, subject: Uint8Array): daemon.ExplainReply {
  const { heads, rule, resolutions } = stateOf(store).explain(subject);
  const ids = heads.map(({ id }) => id);
  return {
    heads: heads.map((head) => explainHead(node, store, { head, ids })),
    rule: heads.length > 1 ? rule : "",
    resolutions: resolutions.map((each) => toResolution(store, each)),
  };
}

function explainHead(
  node: Node,
  store: Store,
  { head, ids }: { head: ContestHead; ids: readonly IntentionId[] },
): daemon.ExplainedHead {
  const { id, value } = head;
  const { local } = store.history;
  const intention = local.get(id)?.intention;
  const author = intention?.author ?? head.author ?? (new Uint8Array(0) as Uint8Array as PubKey);
  const members = node.membersOf(store);
  const others = ids.filter((other) => bytesKey(other) !== bytesKey(id));
  // A checkpoint leaves no record of what an author had seen.
  const seen = ids.every((each) => store.history.has(each)) ? local.inPastOf(id, others) : undefined;
  return {
    hash: idHash(id),
    author,
    authorName: members.memberName(author),
    seq: BigInt(intention?.seq ?? 0),
    timestamp: idTimestamp(id),
    ...(value !== undefined && { value }),
    seen: (intention ? parentsOf(intention) : []).flatMap((parent) => {
      const cited = local.get(parent)?.intention;
      return cited
        ? { author: cited.author, name: members.memberName(cited.author), seq: BigInt(cited.seq) }
        : [];
    }),
    // If the search took too long, both lists stay empty.
    seenHashes: (seen ?? []).map(idHash),
    unseenHashes: seen === undefined ? [] : others.filter((other) => !seen.includes(other)).map(idHash),
  };
}

function toResolution(store: Store, { method: name, request, text }: ContestResolution): daemon.Resolution {
  const method = store.type.methods.get(name);
  if (method === undefined) {
    throw new LatticeError("internal", `${store.type.type} refers to a method ${name} that does not exist`);
  }
  const { I, name: rpc } = method.info;
  return { method: rpc, message: I.toBinary(I.create(request)), text };
}
