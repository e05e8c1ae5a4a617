/** The local copy of one team, which lasts as long as its fence. Driver. */
import { existsSync } from "node:fs";
import { rm } from "node:fs/promises";
import { join } from "node:path";
import { findDamage, type Lasting } from "@lattice/keeper";
import { INVENTORY_FILE, type Bar, type TeamDisk } from "@lattice/keeper/internal";
import { defined, formatStoreId, raceSignal } from "@lattice/model";
import { getJson, putJson } from "../engines/engines.ts";
import type { Fence } from "../engines/fence.ts";
import { barsKeyOf } from "../engines/objects.ts";
import { FrameLog } from "../frames/frame-log.ts";
import { TeamDatabases } from "../frames/team-databases.ts";
import { BucketBlobs } from "./bucket-blobs.ts";
import { recordedPlace } from "./recorded-place.ts";
import { RecordedStorage, type Recording } from "./recorded-storage.ts";
import type { StoredTeam, StoredTeamOptions } from "./stored-team.ts";

export class TeamCache {
  readonly #fence: Fence;
  readonly #stored: StoredTeam;
  readonly #options: StoredTeamOptions;
  readonly #directory: string;
  #recording: Recording | undefined;
  #bars: readonly Bar[] = [];

  readonly bars: Lasting<Bar> = {
    read: () => [...this.#bars],
    write: async (bars) => {
      this.#fence.signal.throwIfAborted();
      await raceSignal(putJson(this.#options.bucket, barsKeyOf(this.#fence.team), bars), this.#fence);
      this.#bars = bars;
    },
  };

  constructor(fence: Fence, stored: StoredTeam, options: StoredTeamOptions) {
    this.#fence = fence;
    this.#stored = stored;
    this.#options = options;
    this.#directory = join(options.directory, fence.epoch);
  }

  /** Whether somebody has deleted its files. */
  get isGone(): boolean {
    const databases = this.#recording?.databases;
    return databases?.paths.has(INVENTORY_FILE) === true && !existsSync(databases.fileOf(INVENTORY_FILE));
  }

  async load(): Promise<void> {
    if (this.#recording !== undefined) return;
    const fence = this.#fence;
    const databases = new TeamDatabases(this.#directory);
    await this.discard();
    this.#bars = (await raceSignal(getJson<Bar[]>(this.#options.bucket, barsKeyOf(fence.team)), fence)) ?? [];
    const { seq, folders } = await this.#stored.load(databases);
    // A process may have died between the removal of a store and that of its files.
    for (const store of folders)
      if (!databases.paths.values().some((path) => path.startsWith(`stores/${store}/`)))
        await new BucketBlobs(store, fence, this.#options).removeAll();
    const frames = new FrameLog(fence, seq, (commit) => this.#stored.noteCommit(commit));
    this.#recording = { databases, frames, fence };
  }

  open(): TeamDisk {
    const recording = defined(this.#recording, "a team is loaded before it opens");
    const blobsOf = (store: string): BucketBlobs => new BucketBlobs(store, this.#fence, this.#options);
    // An error ends the fence.
    const freeFiles = (store: string): void =>
      void blobsOf(store)
        .removeAll()
        .catch(() => undefined);
    return {
      inventory: new RecordedStorage(INVENTORY_FILE, recording),
      placeOf: (id) => recordedPlace(formatStoreId(id), recording, () => freeFiles(formatStoreId(id))),
      blobsOf: (id) => blobsOf(formatStoreId(id)),
    };
  }

  async flush(): Promise<void> {
    await this.#recording?.frames.flush();
  }

  /** The cache and the engines mend each other. The team must be closed. Returns one line for each loss in the engines. */
  async repair(): Promise<string[]> {
    await this.flush();
    await this.#discardIfDamaged();
    return [
      ...(await this.#stored.repairLogs(this.#recording?.databases)),
      ...(await this.#stored.repairFiles()),
    ];
  }

  async #discardIfDamaged(): Promise<void> {
    if (this.#recording === undefined) return;
    const [damage] = await findDamage(this.#directory, { withFiles: false });
    if (damage === undefined && !this.isGone) return;
    this.#options.log?.("warn", "a cache is damaged, and is loaded again: check the disk", {
      team: this.#fence.team,
      text: damage?.text,
    });
    await this.discard();
  }

  /** The team must be closed. */
  discard(): Promise<void> {
    this.#recording = undefined;
    return rm(this.#directory, { recursive: true, force: true });
  }
}
