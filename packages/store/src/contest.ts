/**
 * Concurrent writes that compete for one thing, such as a key. `explain` of a store type returns it; the node
 * adds the authors.
 */
import type { IntentionId, PubKey } from "@lattice/model";

export interface Contest {
  /** The current versions, the one that counts first. Empty if the thing does not exist. */
  readonly heads: readonly ContestHead[];
  /** Why the first one counts, as a sentence without a full stop. */
  readonly rule: string;
  /** Commands that end the conflict. Empty if there is none. */
  readonly resolutions: readonly ContestResolution[];
}

export interface ContestHead {
  readonly id: IntentionId;
  /** Needed only in a store with a window, where the write may be gone. */
  readonly author?: PubKey | undefined;
  /** Undefined for a removal. */
  readonly value: Uint8Array | undefined;
}

export interface ContestResolution {
  /** Name of the command in camelCase, such as `resolve`. */
  readonly method: string;
  readonly request: object;
  /** A human-readable description of the command. */
  readonly text: string;
}
