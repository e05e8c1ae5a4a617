import type { FileRef } from "@lattice/model";
import type { StateReader } from "./state.ts";

/** How a store type uses files. An operation holds only a `FileRef`; the node keeps and transfers the content. */
export interface FileUse<Payload> {
  /**
   * Returns the files that the state refers to, in any order, with repeats. The node frees all others. It asks after
   * writes, so read a table that has only these. `name` tells people what refers to a file, such as a key.
   */
  inState(read: StateReader): Iterable<FileRef & { readonly name?: Uint8Array }>;
  /** Whether an operation names a file. A cluster refuses those, because it keeps no files. */
  inOp(payload: Payload): boolean;
  /**
   * Returns the files that an operation names. The node keeps those of a cut write, which an admin may still make count.
   * Without this, it frees them after seven days. The payload may be invalid.
   */
  ofOp?(payload: Payload): Iterable<FileRef & { readonly name?: Uint8Array }>;
  /** The schema that such operations need, so that a node can refuse an upload before it begins. Default: 1. */
  readonly schema?: number;
}
