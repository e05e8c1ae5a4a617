/** A record of the journal, with many rows. The blocks of a file, applied in order to its runs, give its tables. */
import { BLOCK_BYTES } from "../limits.ts";

/** Rows by table and key (`bytesKey`). An undefined value deletes the row. */
export type Changes = Map<string, Map<string, Uint8Array | undefined>>;

export interface Block {
  readonly file: string;
  readonly seq: number;
  /** The size of all keys and values. */
  readonly bytes: number;
  readonly sections: readonly Section[];
  /** The number of rows in each table after this flush. Release 0.2 has no runs, and does not write it. */
  readonly counts?: Counts;
}

export type Counts = ReadonlyMap<string, number>;

interface Section {
  readonly table: string;
  readonly keys: readonly string[];
  /** The length of each value, or `DELETED`. */
  readonly lengths: Int32Array;
  readonly values: Uint8Array;
}

const DELETED = -1;

export function putChange(changes: Changes, table: string, key: string, value: Uint8Array | undefined): void {
  if (!changes.has(table)) changes.set(table, new Map());
  changes.get(table)!.set(key, value);
}

/** Returns at least one block, numbered from `seq` on. Their keys are sorted, which saves that work at each start. */
export function encodeBlocks(
  changes: Changes,
  { file, seq, counts }: Required<Pick<Block, "file" | "seq" | "counts">>,
): Block[] {
  const blocks: Block[] = [];
  let sections: Section[] = [];
  let bytes = 0;
  const endBlock = (): void => {
    blocks.push({ file, seq: seq + blocks.length, bytes, sections, counts });
    sections = [];
    bytes = 0;
  };
  for (const [table, rows] of changes) {
    let keys: string[] = [];
    for (const key of [...rows.keys()].sort()) {
      keys.push(key);
      bytes += key.length + (rows.get(key)?.length ?? 0);
      if (bytes < BLOCK_BYTES) continue;
      sections.push(encodeSection(table, keys, rows));
      keys = [];
      endBlock();
    }
    if (keys.length > 0) sections.push(encodeSection(table, keys, rows));
  }
  if (sections.length > 0 || blocks.length === 0) endBlock();
  return blocks;
}

function encodeSection(
  table: string,
  keys: readonly string[],
  rows: ReadonlyMap<string, Uint8Array | undefined>,
): Section {
  const parts = keys.map((key) => rows.get(key));
  const values = new Uint8Array(parts.reduce((sum, part) => sum + (part?.length ?? 0), 0));
  let end = 0;
  for (const part of parts) {
    if (part === undefined) continue;
    values.set(part, end);
    end += part.length;
  }
  return { table, keys, lengths: Int32Array.from(parts, (part) => part?.length ?? DELETED), values };
}

/** Passes all rows of the blocks, in order, to the function that `visitor` returns for their table. */
export function readBlocks(
  blocks: readonly Block[],
  visitor: (table: string) => (key: string, value: Uint8Array | undefined) => void,
): void {
  for (const { table, keys, lengths, values } of blocks.flatMap(({ sections }) => sections)) {
    const visit = visitor(table);
    const { buffer } = values;
    let offset = values.byteOffset;
    for (let at = 0; at < keys.length; at++) {
      const length = lengths[at]!;
      visit(keys[at]!, length === DELETED ? undefined : new Uint8Array(buffer, offset, length));
      if (length !== DELETED) offset += length;
    }
  }
}
