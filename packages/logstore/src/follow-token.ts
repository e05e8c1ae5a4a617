/** Reads the token that a caller of `follow` has saved: a cursor of the feed, or a position from release 0.6. */
import { equalBytes } from "@lattice/model";
import type { StreamContext } from "@lattice/store";
import { covers } from "@lattice/store/internal/clocks";
import { decodeFeedCursor, encodeFeedCursor, type FeedCursor } from "@lattice/store/internal/feed";
import type { Entry } from "./entries.ts";
import type { EntrySource } from "./entry-source.ts";
import type { LogOp } from "./gen/lattice/logstore/v1/logstore.ts";
import { MISSED_COUNT_MAX } from "./limits.ts";

type Context = StreamContext<LogOp, Entry>;

const POSITION_BYTES = 16;

/**
 * Returns an encoded cursor. For the token of another store, or a position that this node
 * does not know, the cursor starts with a reset at the present. Throws `invalid-argument` for anything else.
 */
export function cursorOfToken(context: Context, source: EntrySource, token: Uint8Array): Uint8Array {
  const present = source.presentCursor();
  const cursor =
    token.length === POSITION_BYTES
      ? cursorAtPosition(context, source, token)
      : decodeFeedCursor(source.subject, token);
  const isKnown = cursor !== undefined && equalBytes(cursor.store, present.store);
  const afterGap = { ...present, digest: new Uint8Array(present.digest.length) };
  return encodeFeedCursor(source.subject.name, isKnown ? cursor : afterGap);
}

/** Takes each device back to just before its first write after the position. */
function cursorAtPosition(
  context: Context,
  source: EntrySource,
  position: Uint8Array,
): FeedCursor | undefined {
  const ops = context.opsSince(position);
  if (ops === undefined) return undefined;
  const present = source.presentCursor();
  const clocks = new Map(present.clocks);
  const tips = new Map(present.tips);
  let count = 0;
  for (const { author, timestamp, seq } of ops) {
    if (++count > MISSED_COUNT_MAX) return undefined;
    const device = source.deviceOf(author);
    if (!covers(clocks, device, timestamp)) continue;
    clocks.set(device, timestamp - 1n);
    tips.set(device, { ...tips.get(device)!, seq: seq - 1 });
  }
  return { ...present, clocks, tips };
}
