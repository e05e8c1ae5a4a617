/**
 * The *engines* of a running process, which refuse all work while one of them is not the keeper's own. A database or a
 * bucket can be emptied or replaced under the same address, for example if its server has lost a mount. The process
 * would then confirm writes that the right one never gets, and delete the objects of another keeper as unused.
 *
 * Both engines have the keeper's random id: the database in its row, and the bucket in the *mark*. A refusal counts as
 * an outage, and ends when the right engine is back.
 */
import { LatticeError, utf8, type Log } from "@lattice/model";
import { MARK_LAG_MS_MAX } from "../limits.ts";
import { getJson, type Bucket, type Database, type Engines } from "./engines.ts";
import { catchUpBucket, olderBucketText } from "./prepare-engines.ts";
import { WRONG_SERVER } from "./primary-watch.ts";
import { lostMark, MARK_KEY, type Mark } from "./pulse.ts";

/** The SQLSTATE of a statement that names a table which does not exist. */
const UNDEFINED_TABLE = "42P01";

export class MatchedEngines implements Engines {
  readonly database: Database;
  readonly bucket: Bucket;
  readonly #unchecked: Engines;
  readonly #log: Log | undefined;
  readonly #refusals: Record<keyof Engines, LatticeError | undefined> = {
    database: undefined,
    bucket: undefined,
  };
  /** The first check learns it, because the start has just compared the engines with the keys. */
  #keeperId: string | undefined;
  #lastMark: Mark | undefined;

  constructor({ database, bucket }: Engines, log: Log | undefined) {
    this.#unchecked = { database, bucket };
    this.#log = log;
    this.database = {
      ...database,
      query: (...request) => this.#unlessRefused("database", () => database.query(...request)),
    };
    this.bucket = {
      ...bucket,
      get: (key) => (key === MARK_KEY ? this.#getMark() : this.#get(key)),
      put: (key, ...rest) => this.#withCheck(key, () => bucket.put(key, ...rest)),
      delete: (key) => this.#unlessRefused("bucket", () => bucket.delete(key)),
      list: (range) => this.#withCheck(range.prefix, () => bucket.list(range)),
    };
  }

  /** Rejects if the database is not the keeper's. All statements do so too, until a later check passes. */
  async checkDatabase(): Promise<void> {
    const id = await this.#readKeeperId();
    this.#keeperId ??= id;
    this.#refusals.database = undefined;
    if (id !== undefined && id === this.#keeperId) return;

    const state = id === undefined ? "has lost the keeper's data" : "now belongs to another keeper";
    const text = `${this.database.name} ${state}: restore it, or let its address lead to the right server`;
    this.#refusals.database = new LatticeError("unavailable", text, { details: { engine: WRONG_SERVER } });
    throw this.#refusals.database;
  }

  async #readKeeperId(): Promise<string | undefined> {
    try {
      const [keeper] = await this.#unchecked.database.query<{ id: string }>("select id from lattice.keeper");
      return keeper?.id;
    } catch (error) {
      const { code } = ((error as Error).cause ?? {}) as { code?: string };
      if (code === UNDEFINED_TABLE) return undefined;
      throw error;
    }
  }

  /** A team counts as damaged if it misses an object, which is right only in the keeper's own bucket. */
  async #get(key: string): Promise<Uint8Array | undefined> {
    const bytes = await this.#unlessRefused("bucket", () => this.#unchecked.bucket.get(key));
    if (bytes === undefined && isOfTeams(key)) await this.#checkBucket();
    return bytes;
  }

  /** An upload is confirmed to members, and a listing decides what is deleted. So each is followed by its own check. */
  #withCheck<Result>(key: string, request: () => Promise<Result>): Promise<Result> {
    return this.#unlessRefused("bucket", async () => {
      const result = await request();
      if (isOfTeams(key)) await this.#checkBucket();
      return result;
    });
  }

  /** Each read of the mark is a check, so the regular one also ends a refusal. */
  async #getMark(): Promise<Uint8Array> {
    const earlier = this.#lastMark;
    const mark = await this.#checkBucket();
    if (earlier !== undefined && hasGoneBack(mark, earlier)) {
      // The next pulse hides that the bucket was restored, so it gets first what the database can give it.
      await catchUpBucket(this);
      this.#log?.("warn", "warning", { text: olderBucketText(this.bucket) });
    }
    this.#lastMark = mark;
    return utf8(JSON.stringify(mark));
  }

  async #checkBucket(): Promise<Mark> {
    const { bucket } = this.#unchecked;
    if (this.#keeperId === undefined) await this.checkDatabase();
    const mark = await getJson<Mark>(bucket, MARK_KEY);
    this.#refusals.bucket = undefined;
    if (mark !== undefined && mark.id === this.#keeperId) return mark;

    this.#refusals.bucket = mark === undefined ? lostMark(bucket) : foreignMark(bucket);
    throw this.#refusals.bucket;
  }

  #unlessRefused<Result>(engine: keyof Engines, request: () => Promise<Result>): Promise<Result> {
    const refusal = this.#refusals[engine];
    return refusal === undefined ? request() : Promise.reject(refusal);
  }
}

function isOfTeams(key: string): boolean {
  return key.startsWith("teams/");
}

/** A late upload lowers the mark by a little, and a wrong clock lowers only its time. */
function hasGoneBack(mark: Mark, earlier: Mark): boolean {
  return mark.pulse < earlier.pulse && earlier.pulseMs - mark.pulseMs > MARK_LAG_MS_MAX;
}

function foreignMark({ name }: Bucket): LatticeError {
  const text = `${name} now belongs to another keeper: let its address lead to the bucket that this keeper had before`;
  return new LatticeError("unavailable", text, { details: { engine: "bucket" } });
}
