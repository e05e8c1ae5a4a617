/**
 * The right of one tab to write to the database. Locks and pings only choose that tab, and can be wrong. This class
 * alone keeps two tabs from forking the log.
 *
 * Invariants
 *  1. A write commits only if no other lease has written since this one read the database.
 *  2. A write of a call commits together with the note that the call has started, or after it.
 */
import { LatticeError, SEED_BYTES, systemRandom } from "@lattice/model";
import { TAB_COUNT_MAX } from "../limits.ts";
import { blobRange } from "./blob-keys.ts";
import type { FileRecord } from "./file-record.ts";
import { openDatabase, resultOf, transact, type Stores } from "./indexed-db.ts";

/** Each transaction checks and replaces this record. */
interface Holder {
  /** Greater for each later lease. */
  readonly term: number;
  readonly tab: string;
  readonly writeCount: number;
  /** For each tab, the number of its latest call that may have written. */
  readonly started: ReadonlyMap<string, number>;
}

interface Contents {
  readonly before: Holder;
  readonly term: number;
  readonly seed: Uint8Array | undefined;
  readonly blocks: FileRecord[];
}

export interface LeaseOptions {
  readonly database: string;
  readonly tab: string;
  /** The greatest term that this tab has heard of. */
  readonly term: number;
  /** Called once if another tab has written, or the browser has closed the database. */
  readonly onLost: () => void;
}

const NOBODY: Holder = { term: 0, tab: "", writeCount: 0, started: new Map() };

export class Lease {
  readonly #database: IDBDatabase;
  #lastTurn: Promise<unknown> = Promise.resolve();
  readonly #options: LeaseOptions;
  readonly #before: Holder;
  readonly #started: Map<string, number>;
  #writeCount = 0;
  #isUnavailable = false;
  #isReset = false;
  readonly term: number;
  readonly seed: Uint8Array;

  private constructor(database: IDBDatabase, options: LeaseOptions, { before, term, seed }: Contents) {
    this.#database = database;
    database.onclose = database.onversionchange = () => this.#lose();
    this.#options = options;
    this.#before = before;
    this.#started = new Map(before.started);
    this.term = term;
    this.seed = seed ?? systemRandom.bytes(SEED_BYTES);
  }

  /** Takes the lease from its holder, and reads all records, but not their `Blob`s. Creates an identity if there is none. */
  static async take(options: LeaseOptions): Promise<{ lease: Lease; blocks: FileRecord[] }> {
    const database = await openDatabase(options.database);
    try {
      const contents = await claim(database, options);
      const lease = new Lease(database, options, contents);
      if (contents.seed === undefined)
        await lease.write("strict", ({ meta }) => void meta.put(new Uint8Array(lease.seed), "seed"));
      return { lease, blocks: contents.blocks };
    } catch (error) {
      database.close();
      throw error;
    }
  }

  get databaseName(): string {
    return this.#options.database;
  }

  get isUnavailable(): boolean {
    return this.#isUnavailable;
  }

  get isReset(): boolean {
    return this.#isReset;
  }

  /** Must be called before a call that writes. Returns false if it may have written under an earlier lease. */
  start(tab: string, call: number): boolean {
    if (call <= (this.#before.started.get(tab) ?? 0)) return false;
    const latest = Math.max(call, this.#started.get(tab) ?? 0);
    this.#started.delete(tab);
    this.#started.set(tab, latest);
    if (this.#started.size > TAB_COUNT_MAX) this.#started.delete(this.#started.keys().next().value!);
    return true;
  }

  /** Deletes everything. This lease can write no more, and the next one gets this identity. */
  reset(seed: Uint8Array): Promise<void> {
    const done = this.write("strict", ({ blocks, meta }) => {
      blocks.clear();
      meta.delete(blobRange());
      // These are the records of `SavedPush`.
      meta.delete(IDBKeyRange.bound(["push"], ["push", []]));
      meta.put(new Uint8Array(seed), "seed");
    });
    this.#isReset = true;
    return done;
  }

  /** Rejects with `in-use` if the lease is known to be lost. */
  async read<T>(body: (stores: Stores) => Promise<T>): Promise<T> {
    if (this.#isUnavailable) throw lostError();
    return await this.#inTurn(() => transact(this.#database, "read", body));
  }

  /** Rejects with `in-use` if the lease is lost, and with `disk-full`. Nothing is written then. */
  async write<T>(durability: "relaxed" | "strict", body: (stores: Stores) => T | Promise<T>): Promise<T> {
    if (this.#isReset || this.#isUnavailable) throw lostError();
    const asHolder = async (stores: Stores): Promise<T> => {
      if (!this.#mayFollow(await holderIn(stores))) {
        this.#lose();
        throw lostError();
      }
      const holder = { term: this.term, tab: this.#options.tab, writeCount: ++this.#writeCount };
      stores.meta.put({ ...holder, started: this.#started } satisfies Holder, "holder");
      return await body(stores);
    };
    return await this.#inTurn(() => transact(this.#database, durability, asHolder));
  }

  /** Writes from before this call still commit. */
  close(): void {
    this.#isUnavailable = true;
    void this.#inTurn(async () => this.#database.close());
  }

  /** In WebKit, a worker that ends with two open transactions can block the database for all later pages. */
  #inTurn<T>(work: () => Promise<T>): Promise<T> {
    return (this.#lastTurn = this.#lastTurn.then(work, work));
  }

  #mayFollow({ term, tab, writeCount }: Holder): boolean {
    if (term === this.term && tab === this.#options.tab) return true;
    const before = this.#before;
    return term === before.term && tab === before.tab && writeCount === before.writeCount;
  }

  #lose(): void {
    if (this.#isUnavailable) return;
    this.close();
    this.#options.onLost();
  }
}

/** Without room for the claim, it only reads, so that the page still opens. Its first write then makes the claim. */
async function claim(database: IDBDatabase, options: LeaseOptions): Promise<Contents> {
  try {
    return await transact(database, "relaxed", async (stores) => {
      const contents = await read(stores, options);
      const { before, term } = contents;
      stores.meta.put({ ...before, term, tab: options.tab, writeCount: 0 } satisfies Holder, "holder");
      return contents;
    });
  } catch (error) {
    if (LatticeError.from(error).code !== "disk-full") throw error;
    return await transact(database, "read", (stores) => read(stores, options));
  }
}

async function read(stores: Stores, options: LeaseOptions): Promise<Contents> {
  const [before, seed, blocks] = await Promise.all([
    holderIn(stores),
    resultOf(stores.meta.get("seed") as IDBRequest<Uint8Array | undefined>),
    resultOf(stores.blocks.getAll() as IDBRequest<FileRecord[]>),
  ]);
  // With the time in it, the term also grows after the user has cleared the data of the site.
  return { before, seed, blocks, term: Math.max(Date.now(), before.term + 1, options.term + 1) };
}

async function holderIn({ meta }: Stores): Promise<Holder> {
  return (await resultOf(meta.get("holder") as IDBRequest<Holder | undefined>)) ?? NOBODY;
}

function lostError(): LatticeError {
  return new LatticeError("in-use", "another tab has taken over the stores of this site");
}
