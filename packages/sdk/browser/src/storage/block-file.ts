/**
 * The rows of one storage in IndexedDB, as a log-structured merge tree: a short journal above a few sorted runs.
 *
 * IndexedDB is slow for many small records. So a flush appends its changes to the journal as one block. A full journal
 * becomes a run, and merges in the background keep the runs few and drop outdated rows.
 *
 * Invariants
 *  1. A run counts from the transaction that lists it, which also writes its last chunk. So a crash or a failure in the
 *     middle of a run changes nothing.
 *  2. A chunk is never rewritten, and is deleted only when this tab no longer reads it. WebKit loses its `Blob` otherwise.
 */
import { LatticeError, readSeqBe, systemRandom } from "@lattice/model";
import type { FileLimits } from "../limits.ts";
import { encodeBlocks, type Block, type Changes, type Counts } from "./block.ts";
import type { ChunkRecord, FileRecord, RunList } from "./file-record.ts";
import { resultOf } from "./indexed-db.ts";
import type { Lease } from "./lease.ts";
import type { Chunk, ChunkContent } from "./runs/chunk.ts";
import { encodeRun, type RunSource } from "./runs/encode-run.ts";
import { mergeEntries } from "./runs/merge-entries.ts";
import type { PageCache } from "./runs/page-cache.ts";
import { ALL_KEYS, findIn, Run } from "./runs/run.ts";

export interface FileOptions {
  readonly lease: Lease;
  readonly cache: PageCache;
  readonly name: string;
  readonly limits: FileLimits;
}

export type Durability = "relaxed" | "strict";

type Write = (blocks: IDBObjectStore) => Promise<void> | void;

export class BlockFile {
  readonly #options: FileOptions;
  #journal: Pick<Block, "seq" | "bytes">[];
  /** The ids of runs whose chunks are to be deleted. */
  readonly #unused = new Set<number>();
  /** Runs that no merge may take: they are in one, or they were the oldest of one that has failed. */
  readonly #reserved = new WeakSet<Run>();
  readonly #merges = new Set<Promise<void>>();
  #refusesBlobs = false;
  /** Whether the database may still have the records of a removed file with this name. */
  #hasLeftovers = false;
  #isRemoved = false;
  /** Oldest first. */
  runs: readonly Run[];

  constructor(options: FileOptions, records: readonly FileRecord[]) {
    this.#options = options;
    this.#journal = records.filter((record) => "sections" in record).map(extentOf);
    const ids = records.find((record) => "ids" in record)?.ids ?? [];
    const chunks = Map.groupBy(
      records.filter((record) => "data" in record),
      ({ seq }) => seq[0],
    );
    this.runs = ids.map((id) => new Run(id, chunks.get(id)!, options.cache.read));
    for (const id of chunks.keys()) if (!ids.includes(id)) this.#unused.add(id);
    void this.#deleteUnused();
  }

  get bytes(): number {
    return sumOf(this.#journal) + sumOf(this.runs);
  }

  /** Writes all changes or none. Calls of `append` and `replaceJournal` must not overlap. */
  async append(changes: Changes, counts: Counts, durability: Durability): Promise<void> {
    const seq = (this.#journal.at(-1)?.seq ?? 0) + 1;
    const fresh = encodeBlocks(changes, { file: this.#options.name, seq, counts });
    await this.#write(durability, (blocks) => fresh.forEach((block) => blocks.put(block)));
    this.#journal.push(...fresh.map(extentOf));
  }

  /** Replaces the journal with a run of these rows, or changes nothing. */
  async replaceJournal(tables: RunSource["tables"], counts: Counts): Promise<void> {
    const file = this.#options.name;
    const fresh = encodeBlocks(new Map(), { file, seq: 1, counts });
    const isBelow = (table: string, key: string): boolean => findIn(this.runs, table, key) !== undefined;
    await this.#writeRun({ tables, isBelow }, [], (blocks) => {
      blocks.delete(IDBKeyRange.bound([file, 0], [file, Infinity]));
      blocks.put(fresh[0]);
    });
    this.#journal = fresh.map(extentOf);
    this.#mergeIfDue();
  }

  /** Ends all writes of this object, and returns an empty file. Its first write deletes the records. */
  remove(): BlockFile {
    this.#isRemoved = true;
    for (const { id } of this.runs) this.#options.cache.drop(id);
    const empty = new BlockFile(this.#options, []);
    empty.#hasLeftovers = true;
    return empty;
  }

  /** Returns false if another attempt may help. The next write is one too. */
  async deleteLeftovers(): Promise<boolean> {
    // The result reports the failure.
    await this.#write("relaxed", () => undefined).catch(() => undefined);
    const { isUnavailable, isReset } = this.#options.lease;
    return !this.#hasLeftovers || this.#isRemoved || isUnavailable || isReset;
  }

  /** Resolves when no merge is running. */
  async merged(): Promise<void> {
    for (const merge of this.#merges) await merge;
  }

  /** Later runs do not wait for a long merge, or a first sync would pile them up. */
  #mergeIfDue(): void {
    const { mergeRatio } = this.#options.limits;
    const free = this.runs.slice(this.runs.findLastIndex((run) => this.#reserved.has(run)) + 1);
    const from = free.findIndex(({ bytes }, at) => sumOf(free.slice(at + 1)) > bytes * mergeRatio);
    if (from < 0) return;
    const merge: Promise<void> = this.#merge(free.slice(from)).then(() => void this.#merges.delete(merge));
    this.#merges.add(merge);
  }

  async #merge(old: readonly Run[]): Promise<void> {
    for (const run of old) this.#reserved.add(run);
    const isOldest = old[0] === this.runs[0];
    const scans = old.map((run) => [run, this.#options.cache.scanner()] as const);
    const entriesOf = (table: string) =>
      mergeEntries(
        scans.map(([run, read]) => run.range(table, ALL_KEYS, read)),
        false,
      );
    const names = new Set(old.flatMap((run) => [...run.tables.keys()]));
    const tables = [...names].map((table) => [table, entriesOf(table)] as const);
    try {
      await this.#writeRun({ tables, isBelow: () => !isOldest }, old);
      this.#mergeIfDue();
    } catch {
      // Nothing has changed. Smaller merges may still fit, and the next start tries this one again.
      for (const run of old.slice(1)) this.#reserved.delete(run);
    }
  }

  /** The new run takes the place of `old`, or comes last. `also` is part of the transaction that lists it. */
  async #writeRun(source: RunSource, old: readonly Run[], also?: Write): Promise<void> {
    const { cache, limits, name: file } = this.#options;
    const id = newId();
    const oldId = old[0]?.id;
    const replace = <T>(list: readonly T[], at: number, run: T): T[] =>
      list.toSpliced(at < 0 ? list.length : at, old.length, run);
    const chunks: Chunk[] = [];
    const save = async (chunk: ChunkContent, more?: Write): Promise<void> =>
      void chunks.push(await this.#putChunk({ ...chunk, file, seq: [id, sumOf(chunks)] }, more));
    try {
      await save(await encodeRun(source, limits, save), async (blocks) => {
        const list = await resultOf(blocks.get([file, "runs"]) as IDBRequest<RunList | undefined>);
        const ids = list?.ids ?? [];
        blocks.put({ file, seq: "runs", ids: replace(ids, ids.indexOf(oldId!), id) } satisfies RunList);
        await also?.(blocks);
      });
      this.runs = replace(this.runs, this.runs.indexOf(old[0]!), new Run(id, chunks, cache.read));
      for (const run of old) this.#unused.add(run.id);
      // `remove` did not know this run yet, and has left its copy.
      if (this.#isRemoved) cache.drop(id);
    } catch (error) {
      this.#unused.add(id);
      throw error;
    } finally {
      await this.#deleteUnused();
    }
  }

  /** Returns the chunk to read from. It is "strict", because a later transaction need not flush an earlier one. */
  async #putChunk(chunk: ChunkRecord, also?: Write): Promise<Chunk> {
    const { lease, cache, limits } = this.#options;
    const put = (data: Chunk["data"]): Promise<void> =>
      this.#write("strict", async (blocks) => {
        await also?.(blocks);
        blocks.put({ ...chunk, data });
      });
    if (this.#refusesBlobs || chunk.bytes < limits.blobBytes) return put(chunk.data).then(() => chunk);
    try {
      await put(new Blob([chunk.data]));
    } catch (error) {
      if (LatticeError.from(error).code !== "internal") throw error;
      // WebKit stores no `Blob` in a private window.
      await put(chunk.data);
      this.#refusesBlobs = true;
      return chunk;
    }
    if (!cache.readsBlobs) return chunk;
    await cache.copies?.write(chunk.seq, chunk.data as Uint8Array);
    // Only a `Blob` that comes from the database is backed by a file. If this fails, the chunk stays in memory.
    const stored = await lease
      .read(({ blocks }) => resultOf(blocks.get([chunk.file, chunk.seq]) as IDBRequest<Chunk | undefined>))
      .catch(() => undefined);
    return stored ?? chunk;
  }

  async #deleteUnused(): Promise<void> {
    const file = this.#options.name;
    const ids = [...this.#unused];
    if (ids.length === 0) return;
    for (const id of ids) this.#options.cache.drop(id);
    try {
      await this.#write("relaxed", (blocks) => {
        for (const id of ids) blocks.delete(IDBKeyRange.bound([file, [id]], [file, [id, Infinity]]));
      });
      for (const id of ids) this.#unused.delete(id);
    } catch {
      // The chunks only take up space until the next run, or the next start.
    }
  }

  async #write(durability: Durability, body: Write): Promise<void> {
    const { lease, name: file } = this.#options;
    await lease.write(durability, ({ blocks }) => {
      if (this.#isRemoved) throw new LatticeError("closed", "the store is removed");
      if (this.#hasLeftovers) blocks.delete(IDBKeyRange.bound([file], [file, [Infinity]]));
      return body(blocks);
    });
    this.#hasLeftovers = false;
  }
}

function newId(): number {
  return readSeqBe(systemRandom.bytes(8).fill(0, 0, 2));
}

function sumOf(parts: readonly { readonly bytes: number }[]): number {
  return parts.reduce((sum, { bytes }) => sum + bytes, 0);
}

function extentOf({ seq, bytes }: Block): Pick<Block, "seq" | "bytes"> {
  return { seq, bytes };
}
