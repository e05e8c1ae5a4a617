/**
 * The stream `follow`: the feed of `changes` with one event for each entry, and with a choice of where to start.
 *
 * Invariants
 *  1. A stream sends each entry once, unless its author has forked or had a write that waited for its key, or this node
 *     has lacked the entry at a gap.
 *  2. A token advances only with KIND_READY, KIND_GAP and the last entry of a step, so resuming skips nothing.
 *  3. A reset of the feed is a KIND_GAP. The new entries still follow it.
 */
import { LatticeError } from "@lattice/model";
import type { StreamContext } from "@lattice/store";
import { encodeFeedCursor, Feed } from "@lattice/store/internal/feed";
import { entriesOf, type Entry } from "./entries.ts";
import { decodeEntryCursor, LOG } from "./entry-cursor.ts";
import { EntrySource } from "./entry-source.ts";
import { cursorOfToken } from "./follow-token.ts";
import {
  FollowEvent_Kind as Kind,
  type FollowEvent,
  type FollowRequest,
  type LogOp,
} from "./gen/lattice/logstore/v1/logstore.ts";
import { beforeTwins } from "./progress.ts";
import { behind, checkTail, tailRange, type EntryRange } from "./read-entries.ts";

type Context = StreamContext<LogOp, Entry>;

export async function* follow(
  context: Context,
  request: FollowRequest,
  signal: AbortSignal,
): AsyncIterable<FollowEvent> {
  checkFollow(request);
  const { resume: given, ...options } = startOf(context, request);
  const source = new EntrySource(context, { ...options, repeatsInReset: false });
  let token = request.resume.length > 0 ? cursorOfToken(context, source, request.resume) : given;
  const feed = new Feed(context, source, { resume: token, follow: !request.once });
  let isReady = false;
  for await (const { added, isReset, more, resume } of feed.events(signal)) {
    // A caller that stops within the entries at the start has no place to resume from.
    if (more && token.length > 0) token = resume;
    if (isReset) yield { kind: Kind.GAP, resume: added.length === 0 ? resume : token };
    for (const [index, entry] of added.entries()) {
      const endsStep = isReady && !more && index === added.length - 1;
      yield { kind: Kind.ENTRY, entry, resume: endsStep ? resume : token };
    }
    if (more) continue;
    token = resume;
    if (!isReady) yield { kind: Kind.READY, resume };
    isReady = true;
  }
}

function checkFollow({ tail, cursor }: FollowRequest): void {
  checkTail(tail);
  if (tail > 0 && cursor.length > 0) {
    throw new LatticeError("invalid-argument", "use either tail or cursor, not both");
  }
}

/** Where a caller without a token starts: with a range of the present entries, or at a cursor of the feed. */
interface Start {
  readonly start: EntryRange | undefined;
  readonly resume: Uint8Array;
  readonly lastKey?: Uint8Array;
}

function startOf({ read }: Context, { tail, cursor, resume }: FollowRequest): Start {
  const now = { start: undefined, resume: new Uint8Array() };
  if (resume.length > 0) return now;
  const table = entriesOf(read);
  if (tail > 0) return { ...now, start: tailRange(table, { reverse: false }, tail) };
  const { key, passed } = decodeEntryCursor(cursor);
  if (passed !== undefined)
    return { ...now, resume: encodeFeedCursor(LOG.name, beforeTwins(passed, key, table)), lastKey: key };
  return key.length > 0 ? { ...now, start: behind({ reverse: false }, key) } : now;
}
