/**
 * Segments as files in a directory.
 *
 *  1. A segment is filled with zeros, and both file and directory are synced, before the log uses it. Later writes change
 *     no metadata of the file system, so a sync takes half as long as for a growing file.
 *  2. The next segment is created in the background when the current one is half full.
 *  3. Nothing is overwritten and no file is reused, so old content can never be mistaken for the log.
 *  4. Once the log is open, only the thread pool touches the files. Any write or sync can stall for minutes, however fast
 *     the last one was, and the member must go on answering.
 */
import {
  close,
  constants,
  fdatasync,
  fdatasyncSync,
  open,
  openSync,
  readdirSync,
  readFileSync,
  readSync,
  unlink,
  write,
  writeSync,
} from "node:fs";
import { join } from "node:path";
import { promisify } from "node:util";
import { system } from "@lattice/system";
import { toWriteError } from "./fault.ts";
import type { LogEnd, SegmentWrite } from "./log-writer.ts";
import type { LogDisk } from "./raft-log.ts";
import type { SegmentBytes } from "./recover-log.ts";

const NAME = /^(\d{10,})\.raft$/;
/** Segments are filled and synced in chunks of this size, so that they do not delay the log for long. */
const FILL_BYTES = 1 << 20;
/** Linux caches a file in pieces as large as its writes, and each later write and sync looks at a whole piece. */
const ZEROS = new Uint8Array(64 << 10);

const openFile = promisify(open);
const closeFile = promisify(close);
const writeFile = promisify(write);
const syncFile = promisify(fdatasync);
const unlinkFile = promisify(unlink);

interface Segment {
  readonly number: number;
  readonly fd: number;
  readonly bytes: number;
}

export interface SegmentFilesOptions {
  readonly directory: string;
  readonly segmentBytes: number;
  readonly onSync?: (durationMs: number) => void;
  /** The last segment; number 0 if there is none. */
  readonly current: { readonly segment: number; readonly segmentBytes: number };
}

export function segmentPath(directory: string, number: number): string {
  return join(directory, segmentName(number));
}

function segmentName(number: number): string {
  return `${String(number).padStart(10, "0")}.raft`;
}

/** Files are read when their `bytes` are accessed. */
export function listSegments(directory: string): SegmentBytes[] {
  const numbers = readdirSync(directory).flatMap((name) => {
    const number = Number(NAME.exec(name)?.[1] ?? Number.NaN);
    return name === segmentName(number) ? [number] : [];
  });
  return numbers.map((number) => ({
    number,
    get bytes() {
      return readFileSync(segmentPath(directory, number));
    },
  }));
}

export class SegmentFiles implements LogDisk {
  readonly #options: SegmentFilesOptions;
  #current: Segment | undefined;
  /**
   * Resolves with undefined if the next segment could not be created. `#begin` then tries again and reports
   * the error.
   */
  #next: Promise<Segment | undefined> | undefined;

  constructor(options: SegmentFilesOptions) {
    this.#options = options;
    const { segment, segmentBytes } = options.current;
    if (segment === 0) return;
    const fd = openSync(segmentPath(options.directory, segment), constants.O_RDWR);
    this.#current = { number: segment, fd, bytes: segmentBytes };
  }

  async write(to: SegmentWrite): Promise<void> {
    const { bytes, offset } = to;
    try {
      const { fd } = to.offset === 0 ? await this.#begin(to) : this.#current!;
      await writeAll(fd, bytes, offset);
      const sinceMs = performance.now();
      await syncFile(fd);
      this.#options.onSync?.(performance.now() - sinceMs);
    } catch (error) {
      throw toWriteError(error, this.#path(to.segment));
    }
    if (offset + bytes.length > to.segmentBytes / 2) this.#next ??= this.#prepare(to.segment + 1);
  }

  /**
   * Writes the last frame again and syncs it, because the previous process may have ended without a
   * successful sync. After a failed sync, the kernel considers the frame written although it is only in the
   * page cache.
   */
  secure({ segment, lastOffset, offset }: LogEnd): void {
    if (this.#current === undefined) return;
    const { fd } = this.#current;
    try {
      const bytes = new Uint8Array(offset - lastOffset);
      const read = readSync(fd, bytes, 0, bytes.length, lastOffset);
      writeAllSync(fd, bytes.subarray(0, read), lastOffset);
      fdatasyncSync(fd);
    } catch (error) {
      throw toWriteError(error, this.#path(segment));
    }
  }

  async remove(segments: readonly number[]): Promise<void> {
    try {
      await this.removeNow(segments);
    } catch {
      // They only take space, and the next start removes them.
    }
  }

  /** Removes segments durably. */
  async removeNow(segments: readonly number[]): Promise<void> {
    if (segments.length === 0) return;
    for (const number of segments) await unlinkFile(this.#path(number));
    await system.syncInBackground(this.#options.directory);
  }

  async close(): Promise<void> {
    const next = await this.#next;
    this.#next = undefined;
    if (next) await closeFile(next.fd);
    if (this.#current) await closeFile(this.#current.fd);
    this.#current = undefined;
  }

  async #begin({ segment, segmentBytes }: SegmentWrite): Promise<Segment> {
    let next = await this.#next;
    this.#next = undefined;
    next ??= await this.#make(segment, segmentBytes);
    if (next.bytes < segmentBytes) await this.#fill(next.fd, next.bytes, segmentBytes);
    const before = this.#current;
    this.#current = { number: segment, fd: next.fd, bytes: segmentBytes };
    if (before) await closeFile(before.fd);
    return this.#current;
  }

  /** Never rejects. */
  async #prepare(number: number): Promise<Segment | undefined> {
    try {
      return await this.#make(number, this.#options.segmentBytes);
    } catch {
      return undefined;
    }
  }

  async #make(number: number, bytes: number): Promise<Segment> {
    const path = this.#path(number);
    const fd = await openFile(path, constants.O_RDWR | constants.O_CREAT | constants.O_EXCL, 0o600);
    try {
      await this.#fill(fd, 0, bytes);
      await system.syncInBackground(this.#options.directory);
      return { number, fd, bytes };
    } catch (error) {
      // Free the space. The first error matters more than a failure to do so.
      await Promise.allSettled([closeFile(fd), unlinkFile(path)]);
      throw error;
    }
  }

  async #fill(fd: number, start: number, end: number): Promise<void> {
    for (let at = start; at < end; at += ZEROS.length) {
      await writeAll(fd, ZEROS.subarray(0, Math.min(ZEROS.length, end - at)), at);
      const done = at + ZEROS.length;
      // This includes the length of the file, which is needed to read it.
      if (done >= end || (done - start) % FILL_BYTES === 0) await syncFile(fd);
    }
  }

  #path(number: number): string {
    return segmentPath(this.#options.directory, number);
  }
}

async function writeAll(fd: number, bytes: Uint8Array, offset: number): Promise<void> {
  for (let done = 0; done < bytes.length;) {
    done += (await writeFile(fd, bytes, done, bytes.length - done, offset + done)).bytesWritten;
  }
}

function writeAllSync(fd: number, bytes: Uint8Array, offset: number): void {
  for (let done = 0; done < bytes.length;) {
    done += writeSync(fd, bytes, done, bytes.length - done, offset + done);
  }
}
