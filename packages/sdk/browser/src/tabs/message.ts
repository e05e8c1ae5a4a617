/** What the tabs of a site say to each other. A tab of a later version also sends `ping`, to find out whether they are gone. */
import type { ToCaller, ToLeader } from "@lattice/handle";

export type { ToCaller, ToLeader };

export type Message = ElectionMessage | ToLeader | ToCaller;

type ElectionMessage = Presence | ({ readonly kind: "lead" } & Lead);

/** What the leader hears from the tabs. */
export type FromTab = Presence | ToLeader;

type Presence =
  /** The tab has missed answers of the leader of `brokenTerm`, which must therefore end. */
  | { readonly kind: "ping"; readonly tab: string; readonly brokenTerm?: number | undefined }
  /** The tab goes away. It has a term if it was the leader. */
  | { readonly kind: "bye"; readonly tab: string; readonly term: number | undefined };

/** What `CountedChannel` adds to each message. */
export interface Counted {
  readonly sender: string;
  readonly sentCount: number;
}

/** Answers a ping. */
export interface Lead {
  readonly term: number;
  /** The store types that the leader knows. */
  readonly types: readonly string[];
  /** Differs after a sign-out. Undefined during one. */
  readonly identity?: string | undefined;
}
