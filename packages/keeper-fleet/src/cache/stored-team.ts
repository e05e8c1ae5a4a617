/**
 * What the engines have of one team, for its owner. Driver.
 *
 * A snapshot is made from the last one and the frames, not from the cache. So it disturbs no session, and no damage of a cache gets into it.
 */
import { LatticeError, sha256, sizeText, toHex, type Clock, type Log } from "@lattice/model";
import { errorLog } from "@lattice/node/internal/keeper";
import pLimit, { type LimitFunction } from "p-limit";
import type { Engines } from "../engines/engines.ts";
import { LOCK_TEAM, type Fence } from "../engines/fence.ts";
import { barsKeyOf, chunksOf, collectGarbage } from "../engines/objects.ts";
import type { Commit } from "../frames/frame-log.ts";
import { loadTeam, readHead, type Head } from "../frames/load-team.ts";
import { withScratch, writeSnapshot } from "../frames/snapshots.ts";
import type { TeamDatabases } from "../frames/team-databases.ts";
import {
  CACHE_FACTOR,
  FRAMES_BYTES_MIN,
  FRAMES_SHARE_MIN,
  PART_BYTES,
  SNAPSHOT_RETRY_MS,
} from "../limits.ts";
import { cacheRoomBytes } from "./cache-room.ts";

export interface StoredTeamOptions extends Engines {
  /** That of all caches. */
  readonly directory: string;
  readonly clock: Clock;
  readonly log?: Log | undefined;
  /** The engines have lost a part of the logs. The team must close, and be repaired. */
  readonly onLoss: (team: string) => void;
  /** All teams of the process share these. */
  readonly queues: { readonly loads: LimitFunction; readonly snapshots: LimitFunction };
}

export class StoredTeam {
  readonly #fence: Fence;
  readonly #options: StoredTeamOptions;
  /** A snapshot deletes the frames that a load would read. */
  readonly #inTurn = pLimit(1);
  /** By how much the frames may still grow. */
  #roomBytes = 0;
  #notBeforeMs = 0;
  /** Why the logs could not be loaded. */
  #loss: { readonly text: string; isNoted: boolean } | undefined;
  #checked: { readonly lost: string[]; readonly found: string[] } | undefined;

  constructor(fence: Fence, options: StoredTeamOptions) {
    this.#fence = fence;
    this.#options = options;
  }

  load(into: TeamDatabases): Promise<Head> {
    const { team, signal } = this.#fence;
    const load = async (): Promise<Head> => {
      signal.throwIfAborted();
      const head = await readHead(this.#options.database, team);
      await this.#load(head, into);
      this.#roomBytes = head.isErasing ? 0 : Math.max(FRAMES_BYTES_MIN, head.snapshotBytes) - head.frameBytes;
      return head;
    };
    return this.#inTurn(() => this.#options.queues.loads(load));
  }

  noteCommit({ bytes, isErasing }: Commit): void {
    this.#roomBytes = isErasing ? 0 : this.#roomBytes - bytes;
    if (this.#roomBytes > 0 || this.#options.clock.now() < this.#notBeforeMs) return;
    this.#roomBytes = Infinity;
    void this.compact();
  }

  /** Makes a snapshot, unless the frames are few and erase nothing. Never rejects. */
  async compact(): Promise<void> {
    const { queues, clock, log } = this.#options;
    try {
      await queues.snapshots(() => this.#inTurn(() => this.#compact()));
    } catch (error) {
      this.#roomBytes = 0;
      this.#notBeforeMs = clock.now() + SNAPSHOT_RETRY_MS;
      if (!this.#fence.signal.aborted)
        log?.("warn", "cannot make a snapshot, so the database keeps the writes", {
          team: this.#fence.team,
          text: LatticeError.from(error).message,
        });
    }
  }

  /** Reads all of it. Throws if it cannot be loaded, and returns one line for each chunk that has gone or come back. */
  async check(): Promise<string[]> {
    const { database, bucket, directory } = this.#options;
    await withScratch(directory, (into) =>
      this.#inTurn(async () => await this.#load(await readHead(database, this.#fence.team), into)),
    );
    const lost: string[] = [];
    const found: string[] = [];
    for (const { key, name, isLost } of await chunksOf(database, this.#fence.team)) {
      this.#fence.signal.throwIfAborted();
      const bytes = await bucket.get(key);
      const isSound = bytes !== undefined && toHex(sha256(bytes)) === name;
      if (isSound === isLost) (isSound ? found : lost).push(key);
    }
    this.#checked = { lost, found };
    return [...this.#linesOf(lost), ...found.map((key) => `${key} is back`)];
  }

  /** Notes what `check` has seen, so that members send lost chunks again. The team must be closed. */
  async repairFiles(): Promise<string[]> {
    const { lost = [], found = [] } = this.#checked ?? {};
    this.#checked = undefined;
    if (lost.length + found.length > 0)
      await this.#fence.run(
        [LOCK_TEAM, "update lattice.objects set is_lost = key = any($3) from held where key = any($4)"],
        [lost, [...lost, ...found]],
      );
    return this.#linesOf(lost);
  }

  /** If the engines have lost a part of the logs, a sound cache replaces them. The team must be closed. Returns one line for a new loss. */
  async repairLogs(cache: TeamDatabases | undefined): Promise<string[]> {
    const { database, bucket, clock } = this.#options;
    const fence = this.#fence;
    const loss = this.#loss;
    if (loss === undefined || loss.isNoted) return [];
    if (cache !== undefined)
      await this.#inTurn(async () =>
        writeSnapshot(cache, {
          bucket,
          fence,
          head: await readHead(database, fence.team),
          nowMs: clock.now(),
        }),
      );
    this.#loss = cache === undefined ? { ...loss, isNoted: true } : undefined;
    return [
      cache === undefined
        ? loss.text
        : "an engine has lost a part of its logs, and got it again from the cache",
    ];
  }

  /** Its objects go at once, so a restored database cannot bring it back. This ends the fence. */
  async delete(): Promise<void> {
    const { team } = this.#fence;
    await this.#fence.run(
      [
        "delete from lattice.teams where id = $1 and epoch = $2 returning id",
        "update lattice.objects set delete_ms = 0 from held where team = $1",
        "insert into lattice.objects (key, team, delete_ms) select $3, id, 0 from held on conflict do nothing",
      ],
      [barsKeyOf(team)],
    );
    this.#fence.end();
    // The hourly collection deletes what is left.
    await collectGarbage(this.#options, this.#options.clock.now(), team).catch(
      errorLog(this.#options.log)("delete the objects of a team"),
    );
  }

  /** One large team must not fill the disk, which would drive out all others. */
  async #load(head: Head, into: TeamDatabases): Promise<void> {
    const bytes = CACHE_FACTOR * (head.snapshotBytes + head.frameBytes);
    if (bytes > PART_BYTES && bytes > (await cacheRoomBytes(this.#options.directory)))
      throw new LatticeError(
        "disk-full",
        `its cache needs ${sizeText(bytes)}: give the process a larger disk`,
      );
    try {
      await loadTeam(this.#options, head, { into, signal: this.#fence.signal });
      this.#loss = undefined;
    } catch (error) {
      const { message: text, details } = LatticeError.from(error);
      if (details["engine"] === "data" && this.#loss?.isNoted !== true)
        this.#options.onLoss(this.#fence.team);
      if (details["engine"] === "data") this.#loss ??= { text, isNoted: false };
      throw error;
    }
  }

  async #compact(): Promise<void> {
    const { database, bucket, directory, clock } = this.#options;
    const fence = this.#fence;
    fence.signal.throwIfAborted();
    const head = await readHead(database, fence.team);
    const write = async (into: TeamDatabases): Promise<number> => {
      await this.#load(head, into);
      return await writeSnapshot(into, { bucket, fence, head, nowMs: clock.now() });
    };
    const isDue = head.isErasing || head.frameBytes > head.snapshotBytes * FRAMES_SHARE_MIN;
    this.#roomBytes = Math.max(
      FRAMES_BYTES_MIN,
      isDue ? await withScratch(directory, write) : head.snapshotBytes,
    );
  }

  #linesOf(keys: readonly string[]): string[] {
    return keys.map((key) => `${key} in ${this.#options.bucket.name} is damaged or missing`);
  }
}
