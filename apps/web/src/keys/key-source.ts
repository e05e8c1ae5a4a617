/** What the list of keys needs from a store or a cluster. The messages follow `Search` in kvstore.proto. */

export type KeyFilter = "conflicts" | "files" | "deleted";

export interface SearchRequest {
  /** Looked for in keys and values, ignoring case. Empty for all keys. */
  readonly text: string;
  readonly prefix: Uint8Array;
  readonly only: KeyFilter | "";
  /** Whether to group keys by the next "/" after the prefix. */
  readonly folders: boolean;
  readonly limit: number;
  readonly cursor: Uint8Array;
}

export interface SearchReply<Row extends Found = Found> {
  readonly found: readonly Row[];
  /** Empty at the end. It may be set although `found` is short or empty. */
  readonly next: Uint8Array;
}

/** A key or a folder. */
export interface Found {
  /** The whole key. That of a folder ends in "/". */
  readonly key: Uint8Array;
  /** Set only for a folder. */
  readonly keyCount?: bigint | undefined;
  /** Whether counting has stopped at `keyCount`. */
  readonly hasMoreKeys?: boolean;
  /** A part of a text value, around the match. */
  readonly excerpt: string;
  readonly size: bigint;
  readonly binary: boolean;
  readonly file?: { readonly size: bigint; readonly hash: Uint8Array } | undefined;
  readonly conflicted?: boolean;
  readonly deleted?: boolean;
}

/** A key of a key-value store, with the write that it shows. */
export interface StoreKey extends Found {
  readonly author: Uint8Array;
  readonly timestamp: bigint;
  readonly hash: Uint8Array;
}

/** The list starts again when it gets another source, so a source must keep its identity between renders. */
export interface KeySource<Row extends Found = Found> {
  search(request: SearchRequest, signal: AbortSignal): Promise<SearchReply<Row>>;
}
