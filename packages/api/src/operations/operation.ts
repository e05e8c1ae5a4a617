/** An operation decides the facts of one call for every edge. Pages run it too, so its file imports messages only as types. */
import type { PubKey } from "@lattice/model";
import type { NodeCore } from "@lattice/node";
import type { WithReasons } from "@lattice/rpc";
import type { OperationName, ReplyOf, RequestOf, Topics } from "./signatures.ts";

export type Operations<Topic extends keyof Topics> = { readonly [Name in Topics[Topic]]: Operation<Name> };

export interface Operation<Name extends OperationName> {
  /** A `read` may run twice. After `changes-members`, the keepers are told, and the reply warns of each that has not heard. */
  readonly kind:
    | "read"
    | "write"
    | (ReplyOf<Name> extends { warnings: string[] } ? "changes-members" : never);
  readonly defaults: RequestOf<Name>;
  /** An example of each field that may be absent. */
  readonly optional?: Partial<RequestOf<Name>>;
  readonly run: (
    node: NodeCore,
    request: RequestOf<Name>,
    caller: Caller,
  ) => Promise<WithReasons<ReplyOf<Name>>>;
}

/** All that may differ between the edges. */
export interface Caller {
  readonly signal: AbortSignal;
  /** The name for a device that has none when it gets an account. */
  readonly hostName?: string | undefined;
  /** Set for an app. Its users choose a team from a list, so two may have the same name. */
  readonly mayShareNames?: boolean;
  /** Nobody can connect to a page. */
  readonly isPage?: boolean;
  /** Whether there is certainly no network. */
  readonly isOffline?: () => boolean;
  /** Set if an invite that only this device knows of is an error, and not a warning. An app may close at any moment. */
  readonly needsAdmitter?: boolean;
  /** Set if the newcomer of an invite is a page. Says whether that can dial an address. */
  readonly pageCanDial?: ((address: string) => boolean) | undefined;
  /** Is called with the member, device or keeper that a removal names, before anything changes. */
  readonly assertMayRemove?: (target: PubKey) => void;
}
