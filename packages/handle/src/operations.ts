/** The operations of a node as an app calls them. Their fields are those of `daemon.proto`, as plain JSON. */
import type { OperationName, ReplyOf, RequestOf } from "@lattice/api/internal/signatures";
import type { Problem, SignalOptions } from "./types.ts";

export type Operations = {
  readonly [Name in OperationName]: (
    request?: Omit<PlainRequest<Name>, "store"> & SignalOptions,
  ) => Promise<PlainReply<Name>>;
};

/** The table of operations stays out of the caller's side. `awaitLink` only waits. */
const READS: readonly string[] = [
  "awaitLink",
  "getAccount",
  "link",
  "listCircles",
  "listInvites",
  "listKeepers",
] satisfies OperationName[];

/** Whether it must not run twice. */
export function isWriteOperation(name: string, request: { readonly dryRun?: unknown }): boolean {
  return !READS.includes(name) && request.dryRun !== true;
}

export type PlainRequest<Name extends OperationName> = {
  readonly [Field in keyof RequestOf<Name>]?: Readonly<Plain<RequestOf<Name>[Field]>> | undefined;
};
export type PlainReply<Name extends OperationName> = Plain<ReplyOf<Name>>;

/** Bytes are lower-case hex, and warnings keep their code, data and advice. */
type Plain<T> = T extends bigint
  ? number
  : T extends Uint8Array
    ? string
    : T extends object
      ? { [Field in keyof T]: Field extends "warnings" | "failures" ? Problem[] : Plain<T[Field]> }
      : T;
