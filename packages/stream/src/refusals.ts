/** Which stores sync over a stream, with whom, and the words for the others. */
import type { Store } from "@lattice/kernel";
import { equalBytes, idText, kindOf, LatticeError, type PubKey } from "@lattice/model";
import type { Refusal } from "./handshake.ts";

const USE_A_NODE = "only plain root stores sync over a stream, so open it in a node, with @lattice/runtime";

export function assertStore(call: string, store: Store): void {
  if (typeof (store as Partial<Store> | undefined)?.prove === "function") return;
  throw new LatticeError("invalid-argument", `${call} needs an open store, not ${kindOf(store)}`);
}

/** Returns an error if the store is closed, or needs the features of a node. */
export function unfitError(store: Store): LatticeError | undefined {
  if (!store.isOpen) return new LatticeError("closed", "the store is closed");
  const trait = traitOf(store);
  return trait && new LatticeError("failed-precondition", `this store ${trait}: ${USE_A_NODE}`);
}

function traitOf(store: Store) {
  if (store.history.snapshot !== undefined) return "begins at a checkpoint";
  if (store.parent !== undefined) return "is a child store";
  if ((store.type as { cipher?: unknown }).cipher !== undefined) return "is encrypted";
  return hasOtherKeys(store)
    ? "has open invites, recovery phrases or people with several devices"
    : undefined;
}

/** Such keys have roles too, but only a node knows which of them may sync. The holder of an invite may not. */
function hasOtherKeys({ system, roster }: Store): boolean {
  const isOnlyDevice = (key: PubKey): boolean => system.isMember(key) && system.devicesOf(key).length === 1;
  return system.hasPeople() && system.allKeys().some((key) => roster.can(key, "read") && !isOnlyDevice(key));
}

/** Both ends use this one rule. */
export function judgePeer(store: Store, peer: PubKey): Refusal | undefined {
  if (equalBytes(peer, store.author)) return "same-key";
  if (store.roster.can(peer, "read")) return undefined;
  return store.roster.wasAdmitted(peer) ? "removed" : "stranger";
}

/** `key` is the one that was refused, if it is known, and `by` is the copy that refused it. */
export function refusalError(refusal: Refusal, by: "this copy" | "the peer", key?: PubKey): LatticeError {
  const author = key === undefined ? "" : idText(key);
  const who = `${by === "the peer" ? "this copy's author" : "the peer"} ${author}`;
  const details = { refusal, ...(key && { author }) };
  const denied = (message: string) => new LatticeError("permission-denied", message, { details });
  const unfit = (message: string) => new LatticeError("failed-precondition", message, { details });
  switch (refusal) {
    case "stranger":
      return denied(
        `${by} does not know ${who} as a member: admit it, or first sync ${by} with a member that knows it; a copy that knows no such member can catch up with copyStore`,
      );
    case "removed":
      return denied(`${by} says that ${who} was removed from the store: an admin can admit it again`);
    case "same-key":
      return unfit(
        "both ends have the same identity: make the second copy with copyStore, in a new directory",
      );
    case "not-plain":
      return unfit(
        "the peer says that its store needs a node: update @lattice/stream there; if it still says so, open the store in a node, with @lattice/runtime",
      );
    case "version":
      return unfit("the peer speaks another version of the protocol: update @lattice/stream at both ends");
    case "proof":
      return new LatticeError(
        "unauthenticated",
        "the proof of a key is invalid, so something between the two ends may be intercepting: use another route",
        { details },
      );
  }
}
