/**
 * The calls between the tabs of a site, or the programs of a folder, and their answers. The *leader* runs the node, and `tab`
 * names a caller.
 */
import type { ErrorCode } from "@lattice/model";

/** A call by its tab and its number there, and the term of the leader that it was sent to. */
export interface Address {
  readonly tab: string;
  readonly id: number;
  readonly term: number;
}

export interface Call extends Address {
  readonly kind: "call";
  readonly name: string;
  readonly argument: unknown;
  /** Whether it must not run twice. */
  readonly isWrite: boolean;
}

/** `more` asks for another half of `STREAM_WINDOW_COUNT` events. */
export type ToLeader = Call | (Address & { readonly kind: "more" | "cancel" });

export type ToCaller = Address &
  (
    | { readonly kind: "event" | "done"; readonly value: unknown }
    | {
        readonly kind: "failed";
        readonly code: ErrorCode;
        readonly message: string;
        readonly details: Readonly<Record<string, string>>;
      }
    /** The leader has dropped the stream, because its tab was silent. */
    | { readonly kind: "dropped" }
  );
