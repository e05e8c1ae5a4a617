/** Reads the history for watchers, revision by revision. */
import { changesFrom } from "./history.ts";
import { KeyEvent, type FindBefore } from "./key-event.ts";
import { isInRange, type KeyRange } from "./key-range.ts";
import { keyOf } from "./key-value.ts";
import type { Reading } from "./reading.ts";

/** The changes of one request within a range. */
export interface RevisionEvents {
  readonly revision: number;
  readonly events: readonly KeyEvent[];
}

/**
 * Includes revisions without events in the range, so that the caller can stop after any of them. `from` must
 * not be compacted. Do not continue the generator after a write.
 */
export function* eventsFrom(
  reading: Reading,
  { from, range, findBefore }: { from: number; range: KeyRange; findBefore: FindBefore },
): Generator<RevisionEvents> {
  let revision = from - 1;
  let events: KeyEvent[] = [];
  for (const change of changesFrom(reading.history, { main: from, sub: 0 })) {
    // A long request is partly written.
    if (change.main > reading.revision) break;
    if (change.main > revision) {
      if (revision >= from) yield { revision, events };
      revision = change.main;
      events = [];
    }
    if (!isInRange(range, keyOf(change.keyValue))) continue;
    const { isDelete, keyValue, previous } = change;
    events.push(new KeyEvent({ revision, isDelete, keyValue, previous }, findBefore));
  }
  if (revision >= from) yield { revision, events };
}
