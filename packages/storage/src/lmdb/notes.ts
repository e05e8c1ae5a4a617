/**
 * The database `@storage`, in which a file describes itself. Numbers are decimal.
 *
 *   format
 *   salt           random bytes, created with the file
 *   generation     of the last journal that is fully merged
 *   long/‹table›   see `LmdbTable.longCount`
 *   bytes/‹name›   with checksums: the size of all keys and values of that database
 *
 * While the checksums are up to date, the generation ends with a space. Releases 0.1 and 0.2 ignore it, and remove it
 * with every write.
 */
import { randomBytes } from "node:crypto";
import { equalBytes, LatticeError, utf8 } from "@lattice/model";
import type { LmdbRow } from "./row-cursor.ts";
import type { Rows } from "./rows.ts";

export const NOTES = "@storage";

const FORMAT = 1;
const SALT_BYTES = 8;
const SALT = utf8("salt");
const GENERATION = utf8("generation");
const CHECKED_MARK = " ";

export class Notes {
  readonly #rows: Rows;

  constructor(rows: Rows) {
    this.#rows = rows;
  }

  /** Initializes a new file, or checks the format of an existing one. Returns the salt. Requires a write transaction. */
  claim(path: string): Uint8Array {
    if (!this.#rows.has(SALT)) {
      this.#rows.put(SALT, new Uint8Array(randomBytes(SALT_BYTES)));
      this.write("format", FORMAT);
    }
    const format = this.read("format");
    if (format === FORMAT) return this.#rows.get(SALT)!;
    throw new LatticeError(
      "failed-precondition",
      `${path} has format ${format}, and this version reads format ${FORMAT}: update Lattice`,
    );
  }

  read(name: string): number {
    const text = this.#rows.get(utf8(name));
    return text === undefined ? 0 : Number(new TextDecoder().decode(text));
  }

  write(name: string, value: number): void {
    this.#rows.put(utf8(name), utf8(String(value)));
  }

  writeGeneration(generation: number, { isChecked }: { isChecked: boolean }): void {
    this.#rows.put(GENERATION, utf8(`${generation}${isChecked ? CHECKED_MARK : ""}`));
  }

  get isMarked(): boolean {
    const value = this.#rows.get(GENERATION);
    return value !== undefined && isCheckedMark({ key: GENERATION, value });
  }
}

/** Whether this row of the notes says that the checksums are up to date. */
export function isCheckedMark({ key, value }: LmdbRow): boolean {
  return equalBytes(key, GENERATION) && value.at(-1) === CHECKED_MARK.charCodeAt(0);
}
