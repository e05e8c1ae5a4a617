/** Converts a log entry for the state machine. */
import { EntryKind, NO_MEMBERS, type Entry } from "@lattice/raft";
import { requestsOf, type RequestGroup } from "./request-group.ts";
import type { Committed } from "./state-machine.ts";

export function committedOf(
  { index, term, kind, membership }: Entry,
  groups: readonly RequestGroup[],
): Committed {
  const id = { index, term };
  if (kind === EntryKind.DATA) return { kind: "requests", id, requests: requestsOf(groups) };
  if (kind === EntryKind.MEMBERSHIP) return { kind: "membership", id, membership: membership ?? NO_MEMBERS };
  return { kind: "nothing", id };
}
