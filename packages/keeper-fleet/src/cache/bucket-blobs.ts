/** The chunks of one store, in the bucket. They have no cache. */
import type { BlobStorage } from "@lattice/files";
import { raceSignal, type Clock } from "@lattice/model";
import type { Engines } from "../engines/engines.ts";
import { LOCK_TEAM, type Fence } from "../engines/fence.ts";
import { listUploadsSql, upload, type StoredObject } from "../engines/objects.ts";
import { RETENTION_MS } from "../limits.ts";

const FREE = "update lattice.objects set delete_ms = $4 from held where delete_ms is null";

export class BucketBlobs implements BlobStorage {
  readonly #store: string;
  readonly #fence: Fence;
  readonly #ports: Engines & { readonly clock: Clock };
  readonly #keys = new Map<string, string>();

  constructor(store: string, fence: Fence, ports: Engines & { readonly clock: Clock }) {
    this.#store = store;
    this.#fence = fence;
    this.#ports = ports;
  }

  async open(): Promise<Map<string, number>> {
    const chunks = await this.#read<StoredObject>(
      "select key, name, bytes from lattice.objects where team = $1 and folder = $2 and delete_ms is null and is_lost is not true",
    );
    for (const { name, key } of chunks) this.#keys.set(name, key);
    return new Map(chunks.map(({ name, bytes }) => [name, bytes]));
  }

  async read(name: string): Promise<Uint8Array | undefined> {
    const key = this.#keys.get(name);
    const bytes = key === undefined ? undefined : await raceSignal(this.#ports.bucket.get(key), this.#fence);
    if (bytes === undefined && this.#keys.delete(name))
      await this.#fence.run(
        [LOCK_TEAM, "update lattice.objects set is_lost = true from held where key = $3"],
        [key],
      );
    return bytes;
  }

  async write(name: string, bytes: Uint8Array): Promise<void> {
    const place = { team: this.#fence.team, folder: this.#store, name };
    const chunk = await raceSignal(upload(this.#ports.bucket, place, bytes), this.#fence);
    await this.#fence.run(
      [LOCK_TEAM, listUploadsSql("$3"), `${FREE} and (team, folder, name) = ($1, $5, $6)`],
      [JSON.stringify([chunk]), this.#deleteMs, this.#store, name],
    );
    this.#keys.set(name, chunk.key);
  }

  async remove(name: string): Promise<void> {
    const key = this.#keys.get(name);
    if (this.#keys.delete(name))
      await this.#fence.run([LOCK_TEAM, `${FREE} and key = $3`], [key, this.#deleteMs]);
  }

  removeAll(): Promise<void> {
    return this.#fence.run(
      [
        LOCK_TEAM,
        `${FREE} and team = $1 and folder = $3`,
        "delete from lattice.file_notes using held where team = $1 and store = $3",
      ],
      [this.#store, this.#deleteMs],
    );
  }

  /** Each write is durable by itself. */
  async flush(): Promise<void> {}

  async roomBytes(): Promise<number> {
    return Infinity;
  }

  async readNotes(): Promise<string | undefined> {
    return (
      await this.#read<{ notes: string }>(
        "select notes from lattice.file_notes where team = $1 and store = $2",
      )
    )[0]?.notes;
  }

  writeNotes(text: string): Promise<void> {
    return this.#fence.run(
      [
        LOCK_TEAM,
        "insert into lattice.file_notes select id, $3, $4 from held on conflict (team, store) do update set notes = $4",
      ],
      [this.#store, text],
    );
  }

  /** A store does not open its files twice, so after an error the team starts again. */
  #read<Row>(text: string): Promise<Row[]> {
    return this.#ports.database.query<Row>(text, [this.#fence.team, this.#store]).catch((error: unknown) => {
      throw this.#fence.end(error);
    });
  }

  get #deleteMs(): number {
    return this.#ports.clock.now() + RETENTION_MS;
  }
}
