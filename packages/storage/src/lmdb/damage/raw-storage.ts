/** Reads a closed storage and its journal without LMDB, so that no damage can crash the process. */
import { existsSync, readFileSync } from "node:fs";
import { compareBytes, LatticeError } from "@lattice/model";
import { isMatch, SUMS_PREFIX } from "../checksums/checked-rows.ts";
import { treesOf } from "../checksums/verify-file.ts";
import {
  decodeHeader,
  decodeSections,
  isWhole,
  PAGE_BYTES,
  saltOf,
  type JournalSection,
} from "../journal/journal-frame.ts";
import { journalPath } from "../journal/journal.ts";
import { NOTES } from "../notes.ts";
import { guessMetas, type Meta } from "../pages/meta-pages.ts";
import { PageReader, type PageRow } from "../pages/page-reader.ts";

type RowsOf = (table: string) => Iterable<PageRow>;

export class RawStorage {
  readonly #path: string;
  readonly #rowsOf: RowsOf;

  /** False if LMDB would take the version before the last merge for the newest. */
  readonly isInOrder: boolean;

  /** If the list of tables is damaged, it has the rows from before the last merge. Throws `corrupt` if that is damaged too. */
  constructor(path: string, fd: number) {
    this.#path = path;
    const [first, second] = guessMetas(fd)
      .sort((a, b) => b.transaction - a.transaction)
      .flatMap((meta) => versionOf(fd, meta) ?? []);
    if (first === undefined)
      throw new LatticeError("corrupt", `${path} is not a database of Lattice, or its start is damaged`);
    // The number of a transaction has no checksum, but the notes have.
    this.isInOrder = (second?.generation ?? -Infinity) <= (first.generation ?? Infinity);
    this.#rowsOf = (this.isInOrder ? first : second!).rowsOf;
  }

  /** A file keeps it for life. */
  get salt(): Buffer | undefined {
    return notesIn(this.#rowsOf).get("salt");
  }

  /** Those on sound pages. */
  rows(table: string): Iterable<PageRow> {
    return this.#rowsOf(table);
  }

  /** Those that also match their checksums. */
  checkedRows(table: string): Iterable<PageRow> {
    return matching(this.#rowsOf, table);
  }

  /** The whole frames that are not merged. `isWhole` is false if one before the last is damaged. */
  journal(): { sections: JournalSection[]; isWhole: boolean } {
    const notes = notesIn(this.#rowsOf);
    const salt = notes.get("salt");
    const path = journalPath(this.#path);
    const found = { sections: [] as JournalSection[], isWhole: true };
    if (salt === undefined || !existsSync(path)) return found;
    const file = readFileSync(path);
    const generation = (generationIn(notes) ?? 0) + 1;
    for (let at = 0, end = 0; at < file.length; at = Math.max(at + PAGE_BYTES, end)) {
      const frame = decodeHeader(file, at);
      if (frame?.generation !== generation || !isWhole(file, frame, saltOf(salt))) continue;
      found.isWhole &&= at === end;
      found.sections.push(...decodeSections(file.subarray(frame.start, frame.payloadEnd)));
      end = frame.end;
    }
    return found;
  }
}

/** Undefined if its list of tables is damaged. */
function versionOf(fd: number, meta: Meta): { rowsOf: RowsOf; generation: number | undefined } | undefined {
  try {
    const trees = treesOf(new PageReader(fd, meta), meta);
    const rowsOf: RowsOf = (name) =>
      trees.has(name) ? new PageReader(fd, meta).soundRows(trees.get(name)!) : [];
    return { rowsOf, generation: trees.size === 0 ? -1 : generationIn(notesIn(rowsOf)) };
  } catch {
    return undefined;
  }
}

function notesIn(rowsOf: RowsOf): Map<string, Buffer> {
  return new Map(Array.from(matching(rowsOf, NOTES), ({ key, value }) => [key.toString(), value]));
}

function generationIn(notes: ReadonlyMap<string, Buffer>): number | undefined {
  return notes.has("generation") ? Number(notes.get("generation")!.toString()) : undefined;
}

/** Keeps a row whose checksum is lost, because the damage is then not in the row. */
function* matching(rowsOf: RowsOf, table: string): Iterable<PageRow> {
  const sums = Iterator.from(rowsOf(SUMS_PREFIX + table));
  let sum = sums.next().value;
  for (const row of rowsOf(table)) {
    while (sum !== undefined && compareBytes(sum.key, row.key) < 0) sum = sums.next().value;
    if (sum === undefined || compareBytes(sum.key, row.key) > 0 || isMatch(row, sum)) yield row;
  }
}
