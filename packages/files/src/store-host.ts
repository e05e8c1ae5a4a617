import type { Clock, FileRef, Hash, PubKey, Random } from "@lattice/model";
import type { Channel } from "@lattice/net";

export type FetchMode = "on-demand" | "always";

/** A file that the state of a store refers to. */
export interface Reference {
  readonly file: FileRef;
  /** What refers to it, such as keys. */
  readonly names: readonly Uint8Array[];
}

export interface ChunkCipher {
  /** How much longer a sealed chunk is. */
  readonly extraBytes: number;
  seal(chunk: Uint8Array): Promise<Uint8Array>;
  /** Throws if the chunk does not open. */
  open(sealed: Uint8Array): Uint8Array;
}

/** What the files of one store need from the store and its node. */
export interface StoreHost {
  readonly genesisHash: Hash;
  readonly clock: Clock;
  readonly random: Random;
  /** Returns the function that takes the errors of a task that nobody waits for. */
  readonly logged: (task: string) => (error: unknown) => void;
  /** Throws if the folder of the store was deleted, moved or replaced. */
  readonly assertInPlace?: () => void;
  /** Called for each piece of content that a peer has sent or taken. */
  readonly onPiece?: () => void;
  /** By `keyOf`. It is the same object as long as the same things refer to the same files. Empty during a rebuild. */
  references(): ReadonlyMap<string, Reference>;
  /** Like `references`, for the cut writes that an admin may still make count. See `CutFiles`. */
  cutReferences?(): ReadonlyMap<string, Reference>;
  /** False while the state may lack references, so that nothing may be freed. */
  isSettled(): boolean;
  /** Whether this node is giving up its copy of the store, so that it must not count as a holder. */
  isWithdrawn(): boolean;
  fetchMode(): FetchMode;
  /** Resolves when that is durable. */
  fetchAlways(): Promise<void>;
  /** All other members. */
  members(): readonly PubKey[];
  /** The members, except those that are known not to have the store. */
  storeHolders(): readonly PubKey[];
  /** The members, except those that certainly have no content of the store. */
  possibleHolders(): readonly PubKey[];
  /** Set if the store is encrypted. */
  readonly cipher?: ChunkCipher | undefined;
  /** The keepers that are connected, if this node may ask them to keep files. */
  keepers?(): readonly PubKey[];
  /** Whether this node fetches the files that one keeper has and another lacks. */
  isCarrier?(): boolean;
  /** Called with the files that a keeper has refused. */
  onUnfit?(keeper: PubKey, files: readonly Reference[]): void;
  /** Called when a blob turns out to be damaged or gone. */
  onDamage?(): void;
  /** Set on a keeper, which cannot read what the state refers to. Adds a file to the references, or refuses. */
  take?(peer: PubKey, file: FileRef): Promise<boolean>;
  /** Whether a keeper still has a file, by `keyOf`, but is about to free it. If that changes, `references` must return another object. */
  isFreeing?(key: string): boolean;
  /** Called when a holder of a file was added or removed. */
  readonly onHolders?: () => void;
  connected(): readonly PubKey[];
  mayRead(peer: PubKey): boolean;
  /** Tries once to connect to the other members. */
  connect(signal: AbortSignal): Promise<unknown>;
  /** Opens a channel for `FILES_PROTOCOL`. */
  dial(peer: PubKey, signal: AbortSignal): Promise<Channel>;
}
