/**
 * Asks a peer for the digest of its state, and answers such requests. Equal sets must give equal states, so digests reveal
 * damage. A peer handles frames in order, so its answer also proves that it has handled everything sent before.
 */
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
}

/** The unanswered requests of each running session, oldest first. */
const requests = new WeakMap<SharedPort, PromiseWithResolvers<PeerDigest>[]>();

export function digests(session: SharedPort): SessionExtension {
  const { store } = session;
  const unanswered: PromiseWithResolvers<PeerDigest>[] = [];
  requests.set(session, unanswered);
  return {
    receive: {
      digestRequest: () => session.send({ oneofKind: "digest", digest: digestOf(session) }),
      digest: ({ fingerprint, stateDigest, partial: isPartial, returning: isReturning }) => {
        const sameSet =
          session.apart === undefined && equalBytes(fingerprint, store.history.local.summary().fingerprint);
        unanswered.shift()?.resolve({ sameSet, stateDigest: stateDigest as Hash, isPartial, isReturning });
      },
    },
    close: () => {
      requests.delete(session);
      for (const { reject } of unanswered) reject(goneError());
    },
  };
}

/** Rejects if the session ends first. */
export function peerDigest(session: SharedPort): Promise<PeerDigest> {
  const unanswered = requests.get(session);
  if (unanswered === undefined) return Promise.reject(goneError());
  const request = Promise.withResolvers<PeerDigest>();
  unanswered.push(request);
  session.send({ oneofKind: "digestRequest", digestRequest: {} });
  return request.promise;
}

function digestOf({ store, peer }: SharedPort): sync.Digest {
  // With a digest, a keeper could confirm guessed values.
  const state = store.roster.can(peer, "read") ? store.state : undefined;
  return {
    fingerprint: store.history.local.summary().fingerprint,
    // A peer refuses a digest of another length, even a partial one.
    stateDigest: state?.digest() ?? new Uint8Array(HASH_BYTES),
    partial: state?.isComplete !== true,
    ...(store.gate.find("returning") && { returning: true }),
  };
}
