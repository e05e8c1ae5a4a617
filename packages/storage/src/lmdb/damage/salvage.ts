/** Copies what is left of a damaged storage into another. */
import { closeSync, existsSync, openSync } from "node:fs";
import { setImmediate } from "node:timers/promises";
import { LatticeError } from "@lattice/model";
import { KEY_PART_BYTES } from "../../limits.ts";
import type { Storage } from "../../storage.ts";
import { RawStorage } from "./raw-storage.ts";

const STEP_BYTES = 128 << 10;

export interface SalvageOptions {
  /** The storage there must be closed. */
  readonly path: string;
  readonly tables: readonly string[];
  /** Tables whose rows the caller checks itself. Others lose a row that does not match its checksum. */
  readonly selfChecked?: readonly string[];
  /** An earlier copy of the file, and the tables whose rows never change. It is ignored if it is missing, or of another file. */
  readonly earlier?: { readonly path: string; readonly tables: readonly string[] } | undefined;
}

/** Leaves out the rows on damaged pages, and those with long keys. Throws `corrupt` if nothing can be read. */
export async function salvageLmdbStorage(target: Storage, options: SalvageOptions): Promise<void> {
  const salt = await copySoundRows(target, options);
  if (salt === undefined || options.earlier === undefined || !existsSync(options.earlier.path)) return;
  await copySoundRows(target, options.earlier, salt).catch((error: unknown) => {
    if (LatticeError.from(error).code !== "corrupt") throw error;
  });
}

/** Returns the salt of the file. Copies nothing if that is not the wanted one. */
async function copySoundRows(
  target: Storage,
  { path, tables, selfChecked = [] }: SalvageOptions,
  wantedSalt?: Buffer,
): Promise<Buffer | undefined> {
  const fd = openSync(path, "r");
  try {
    const raw = new RawStorage(path, fd);
    if (wantedSalt !== undefined && raw.salt?.equals(wantedSalt) !== true) return raw.salt;
    for (const name of tables) {
      let bytes = 0;
      for (const { key, value } of selfChecked.includes(name) ? raw.rows(name) : raw.checkedRows(name)) {
        if (key.length < KEY_PART_BYTES)
          target.transaction((table) => table(name).put(new Uint8Array(key), new Uint8Array(value)));
        bytes += key.length + value.length;
        if (bytes < STEP_BYTES) continue;
        bytes = 0;
        await Promise.all([target.flush(), setImmediate()]);
      }
    }
    target.transaction((table) => {
      for (const { table: name, rows } of raw.journal().sections)
        for (const { key, value } of tables.includes(name) ? rows : [])
          if (value === undefined) table(name).delete(key);
          else table(name).put(key, value);
    });
    await target.flush();
    return raw.salt;
  } finally {
    closeSync(fd);
  }
}
