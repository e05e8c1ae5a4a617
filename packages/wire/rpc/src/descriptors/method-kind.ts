/**
 * Names the kinds of a store's methods, for clients that learn the methods from the node's `Describe` call.
 * The command and the node's page both use it.
 */
import { daemon } from "@lattice/proto";

/** A command writes, a query reads once, and a stream keeps sending. */
export type MethodKind = "command" | "query" | "stream";

const KINDS = {
  [daemon.Method_Kind.UNSPECIFIED]: "query",
  [daemon.Method_Kind.COMMAND]: "command",
  [daemon.Method_Kind.QUERY]: "query",
  [daemon.Method_Kind.STREAM]: "stream",
} as const;

/** A kind that this release does not know counts as a query. */
export function methodKindOf(kind: daemon.Method_Kind): MethodKind {
  return KINDS[kind] ?? "query";
}
