/**
 * Remembers how many keys the sections of a key space have, so that a count reads only the rows at the ends of
 * its range. Counts divide the key space as they read it, and writes keep the numbers up to date. All of this is
 * in memory, and may be forgotten at any time.
 *
 * Invariant: the sections are in order, and each reaches to the start of the next. The first starts before all keys.
 */
import { compareBytes } from "@lattice/model";
import type { TableReader } from "@lattice/storage";
import type { KeyRange } from "../key-range.ts";
import type { KeyRow } from "../format/key-row.ts";
import { KEYS_PER_SECTION, OLD_COUNTS_MAX, SECTIONS_BYTES_MAX } from "../limits.ts";

/** The part of a `Reading` that a count needs. */
interface Rows {
  rows(range: KeyRange): Iterable<readonly [key: Uint8Array, row: KeyRow]>;
  /** Undefined if the key did not exist at that revision. */
  versionAt(key: Uint8Array, row: KeyRow, revision: number): object | undefined;
}

interface Section {
  readonly start: Uint8Array;
  known: KnownCounts | undefined;
}

interface KnownCounts {
  /** Holds at `since` and at all later revisions. */
  latest: number;
  since: number;
  /** By revision. A client that reads pages asks for the same old revision again and again. */
  old?: Map<number, number>;
}

/** The keys from `start` until before `end`. Without an end, all keys from `start` on. */
interface Span {
  readonly start: Uint8Array;
  readonly end: Uint8Array | undefined;
}

interface Scanned {
  /** At the wanted revision. */
  readonly count: number;
  readonly known: KnownCounts;
  readonly rowCount: number;
  /** The first key that was not read, if the scan stopped early. */
  readonly next: Uint8Array | undefined;
}

export interface PartialCount {
  readonly count: number;
  readonly rest: KeyRange | undefined;
}

/** The memory of a section without its key. */
const SECTION_BYTES = 250;

export class KeyCounts {
  readonly #table: () => TableReader;
  #sections: Section[] = firstSections();
  #bytes = 0;
  /** The table of the keys, as the counts know it. */
  #seen: { readonly table: TableReader; readonly version: number | undefined } | undefined;

  constructor(table: () => TableReader) {
    this.#table = table;
  }

  /** Counts the start of a range in one step. The range must not be a single key. */
  countSome(reading: Rows, range: KeyRange, revision: number): PartialCount {
    this.#forgetIfStale();
    const { start, end } = spanOf(range);
    const sections = this.#sections;
    const last = end === undefined ? sections.length - 1 : this.#indexOf(end);
    let at = this.#indexOf(start);
    let from = start;
    let count = 0;
    if (compareBytes(sections[at]!.start, start) === 0) {
      for (let known; at < last && (known = countAt(sections[at]!, revision)) !== undefined;) {
        count += known;
        from = sections[++at]!.start;
      }
    }
    if (end !== undefined && compareBytes(from, end) >= 0) return { count, rest: undefined };
    const span = { start: from, end: at < last ? sections[at + 1]!.start : end };
    const scanned = this.#scanSection(reading, { at, span, revision });
    const next = scanned.next ?? (at < last ? span.end : undefined);
    return { count: count + scanned.count, rest: next && rangeOf({ start: next, end }) };
  }

  /** Until `afterWrite`, the writer must report what it does to the keys with `add` and `forget`. */
  beforeWrite(): void {
    if (this.#sections.length > 1) this.#forgetIfStale();
  }

  afterWrite(): void {
    if (this.#sections.length > 1) this.#see();
  }

  /** A key was created (1) or deleted (-1) at this revision. */
  add(key: Uint8Array, difference: number, revision: number): void {
    const { known } = this.#sections[this.#indexOf(key)]!;
    if (known === undefined) return;
    known.latest += difference;
    known.since = revision;
  }

  forget(): void {
    this.#sections = firstSections();
    this.#bytes = 0;
  }

  /** A rollback changes the table without a report. */
  #forgetIfStale(): void {
    const before = this.#seen;
    const { table, version } = this.#see();
    const isSame = version !== undefined && before?.table === table && before.version === version;
    if (!isSame || this.#bytes > SECTIONS_BYTES_MAX) this.forget();
  }

  #see(): { readonly table: TableReader; readonly version: number | undefined } {
    const table = this.#table();
    return (this.#seen = { table, version: table.version });
  }

  /** `span` is within the section `at`. */
  #scanSection(reading: Rows, options: { at: number; span: Span; revision: number }): Scanned {
    const { at, span, revision } = options;
    const section = this.#sections[at]!;
    const rowsMax = KEYS_PER_SECTION * (section.known === undefined ? 1 : 2);
    const scanned = scan(reading, { span, revision, rowsMax });
    const read = { start: span.start, end: scanned.next ?? span.end };
    const isWhole =
      isSameKey(read.start, section.start) && isSameKey(read.end, this.#sections[at + 1]?.start);
    if (section.known === undefined) {
      // Short ranges are cheap to read, and there can be any number of them.
      const isWorthIt = isWhole || scanned.rowCount >= KEYS_PER_SECTION / 4;
      if (isWorthIt && read.end !== undefined) this.#cutOut(read.start, read.end).known = scanned.known;
    } else if (isWhole) rememberOld(section.known, revision, scanned.count);
    // The section has grown, so the next count divides it.
    else if (scanned.next !== undefined) section.known = undefined;
    return scanned;
  }

  /** Returns a section with exactly these bounds, which are within a section without counts. */
  #cutOut(start: Uint8Array, end: Uint8Array): Section {
    this.#sectionFrom(end);
    return this.#sectionFrom(start);
  }

  #sectionFrom(start: Uint8Array): Section {
    const at = this.#indexOf(start);
    if (isSameKey(this.#sections[at]!.start, start)) return this.#sections[at]!;
    // Copied, because the key may be a view of something large.
    const section = { start: new Uint8Array(start), known: undefined };
    this.#sections.splice(at + 1, 0, section);
    this.#bytes += SECTION_BYTES + start.length;
    return section;
  }

  #indexOf(key: Uint8Array): number {
    const sections = this.#sections;
    // This search runs for every key, and `partitionPoint` would make it slower.
    let low = 0;
    let high = sections.length - 1;
    while (low < high) {
      const middle = (low + high + 1) >>> 1;
      if (compareBytes(sections[middle]!.start, key) <= 0) low = middle;
      else high = middle - 1;
    }
    return low;
  }
}

function scan(reading: Rows, options: { span: Span; revision: number; rowsMax: number }): Scanned {
  const { span, revision, rowsMax } = options;
  const known: KnownCounts = { latest: 0, since: 0 };
  let count = 0;
  let rowCount = 0;
  let next: Uint8Array | undefined;
  for (const [key, row] of reading.rows(rangeOf(span))) {
    if (rowCount === rowsMax) {
      next = key;
      break;
    }
    rowCount += 1;
    known.since = Math.max(known.since, row.last.main);
    if (!row.isDeleted) known.latest += 1;
    if (row.last.main <= revision ? !row.isDeleted : reading.versionAt(key, row, revision)) count += 1;
  }
  if (revision < known.since) rememberOld(known, revision, count);
  return { count, known, rowCount, next };
}

function countAt({ known }: Section, revision: number): number | undefined {
  return known && (revision >= known.since ? known.latest : known.old?.get(revision));
}

function rememberOld(known: KnownCounts, revision: number, count: number): void {
  const old = (known.old ??= new Map<number, number>());
  old.set(revision, count);
  if (old.size > OLD_COUNTS_MAX) old.delete(old.keys().next().value!);
}

function firstSections(): Section[] {
  return [{ start: new Uint8Array(), known: undefined }];
}

function spanOf({ key, bounds }: KeyRange): Span {
  return { start: bounds?.gt === undefined ? key : Uint8Array.of(...key, 0), end: bounds?.lt };
}

function rangeOf({ start, end }: Span): KeyRange {
  return { key: start, bounds: end === undefined ? { gte: start } : { gte: start, lt: end } };
}

function isSameKey(a: Uint8Array | undefined, b: Uint8Array | undefined): boolean {
  return a === undefined || b === undefined ? a === b : compareBytes(a, b) === 0;
}
