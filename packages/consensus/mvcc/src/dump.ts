/**
 * Dumps tables to a stream and restores them. Equal tables give equal streams.
 *
 *   stream = format u8 | table* | 0 u8;   table = 1 u8 | name bytes u8 | name | row* | 0 u8
 *   row = 1 u8 | key bytes u16 | value bytes u32 | key | value
 *
 * The stream is split at arbitrary points into pieces of up to PIECE_BYTES_MAX. Zeros may follow it. Numbers
 * are big-endian.
 */
import { LatticeError, utf8 } from "@lattice/model";
import { VALUE_BYTES_MAX, type Storage } from "@lattice/storage";
import { PIECE_BYTES_MAX, REUSED_BLOCK_BYTES } from "./limits.ts";
import type { Tables } from "./tables.ts";

const FORMAT = 1;
const END = 0;
const NEXT = 1;
const ROW_HEADER_BYTES = 7;

export interface DumpOptions {
  /** Saves memory and time, for a caller that is done with each piece before it asks for the next. */
  readonly reusesPiece?: boolean;
}

/** Use it on a view: it must not continue after a write. */
export function* dumpTables(
  tables: Tables,
  names: readonly string[],
  { reusesPiece = false }: DumpOptions = {},
): Generator<Uint8Array> {
  const cutter = new PieceCutter(reusesPiece);
  const header = Buffer.alloc(ROW_HEADER_BYTES, NEXT);
  const into = new Uint8Array(REUSED_BLOCK_BYTES);
  yield* cutter.add(Uint8Array.of(FORMAT));
  for (const name of names) {
    const nameBytes = utf8(name);
    yield* cutter.add(Uint8Array.of(NEXT, nameBytes.length), nameBytes);
    for (const [key, value] of tables(name).range({ into })) {
      header.writeUInt16BE(key.length, 1);
      header.writeUInt32BE(value.length, 3);
      if (!cutter.tryAdd(header, key, value)) yield* cutter.add(header, key, value);
    }
    yield* cutter.add(Uint8Array.of(END));
  }
  yield* cutter.add(Uint8Array.of(END));
  yield* cutter.end();
}

class PieceCutter {
  readonly #reusesPiece: boolean;
  #piece = new Uint8Array(PIECE_BYTES_MAX);
  #length = 0;

  constructor(reusesPiece: boolean) {
    this.#reusesPiece = reusesPiece;
  }

  /** A fast path for rows that do not fill the piece. */
  tryAdd(header: Uint8Array, key: Uint8Array, value: Uint8Array): boolean {
    if (this.#length + header.length + key.length + value.length >= PIECE_BYTES_MAX) return false;
    this.#append(header);
    this.#append(key);
    this.#append(value);
    return true;
  }

  *add(...parts: readonly Uint8Array[]): Generator<Uint8Array> {
    for (const bytes of parts) {
      for (let at = 0; at < bytes.length;) {
        const part = bytes.subarray(at, at + PIECE_BYTES_MAX - this.#length);
        this.#append(part);
        at += part.length;
        if (this.#length === PIECE_BYTES_MAX) yield this.#take();
      }
    }
  }

  *end(): Generator<Uint8Array> {
    if (this.#length > 0) yield this.#take();
  }

  #append(bytes: Uint8Array): void {
    this.#piece.set(bytes, this.#length);
    this.#length += bytes.length;
  }

  #take(): Uint8Array {
    const piece = this.#piece.subarray(0, this.#length);
    if (!this.#reusesPiece) this.#piece = new Uint8Array(PIECE_BYTES_MAX);
    this.#length = 0;
    return piece;
  }
}

interface Rows {
  readonly table: string;
  readonly rows: [key: Uint8Array, value: Uint8Array][];
}

/**
 * Restores a dump to an empty storage, one transaction for each piece. If it throws `corrupt`, discard the
 * storage.
 */
export class TableRestore {
  readonly #storage: Pick<Storage, "transaction">;
  readonly #parser = new DumpParser();

  constructor(storage: Pick<Storage, "transaction">) {
    this.#storage = storage;
  }

  add(piece: Uint8Array): void {
    const found = this.#parser.parse(piece);
    this.#storage.transaction((table) => {
      for (const { table: name, rows } of found) {
        const target = table(name);
        for (const [key, value] of rows) target.put(key, value);
      }
    });
  }

  /** Throws `corrupt` if the dump is incomplete. */
  end(): void {
    if (!this.#parser.hasEnded) throw damaged("ends too early");
  }
}

class DumpParser {
  #buffer = new Uint8Array(0);
  /** An incomplete item, as a view of the buffer. */
  #rest: Uint8Array = new Uint8Array(0);
  #state: "format" | "tables" | "rows" | "ended" = "format";
  #table = "";

  get hasEnded(): boolean {
    return this.#state === "ended" && this.#rest.length === 0;
  }

  /** The rows are valid until the next call. */
  parse(piece: Uint8Array): Rows[] {
    const bytes = this.#afterRest(piece);
    const found: Rows[] = [];
    let at = 0;
    for (;;) {
      const next = this.#step(bytes, at, found);
      if (next === undefined) break;
      at = next;
    }
    this.#rest = bytes.subarray(at);
    return found;
  }

  #afterRest(piece: Uint8Array): Uint8Array {
    const length = this.#rest.length + piece.length;
    if (length > this.#buffer.length) this.#buffer = new Uint8Array(2 * length);
    this.#buffer.set(this.#rest);
    this.#buffer.set(piece, this.#rest.length);
    return this.#buffer.subarray(0, length);
  }

  /** Returns the position after the next item, or undefined if it is incomplete. */
  #step(bytes: Uint8Array, at: number, found: Rows[]): number | undefined {
    if (at >= bytes.length) return undefined;
    switch (this.#state) {
      case "format":
        if (bytes[at] !== FORMAT)
          throw damaged(`has format ${bytes[at]}, and this version reads format ${FORMAT}: update Lattice`);
        this.#state = "tables";
        return at + 1;
      case "tables":
        return this.#readTable(bytes, at, found);
      case "rows":
        return this.#readRow(bytes, at, found);
      case "ended":
        // Files are padded with zeros to a whole sector.
        if (bytes[at] !== 0) throw damaged("has data after its end");
        return at + 1;
    }
  }

  #readTable(bytes: Uint8Array, at: number, found: Rows[]): number | undefined {
    if (!this.#isNext(bytes[at]!)) {
      this.#state = "ended";
      return at + 1;
    }
    const end = at + 2 + (bytes[at + 1] ?? 0);
    if (end > bytes.length || at + 2 > bytes.length) return undefined;
    this.#table = new TextDecoder().decode(bytes.subarray(at + 2, end));
    this.#state = "rows";
    found.push({ table: this.#table, rows: [] });
    return end;
  }

  #readRow(bytes: Uint8Array, at: number, found: Rows[]): number | undefined {
    if (!this.#isNext(bytes[at]!)) {
      this.#state = "tables";
      return at + 1;
    }
    if (at + ROW_HEADER_BYTES > bytes.length) return undefined;
    const view = new DataView(bytes.buffer, bytes.byteOffset + at, ROW_HEADER_BYTES);
    const keyAt = at + ROW_HEADER_BYTES;
    const valueAt = keyAt + view.getUint16(1);
    const end = valueAt + view.getUint32(3);
    // Fail now instead of buffering that much.
    if (end - valueAt > VALUE_BYTES_MAX) throw damaged("has a row that is too large");
    if (end > bytes.length) return undefined;
    if (found.at(-1)?.table !== this.#table) found.push({ table: this.#table, rows: [] });
    found.at(-1)!.rows.push([bytes.subarray(keyAt, valueAt), bytes.subarray(valueAt, end)]);
    return end;
  }

  #isNext(byte: number): boolean {
    if (byte !== END && byte !== NEXT) throw damaged("is damaged");
    return byte === NEXT;
  }
}

function damaged(how: string): LatticeError {
  return new LatticeError("corrupt", `the dump ${how}`);
}
