/**
 * The records of one file in `Stores.blocks`, by their `seq`:
 *
 *   1, 2, …       the blocks of the journal
 *   "runs"        the ids of the runs, oldest first
 *   [id, offset]  a chunk of a run; if the list lacks the id, a merge has left it behind
 */
import type { Block } from "./block.ts";
import type { Chunk } from "./runs/chunk.ts";

export type FileRecord = Block | RunList | ChunkRecord;

export interface RunList {
  readonly file: string;
  readonly seq: "runs";
  readonly ids: readonly number[];
}

export interface ChunkRecord extends Chunk {
  readonly file: string;
}
