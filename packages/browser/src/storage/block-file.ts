/** The blocks of one storage in IndexedDB. Appends changes, and merges blocks so that they stay few. */
import { OUTDATED_BYTES_MIN, SMALL_BLOCK_BYTES, SMALL_BLOCK_COUNT_MAX } from "../limits.ts";
import { encodeBlocks, putChange, readBlocks, type Block, type Changes } from "./block.ts";
import { resultOf } from "./indexed-db.ts";
import type { Lease } from "./lease.ts";

type Extent = Pick<Block, "seq" | "bytes">;

export class BlockFile {
  readonly #lease: Lease;
  readonly #name: string;
  /** If this is empty, the database may still have blocks that `clear` could not delete. */
  #extents: Extent[];
  #queue: Promise<unknown> = Promise.resolve();

  constructor(lease: Lease, name: string, blocks: readonly Block[]) {
    this.#lease = lease;
    this.#name = name;
    this.#extents = blocks.map(extentOf);
  }

  get bytes(): number {
    return this.#extents.reduce((sum, { bytes }) => sum + bytes, 0);
  }

  /** Writes all changes or none. */
  append(changes: Changes, durability: "relaxed" | "strict"): Promise<void> {
    return this.#inTurn(() => this.#replaceFrom(this.#extents.length, durability, () => changes));
  }

  /** Deletes all blocks. If that fails, the next `append` does it. */
  clear(): void {
    void this.#inTurn(() => {
      this.#extents = [];
      return this.#replaceFrom(0, "relaxed", () => new Map());
    }).catch(() => undefined);
  }

  /** Merges blocks in the background if that is due. `liveBytes` is the size of the current rows. */
  compact(liveBytes: number): void {
    const merge = async (): Promise<void> => {
      const from = this.#mergeStart(liveBytes);
      if (from === undefined) return;
      await this.#replaceFrom(from, "relaxed", async (old) => merged(await old(), { isWhole: from === 0 }));
    };
    // A merge that fails changes nothing.
    void this.#inTurn(merge).catch(() => undefined);
  }

  /** Resolves when all work so far has ended. */
  async idle(): Promise<void> {
    await this.#queue;
  }

  #mergeStart(liveBytes: number): number | undefined {
    if (this.bytes - liveBytes > Math.max(OUTDATED_BYTES_MIN, liveBytes)) return 0;
    const from = this.#extents.findLastIndex(({ bytes }) => bytes >= SMALL_BLOCK_BYTES) + 1;
    return this.#extents.length - from >= SMALL_BLOCK_COUNT_MAX ? from : undefined;
  }

  /** Replaces the blocks from index `from` on, in one transaction. */
  async #replaceFrom(
    from: number,
    durability: "relaxed" | "strict",
    changesOf: (old: () => Promise<Block[]>) => Changes | Promise<Changes>,
  ): Promise<void> {
    const file = this.#name;
    const seq = (this.#extents[from - 1]?.seq ?? 0) + 1;
    const range = IDBKeyRange.bound([file, seq], [file, Infinity]);
    const written = await this.#lease.write(durability, async ({ blocks }) => {
      const changes = await changesOf(() => resultOf(blocks.getAll(range) as IDBRequest<Block[]>));
      if (from === 0 || from < this.#extents.length) blocks.delete(range);
      const fresh = encodeBlocks(changes, { file, seq });
      for (const block of fresh) blocks.put(block);
      return fresh.map(extentOf);
    });
    this.#extents.splice(from, Infinity, ...written);
  }

  #inTurn(work: () => Promise<void>): Promise<void> {
    const done = this.#queue.then(work);
    this.#queue = done.catch(() => undefined);
    return done;
  }
}

/** A delete must stay unless there are no earlier blocks. */
function merged(blocks: readonly Block[], { isWhole }: { isWhole: boolean }): Changes {
  const changes: Changes = new Map();
  readBlocks(blocks, (table) => (key, value) => {
    if (value === undefined && isWhole) changes.get(table)?.delete(key);
    else putChange(changes, table, key, value);
  });
  return changes;
}

function extentOf({ seq, bytes }: Block): Extent {
  return { seq, bytes };
}
