/** Reads a key space. All reads see the same state until the next write. */
import { compareBytes } from "@lattice/model";
import type { TableReader } from "@lattice/storage";
import { damaged } from "../damaged.ts";
import type { Change } from "../format/history-block.ts";
import { History } from "../history.ts";
import type { KeyCounts } from "./key-counts.ts";
import { decodeKeyRow, type KeyRow } from "../format/key-row.ts";
import { decodeKeyValue, EMPTY, type KeyValue } from "../format/key-value.ts";
import type { KeyRange } from "../key-range.ts";
import { isBefore, type Location } from "../format/location.ts";
import { readState } from "../state.ts";
import { HISTORY_TABLE, KEYS_TABLE, STATE_TABLE, type Tables } from "../tables.ts";

/** A key at some revision, without its value. */
export interface Version extends Omit<KeyValue, "value"> {
  readonly location: Location;
  /** Set if it was already read. */
  readonly keyValue: Uint8Array | undefined;
}

export interface ReadingParts {
  readonly keys: TableReader;
  readonly history: History;
  readonly revision: number;
  readonly compactRevision: number;
  /** Undefined during a write. */
  readonly counts?: KeyCounts | undefined;
}

export class Reading {
  readonly #keys: TableReader;
  readonly history: History;
  readonly counts: KeyCounts | undefined;
  /** Both advance during a write. `revision` then includes the changes of the current request. */
  revision: number;
  compactRevision: number;

  constructor({ keys, history, revision, compactRevision, counts }: ReadingParts) {
    this.counts = counts;
    this.#keys = keys;
    this.history = history;
    this.revision = revision;
    this.compactRevision = compactRevision;
  }

  static of(tables: Tables, counts?: KeyCounts): Reading {
    const { revision, compactRevision } = readState(tables(STATE_TABLE));
    const history = new History(tables(HISTORY_TABLE));
    return new Reading({ keys: tables(KEYS_TABLE), history, revision, compactRevision, counts });
  }

  row(key: Uint8Array): KeyRow | undefined {
    const bytes = this.#keys.get(key);
    return bytes && decodeKeyRow(bytes);
  }

  /** Includes deleted keys. */
  *rows(range: KeyRange): Generator<readonly [key: Uint8Array, row: KeyRow]> {
    const { key: from, bounds } = range;
    if (bounds?.lt !== undefined && compareBytes(from, bounds.lt) >= 0) return;
    for (const [key, bytes] of this.#keys.range(bounds)) yield [key, decodeKeyRow(bytes)];
  }

  /** Like `rows`, also for a single key. */
  rowsOf(range: KeyRange): Iterable<readonly [key: Uint8Array, row: KeyRow]> {
    if (range.bounds !== undefined) return this.rows(range);
    const row = range.key.length === 0 ? undefined : this.row(range.key);
    return row === undefined ? [] : [[range.key, row]];
  }

  /** Returns undefined if the key did not exist. The revision must not be compacted. */
  versionAt(key: Uint8Array, row: KeyRow, revision: number): Version | undefined {
    const { last } = row;
    if (last.main <= revision) return row.isDeleted ? undefined : lastVersion(key, row);
    const location = this.#locationAt(row, revision);
    const change = location && this.history.change(location);
    if (change === undefined || change.isDelete) return undefined;
    const { createRevision, modRevision, version, lease } = decodeKeyValue(change.keyValue);
    return {
      key,
      createRevision,
      modRevision,
      version,
      lease,
      location: location!,
      keyValue: change.keyValue,
    };
  }

  keyValueOf(version: Version): Uint8Array {
    return version.keyValue ?? this.changeAt(version.location).keyValue;
  }

  /** See `FindBefore`. */
  keyValueBefore(main: number, previous: Location | undefined): Uint8Array | undefined {
    if (main - 1 < this.compactRevision) return undefined;
    let change = previous && this.history.change(previous);
    // If a request changed the key twice, skip to the value before the request.
    while (change?.main === main) change = change.previous && this.history.change(change.previous);
    return change === undefined || change.isDelete ? undefined : change.keyValue;
  }

  changeAt(location: Location): Change {
    const change = this.history.change(location);
    if (change !== undefined) return change;
    throw damaged(`the history (change ${location.main}.${location.sub} is missing)`);
  }

  /** Finds the last change up to `revision`. `row.last` must be later. */
  #locationAt(row: KeyRow, revision: number): Location | undefined {
    let at = row.last;
    for (const location of row.spine) {
      if (location.main <= revision) break;
      at = location;
    }
    for (;;) {
      const { previous, jump } = this.changeAt(at);
      const next = jump !== undefined && jump.main > revision ? jump : previous;
      if (next === undefined || next.main <= revision) return next;
      // Damaged pointers could form an endless loop.
      if (!isBefore(next, at)) throw damaged("the history");
      at = next;
    }
  }
}

function lastVersion(key: Uint8Array, row: KeyRow): Version {
  const { last: location, createRevision, version, lease } = row;
  return { key, createRevision, modRevision: location.main, version, lease, location, keyValue: undefined };
}

export function withoutValue({ key, createRevision, modRevision, version, lease }: Version): KeyValue {
  return { key, createRevision, modRevision, version, value: EMPTY, lease };
}
