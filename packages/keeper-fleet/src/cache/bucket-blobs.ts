/**
 * Where a fleet keeps the files of one store. Each blob is an object in the bucket, and is never cached on the local
 * disk.
 *
 * The table `objects` maps a blob's name to the random key of its upload. All changes of that table go through the
 * team's `Fence`, which is this process's right to change the team. The fence refuses them once another process owns
 * the team. In their SQL, `held` is the team's locked row, `$1` the team, `$2` the fence's random id (its *epoch*), and
 * `$3` the first value. Each wait for the bucket ends with the fence, so that a lost team can close while the bucket is
 * silent.
 *
 * Removing a blob only sets its `delete_ms`. The object stays until then, so that a restored database still finds it.
 */
import type { BlobStorage } from "@lattice/files";
import { raceSignal, type Clock } from "@lattice/model";
import type { Engines } from "../engines/engines.ts";
import type { Fence } from "../engines/fence.ts";
import {
  DELETE_NOTES,
  readFileNotes,
  textOfNotes,
  writeFileNotes,
  type SavedNotes,
} from "../engines/file-notes.ts";
import { listUploadsSql, upload, type StoredObject } from "../engines/objects.ts";
import { RETENTION_MS } from "../limits.ts";

/** Each use adds a condition that selects the objects. `$4` is the time of their deletion. */
const SCHEDULE_DELETION = "update lattice.objects set delete_ms = $4 from held where delete_ms is null";

type Ports = Engines & { readonly clock: Clock };

export class BucketBlobs implements BlobStorage {
  readonly #store: string;
  readonly #fence: Fence;
  readonly #ports: Ports;
  /**
   * The blobs that are in use, even if they are lost. Only the team's owner changes their rows, so this map stays correct after
   * `open` has filled it.
   */
  readonly #keyByName = new Map<string, string>();
  #lostAtOpening: readonly string[] = [];
  /** Undefined until the notes were read or written. */
  #savedNotes: SavedNotes | undefined;

  constructor(store: string, fence: Fence, ports: Ports) {
    this.#store = store;
    this.#fence = fence;
    this.#ports = ports;
  }

  /** Lost blobs are left out, so that the store counts them as missing and members send them again. */
  async open(): Promise<Map<string, number>> {
    const blobs = await this.#queryStore<StoredObject & { isLost: boolean }>(
      `select key, name, bytes, is_lost is true as "isLost" from lattice.objects
       where team = $1 and folder = $2 and delete_ms is null`,
    );
    for (const { name, key } of blobs) this.#keyByName.set(name, key);
    this.#lostAtOpening = blobs.filter(({ isLost }) => isLost).map(({ name }) => name);
    return new Map(blobs.filter(({ isLost }) => !isLost).map(({ name, bytes }) => [name, bytes]));
  }

  async read(name: string): Promise<Uint8Array | undefined> {
    const key = this.#keyByName.get(name);
    return key === undefined ? undefined : await raceSignal(this.#ports.bucket.get(key), this.#fence);
  }

  setAside(name: string): Promise<void> {
    return this.#fence.run({
      changes: ["update lattice.objects set is_lost = true from held where key = $3"],
      values: [this.#keyByName.get(name)],
    });
  }

  noteMisread(): void {
    this.#ports.bucket.noteMisread?.();
  }

  namesSetAside(): Iterable<string> {
    return this.#lostAtOpening;
  }

  async write(name: string, bytes: Uint8Array): Promise<void> {
    const place = { team: this.#fence.team, folder: this.#store, name };
    const uploaded = await raceSignal(upload(this.#ports.bucket, place, bytes), this.#fence);
    // The second change frees earlier uploads of this name, such as a lost one. It spares the new upload, because no
    // part of an SQL statement sees the rows that another part inserts.
    await this.#fence.run({
      changes: [listUploadsSql("$3"), `${SCHEDULE_DELETION} and (team, folder, name) = ($1, $5, $6)`],
      values: [JSON.stringify([uploaded]), this.#deleteMs, this.#store, name],
    });
    this.#keyByName.set(name, uploaded.key);
  }

  async remove(name: string): Promise<void> {
    const key = this.#keyByName.get(name);
    if (key === undefined) return;

    this.#keyByName.delete(name);
    await this.#fence.run({ changes: [`${SCHEDULE_DELETION} and key = $3`], values: [key, this.#deleteMs] });
  }

  /**
   * Frees all blobs and the notes of a store that was removed. It needs no `open`.
   */
  removeAll(): Promise<void> {
    return this.#fence.run({
      changes: [`${SCHEDULE_DELETION} and team = $1 and folder = $3`, DELETE_NOTES],
      values: [this.#store, this.#deleteMs],
    });
  }

  /** Each write is durable by itself. */
  async flush(): Promise<void> {}

  /** A bucket has no limit. The keeper enforces the customer's quota itself. */
  async roomBytes(): Promise<number> {
    return Infinity;
  }

  /** The notes say which files the store should have, and who else holds them. */
  async readNotes(): Promise<string | undefined> {
    this.#savedNotes = await this.#readSavedNotes();
    return textOfNotes(this.#savedNotes);
  }

  async writeNotes(text: string): Promise<void> {
    const saved = this.#savedNotes ?? (await this.#readSavedNotes());
    this.#savedNotes = await writeFileNotes(this.#fence, { store: this.#store, text, saved });
  }

  #readSavedNotes(): Promise<SavedNotes> {
    return this.#orEndFence(
      readFileNotes(this.#ports.database, { team: this.#fence.team, store: this.#store }),
    );
  }

  /** Runs a read, which needs no lock, with the team as `$1` and the store as `$2`. */
  #queryStore<Row>(text: string): Promise<Row[]> {
    return this.#orEndFence(this.#ports.database.query<Row>(text, [this.#fence.team, this.#store]));
  }

  /** A store opens its files only once and cannot retry, so an error ends the fence, and the whole team is loaded again. */
  #orEndFence<Result>(reading: Promise<Result>): Promise<Result> {
    return reading.catch((error: unknown) => {
      throw this.#fence.end(error);
    });
  }

  get #deleteMs(): number {
    return this.#ports.clock.now() + RETENTION_MS;
  }
}
