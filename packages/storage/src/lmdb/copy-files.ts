/** Copies the file and the journal of a storage as they are at the call, although it may be in use. */
import { closeSync, createReadStream, existsSync, openSync, readFileSync, readSync } from "node:fs";
import { open, writeFile } from "node:fs/promises";
import { journalPath } from "./journal/journal.ts";
import { META_COUNT, readMetas } from "./pages/meta-pages.ts";

/** Other syncs on the disk would wait for a larger one. */
const PART_BYTES = 1 << 20;

/** The parts that change in place. Another process can copy the rest. */
export interface LmdbHead {
  readonly start: Uint8Array;
  readonly journal: Uint8Array | undefined;
}

/** A view must keep the pages from being reused meanwhile. Later merges then change only free pages, and the first two. */
export async function copyFiles(from: string, to: string, { start, journal }: LmdbHead): Promise<void> {
  await using file = await open(to, "w", 0o600);
  for await (const part of createReadStream(from, { highWaterMark: PART_BYTES })) {
    await file.writeFile(part as Buffer);
    await file.datasync();
  }
  await file.write(start, 0, start.length, 0);
  await file.sync();
  if (journal !== undefined) await writeFile(journalPath(to), journal, { mode: 0o600, flush: true });
}

export function readHead(path: string): LmdbHead {
  return {
    start: readStart(path),
    journal: existsSync(journalPath(path)) ? readFileSync(journalPath(path)) : undefined,
  };
}

/** The meta pages. Empty if the file has none. */
export function readStart(path: string): Buffer {
  const fd = openSync(path, "r");
  try {
    const start = Buffer.alloc(META_COUNT * (readMetas(fd)?.[0].pageBytes ?? 0));
    return start.subarray(0, readSync(fd, start, 0, start.length, 0));
  } finally {
    closeSync(fd);
  }
}
