/** Reads the history for watchers, revision by revision. */
import { changesFrom, type BlockId } from "../history.ts";
import { KeyEvent, type FindBefore } from "../format/key-event.ts";
import { isInRange, type KeyRange } from "../key-range.ts";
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
  for (const event of eachEventFrom(reading, { main: from, sub: 0 }, findBefore)) {
    if (event.revision > revision) {
      if (revision >= from) yield { revision, events };
      revision = event.revision;
      events = [];
    }
    if (isInRange(range, event.key)) events.push(event);
  }
  if (revision >= from) yield { revision, events };
}

/** Yields the events of all keys one by one, so that the caller can stop within a revision. */
export function* eachEventFrom(reading: Reading, from: BlockId, findBefore: FindBefore): Generator<KeyEvent> {
  for (const { main, sub, isDelete, keyValue, previous } of changesFrom(reading.history, from)) {
    // A long request is partly written.
    if (main > reading.revision) return;
    yield new KeyEvent({ revision: main, sub, isDelete, keyValue, previous }, findBefore);
  }
}
