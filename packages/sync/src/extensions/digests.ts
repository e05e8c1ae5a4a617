/**
 * Asks a peer for the digest of its state, and answers such requests. Equal sets must give equal states, so digests reveal
 * damage and different code. A peer handles frames in order, so its answer also proves that it has handled everything sent before.
 */
import type { SharedStore, StateSummary } from "@lattice/kernel/internal";
import { equalBytes, HASH_BYTES, type Hash } from "@lattice/model";
import type { sync } from "@lattice/proto";
import { goneError } from "../channel.ts";
import type { SessionExtension, SharedPort } from "../extension.ts";

export interface PeerDigest {
  readonly sameSet: boolean;
  readonly stateDigest: Hash;
  /** The peer's state does not reflect its whole set yet. */
  readonly isPartial: boolean;
  /** The peer has lost its disk, and still waits for its log. */
  readonly isReturning?: boolean | undefined;
  /** Undefined if the state is partial, or if the peer runs release 0.6. */
  readonly summary?: StateSummary | undefined;
}

/** `other-set` includes other members in the root, and other keys. `partial`: one of the states does not show its whole set. */
export type DigestVerdict = "same" | "other-set" | "different" | "partial";

/** A peer cannot make more answers than this wait. */
const DELAYED_COUNT_MAX = 16;

/** The unanswered requests of each running session, oldest first. */
const requests = new WeakMap<SharedPort, PromiseWithResolvers<PeerDigest>[]>();

export function digests(session: SharedPort): SessionExtension {
  const { store } = session;
  const unanswered: PromiseWithResolvers<PeerDigest>[] = [];
  requests.set(session, unanswered);
  const afterMerge = mergeWaiter(session);
  return {
    receive: {
      digestRequest: (request) =>
        afterMerge(() => session.send({ oneofKind: "digest", digest: digestOf(session, request) })),
      digest: ({ fingerprint, stateDigest, partial: isPartial, returning: isReturning, summary }) => {
        const sameSet =
          session.apart === undefined && equalBytes(fingerprint, store.history.local.summary().fingerprint);
        unanswered
          .shift()
          ?.resolve({ sameSet, stateDigest: stateDigest as Hash, isPartial, isReturning, summary });
      },
    },
    close: () => {
      requests.delete(session);
      for (const { reject } of unanswered) reject(goneError());
    },
  };
}

/** A sync ends before the replay of an ordered type does. An answer at that moment would only say that the state is partial. */
function mergeWaiter(session: SharedPort): (answer: () => void) => void {
  let delayedCount = 0;
  return (answer) => {
    const merging = delayedCount < DELAYED_COUNT_MAX ? session.store.state?.whenMerged() : undefined;
    if (merging === undefined) return answer();
    delayedCount += 1;
    const answering = merging.then(() => {
      delayedCount -= 1;
      if (!session.isClosed) answer();
    });
    // Only a store that has closed or failed throws, and that ends the session.
    answering.catch(() => undefined);
  };
}

/** Rejects if the session ends first. */
export function peerDigest(session: SharedPort): Promise<PeerDigest> {
  const unanswered = requests.get(session);
  if (unanswered === undefined) return Promise.reject(goneError());
  const request = Promise.withResolvers<PeerDigest>();
  unanswered.push(request);
  const { store, peer } = session;
  const code = store.roster.can(peer, "read") ? store.state?.summaries.code : undefined;
  session.send({ oneofKind: "digestRequest", digestRequest: code ?? {} });
  return request.promise;
}

/** Compares a member's answer with this node's state as it is now. */
export function judgeDigest({ state }: SharedStore, digest: PeerDigest): DigestVerdict {
  if (!digest.sameSet) return "other-set";
  if (digest.isPartial || state?.summaries.isAvailable !== true) return "partial";
  const verdict = state.summaries.compare(digest.summary);
  if (verdict !== "different" && equalBytes(digest.stateDigest, state.digest())) return "same";
  // Release 0.6 does not say which writes it can open.
  if (digest.summary === undefined) return state.summaries.hasLockedWrites ? "partial" : "different";
  return verdict === "unknown" ? "other-set" : verdict;
}

function digestOf({ store, peer }: SharedPort, request: sync.DigestRequest): sync.Digest {
  const { layout, schema = 0 } = request;
  // With a digest, a keeper could confirm guessed values.
  const state = store.roster.can(peer, "read") ? store.state : undefined;
  const summary = state?.summaries.own(layout === undefined ? [] : [{ layout, schema }]);
  return {
    fingerprint: store.history.local.summary().fingerprint,
    // A peer refuses a digest of another length, even a partial one.
    stateDigest: state?.digest() ?? new Uint8Array(HASH_BYTES),
    partial: summary === undefined,
    ...(summary && { summary }),
    ...(store.gate.find("returning") && { returning: true }),
  };
}
