/**
 * The deposits of one store, in memory and in the team's `meta.db`.
 *
 *   deposits:  store id ‖ reference to the file → [askedMs, unlistedMs or null] as JSON
 */
import { fileKeyOf, type Reference } from "@lattice/files";
import {
  concatBytes,
  decodeFileRef,
  encodeFileRef,
  prefixEnd,
  utf8,
  type FileRef,
  type StoreId,
} from "@lattice/model";
import type { Storage } from "@lattice/storage";
import { DEPOSITS_TABLE } from "../keeper-disk.ts";
import { ASKED_TOLERANCE_MS, FILE_EXTRA_BYTES } from "../limits.ts";

export interface Deposit extends Reference {
  /** When a writer last asked for it. */
  readonly askedMs: number;
  /** Since when a snapshot frees it. */
  readonly unlistedMs?: number | undefined;
}

export class DepositTable {
  readonly #storage: Storage;
  readonly #id: StoreId;
  readonly #files = new Map<string, Deposit>();
  #view: ReadonlyMap<string, Deposit> | undefined;
  #bytes = 0;
  #unlistedBytes = 0;

  constructor(storage: Storage, id: StoreId) {
    this.#storage = storage;
    this.#id = id;
    const lt = prefixEnd(id);
    for (const [key, row] of storage.table(DEPOSITS_TABLE).range({ gte: id, ...(lt && { lt }) }))
      this.#note({ file: decodeFileRef(key.slice(id.length)), names: [], ...decodeTimes(row) });
  }

  /** By `fileKeyOf`. It is another object after a file has come, gone or changed its listing, as `StoreHost.references` must be, but never a copy. */
  get files(): ReadonlyMap<string, Deposit> {
    return (this.#view ??= new Proxy(this.#files, {
      get: (files, name) => {
        const member: unknown = Reflect.get(files, name);
        return typeof member === "function" ? member.bind(files) : member;
      },
    }));
  }

  get bytes(): number {
    return this.#bytes;
  }

  get unlistedBytes(): number {
    return this.#unlistedBytes;
  }

  put(deposit: Deposit): void {
    const row = utf8(JSON.stringify([deposit.askedMs, deposit.unlistedMs]));
    this.#storage.transaction((table) => table(DEPOSITS_TABLE).put(this.#keyOf(deposit.file), row));
    this.#note(deposit);
  }

  /**
   * Notes a writer's request to keep a file. Writers repeat it for all files that wait, until each has arrived. So a
   * repetition stays in memory, because each upload would otherwise rewrite the rows of all the others.
   */
  noteRequest(file: FileRef, askedMs: number): void {
    const row = this.#storage.table(DEPOSITS_TABLE).get(this.#keyOf(file));
    const saved = row && decodeTimes(row);
    const isRepeated =
      saved !== undefined &&
      saved.unlistedMs === undefined &&
      Math.abs(askedMs - saved.askedMs) < ASKED_TOLERANCE_MS;
    if (isRepeated) this.#note({ file, names: [], askedMs });
    else this.put({ file, names: [], askedMs });
  }

  remove(file: FileRef): void {
    this.#storage.transaction((table) => table(DEPOSITS_TABLE).delete(this.#keyOf(file)));
    this.#forget(file);
  }

  /** If it rejects, the deposits that the disk has lost are forgotten. */
  async flush(): Promise<void> {
    try {
      await this.#storage.flush();
    } catch (error) {
      for (const { file } of this.#files.values())
        if (!this.#storage.table(DEPOSITS_TABLE).has(this.#keyOf(file))) this.#forget(file);
      throw error;
    }
  }

  #note(deposit: Deposit): void {
    const key = fileKeyOf(deposit.file);
    if (!this.#files.has(key)) {
      this.#view = undefined;
      this.#bytes = this.#bytes + bytesOf(deposit.file);
    }
    if (deposit.unlistedMs !== this.#files.get(key)?.unlistedMs) this.#view = undefined;
    this.#unlistedBytes += unlistedBytesOf(deposit) - unlistedBytesOf(this.#files.get(key));
    this.#files.set(key, deposit);
  }

  #forget(file: FileRef): void {
    this.#unlistedBytes -= unlistedBytesOf(this.#files.get(fileKeyOf(file)));
    if (this.#files.delete(fileKeyOf(file))) {
      this.#view = undefined;
      this.#bytes = this.#bytes - bytesOf(file);
    }
  }

  #keyOf(file: FileRef): Uint8Array {
    return concatBytes(this.#id, encodeFileRef(file));
  }
}

/** What a file counts against the quota. */
export function bytesOf({ size }: FileRef): number {
  return Number(size) + FILE_EXTRA_BYTES;
}

function decodeTimes(row: Uint8Array): Pick<Deposit, "askedMs" | "unlistedMs"> {
  const [askedMs, unlistedMs] = JSON.parse(new TextDecoder().decode(row)) as [number, ...(number | null)[]];
  return { askedMs, unlistedMs: unlistedMs ?? undefined };
}

function unlistedBytesOf(deposit: Deposit | undefined): number {
  return deposit?.unlistedMs === undefined ? 0 : bytesOf(deposit.file);
}
