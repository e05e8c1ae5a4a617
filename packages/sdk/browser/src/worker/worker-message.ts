/** What the leading tab and its worker say to each other. A worker serves one term. */
import type { LatticeError } from "@lattice/model";
import type { FromTab, ToCaller } from "../tabs/message.ts";

export type ToWorker = Start | FromTab | { readonly kind: "close" };

export interface Start {
  readonly kind: "start";
  /** That of the tab. See `FIRST_NAMED_VERSION` for the tabs that send none. */
  readonly version: number | undefined;
  readonly database: string;
  readonly tab: string;
  readonly term: number;
  readonly hasWebRtc: boolean;
}

export type FromWorker =
  /** `serve` was called. Earlier messages would be lost. */
  | { readonly kind: "ready" }
  | Started
  | ({ readonly kind: "refused" } & Pick<LatticeError, "code" | "message" | "details">)
  | ToCaller
  /** Answers a ping. */
  | { readonly kind: "alive" }
  /** Workers have no WebRTC, so the tab dials this address, and passes the bytes through the port. */
  | { readonly kind: "dial"; readonly address: string; readonly port: MessagePort }
  /** See `TermOptions.onEnd`. */
  | { readonly kind: "end" }
  /** See `TermOptions.onStale`. */
  | { readonly kind: "stale"; readonly store: string }
  | { readonly kind: "closed" };

export interface Started {
  readonly kind: "started";
  readonly term: number;
  readonly identity: string | undefined;
  readonly types: readonly string[];
}
