/** Keeps what belongs to a store that a program has opened in a directory. */
import { kindOf, LatticeError, type Clock, type PubKey, type Signer } from "@lattice/model";
import type { Store } from "../driver/store.ts";
import { programWords } from "./program-words.ts";

export interface Embedding {
  readonly signer: Signer;
  readonly clock: Clock;
  /** Set if the store had to wait after a restore when it was opened. */
  readonly restoreWait: { noteSynced(peer: PubKey): void; end(): void } | undefined;
}

const embeddings = new WeakMap<Store, Embedding>();

export function embed(store: Store, embedding: Embedding): void {
  embeddings.set(store, embedding);
  store.gate.useWords(programWords);
}

/** Throws unless the store is open, and has a directory of its own. `call` names the caller. */
export function embeddingOf(call: string, store: Store): Embedding {
  const embedding = embeddings.get(store);
  if (embedding === undefined)
    throw new LatticeError("invalid-argument", `${call} needs a store from openStore, not ${kindOf(store)}`);
  if (!store.isOpen) throw new LatticeError("closed", "the store is closed");
  return embedding;
}

/** For transports, such as `@lattice/stream`: notes that this copy has all writes of the peer's copy. */
export function noteSynced(store: Store, peer: PubKey): void {
  embeddings.get(store)?.restoreWait?.noteSynced(peer);
}
