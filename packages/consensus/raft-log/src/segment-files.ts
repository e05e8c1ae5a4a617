/**
 * Segments as files in a directory.
 *
 *  1. A segment is filled with zeros, and both file and directory are synced, before the log uses it. Later writes change
 *     no metadata of the file system, so a sync takes half as long as for a growing file.
 *  2. The next segment is created in the background when the current one is half full.
 *  3. Nothing is overwritten and no file is reused, so old content can never be mistaken for the log.
 *  4. Once the log is open, only the thread pool waits for the disk. Any write or sync can stall for minutes, however
 *     fast the last one was, and the member must go on answering.
 *  5. A write succeeds only if the segment is still at its path, and has the previous frame. An older copy of it lacks that.
 *  6. On Linux, one call writes and syncs a frame, which saves a trip to the thread pool.
 */
import {
  close,
  closeSync,
  constants,
  fdatasync,
  fdatasyncSync,
  fstat,
  fstatSync,
  open,
  openSync,
  read,
  readdirSync,
  readFileSync,
  readSync,
  stat,
  unlink,
  write,
  writeSync,
} from "node:fs";
import { join } from "node:path";
import { promisify } from "node:util";
import { systemErrorName } from "@lattice/model";
import { DirectoryWatch, system } from "@lattice/system";
import { toWriteError, wasReplaced } from "./fault.ts";
import { SECTOR_BYTES } from "./limits.ts";
import type { LogEnd, SegmentWrite } from "./log-writer.ts";
import type { LogDisk } from "./raft-log.ts";
import type { SegmentBytes } from "./recover-log.ts";

const NAME = /^(\d{10,})\.raft$/;
/** Segments are filled and synced in chunks of this size, so that they do not delay the log for long. */
const FILL_BYTES = 1 << 20;
/** Linux caches a file in pieces as large as its writes, and each later write and sync looks at a whole piece. */
const ZEROS = new Uint8Array(64 << 10);

/** A read that notes the time of access may wait for the disk. Only Linux has the flag that prevents it. */
const SEGMENT_FLAGS = constants.O_RDWR | (constants.O_NOATIME ?? 0);
/** On Linux, such a write is as durable as with `fdatasync`. On macOS, it would stay in the cache of the drive. */
const SYNCED_WRITES = process.platform === "linux" ? constants.O_DSYNC : 0;
const SECTOR = Buffer.alloc(SECTOR_BYTES);

const openFile = promisify(open);
const closeFile = promisify(close);
const statPath = promisify(stat);
const statFile = promisify(fstat);
const readFile = promisify(read);
const writeFile = promisify(write);
const syncFile = promisify(fdatasync);
const unlinkFile = promisify(unlink);

interface Segment {
  readonly number: number;
  readonly fd: number;
  /** The same file with `SYNCED_WRITES`. Zeros go through `fd`, because they need far fewer syncs than writes. */
  readonly frameFd: number;
  readonly inode: bigint;
  readonly bytes: number;
}

/** The first sector of a frame, which has its checksum. */
interface FrameStart {
  readonly offset: number;
  readonly bytes: Uint8Array;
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
  readonly #watch: DirectoryWatch;
  #current: Segment | undefined;
  /** The last frame of the current segment. */
  #last: FrameStart | undefined;
  /**
   * Resolves with undefined if the next segment could not be created. `#begin` then tries again and reports
   * the error.
   */
  #next: Promise<Segment | undefined> | undefined;

  constructor(options: SegmentFilesOptions) {
    this.#options = options;
    this.#watch = new DirectoryWatch(options.directory);
    const { segment, segmentBytes } = options.current;
    if (segment === 0) return;
    const fd = openSegment(this.#path(segment), 0);
    try {
      const inode = fstatSync(fd, { bigint: true }).ino;
      const frameFd = openSegment(this.#path(segment), SYNCED_WRITES);
      this.#current = { number: segment, fd, frameFd, inode, bytes: segmentBytes };
    } catch (error) {
      closeSync(fd);
      throw error;
    }
  }

  async write(to: SegmentWrite): Promise<void> {
    const { bytes, offset } = to;
    try {
      const { fd, frameFd } = to.offset === 0 ? await this.#begin(to) : this.#current!;
      // The full check runs beside the write, because each request to the thread pool would delay it.
      const [isInPlace] = await Promise.all([
        this.#isStillInPlace(fd) || this.#isInPlace(),
        this.#writeDurably(frameFd, to),
      ]);
      if (!isInPlace) {
        // A frame after a gap would count as damage in a copy that has overwritten the segment.
        await this.#fill(fd, offset, offset + bytes.length);
        throw wasReplaced(this.#path(to.segment));
      }
      this.#last = frameStart(bytes, offset);
    } catch (error) {
      throw toWriteError(error, this.#path(to.segment));
    }
    if (offset + bytes.length > to.segmentBytes / 2) this.#next ??= this.#prepare(to.segment + 1);
  }

  async #writeDurably(frameFd: number, { bytes, offset }: SegmentWrite): Promise<void> {
    const sinceMs = performance.now();
    await writeAll(frameFd, bytes, offset);
    if (SYNCED_WRITES === 0) await syncFile(frameFd);
    this.#options.onSync?.(performance.now() - sinceMs);
  }

  /** A cheaper `#isInPlace` for writes in quick succession. It reads only what the system has in memory. False if in doubt. */
  #isStillInPlace(fd: number): boolean {
    if (this.#last === undefined || !this.#watch.isUnchanged()) return false;
    const readBytes = readSync(fd, SECTOR, 0, SECTOR_BYTES, this.#last.offset);
    return readBytes === SECTOR_BYTES && SECTOR.equals(this.#last.bytes);
  }

  async #isInPlace(): Promise<boolean> {
    if (this.#current === undefined) return true;
    const { number, fd, inode } = this.#current;
    const [directory, hasLast] = await Promise.all([
      unlessGone(statPath(this.#options.directory)),
      hasFrame(fd, this.#last),
    ]);
    const found = await unlessGone(statPath(this.#path(number), { bigint: true }));
    if (!hasLast || found?.ino !== inode) return false;
    this.#watch.noteChecked(directory);
    return true;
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
      const readBytes = readSync(fd, bytes, 0, bytes.length, lastOffset);
      writeAllSync(fd, bytes.subarray(0, readBytes), lastOffset);
      fdatasyncSync(fd);
      this.#last = frameStart(bytes.subarray(0, readBytes), lastOffset);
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
    if (next) await closeSegment(next);
    if (this.#current) await closeSegment(this.#current);
    this.#current = undefined;
  }

  async #begin({ segment, segmentBytes }: SegmentWrite): Promise<Segment> {
    if (!(await this.#isInPlace())) throw wasReplaced(this.#path(segment - 1));
    let next = await this.#next;
    this.#next = undefined;
    next ??= await this.#make(segment, segmentBytes);
    if (next.bytes < segmentBytes) await this.#fill(next.fd, next.bytes, segmentBytes);
    const before = this.#current;
    this.#current = { ...next, bytes: segmentBytes };
    this.#last = undefined;
    if (before) await closeSegment(before);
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
    const fd = await openFile(path, SEGMENT_FLAGS | constants.O_CREAT | constants.O_EXCL, 0o600);
    try {
      await this.#fill(fd, 0, bytes);
      await system.syncInBackground(this.#options.directory);
      const inode = (await statFile(fd, { bigint: true })).ino;
      return { number, fd, frameFd: await openFile(path, SEGMENT_FLAGS | SYNCED_WRITES), inode, bytes };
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

function openSegment(path: string, flags: number): number {
  try {
    return openSync(path, SEGMENT_FLAGS | flags);
  } catch (error) {
    // Only the owner of a file may leave its time of access alone.
    if (systemErrorName(error) !== "EPERM") throw error;
    return openSync(path, constants.O_RDWR | flags);
  }
}

async function closeSegment({ fd, frameFd }: Segment): Promise<void> {
  await Promise.all([closeFile(fd), closeFile(frameFd)]);
}

function frameStart(frame: Uint8Array, offset: number): FrameStart {
  return { offset, bytes: Buffer.copyBytesFrom(frame, 0, SECTOR_BYTES) };
}

async function hasFrame(fd: number, start: FrameStart | undefined): Promise<boolean> {
  if (start === undefined) return true;
  const { length } = start.bytes;
  const { buffer, bytesRead } = await readFile(fd, Buffer.allocUnsafe(length), 0, length, start.offset);
  return bytesRead === length && buffer.equals(start.bytes);
}

async function unlessGone<T>(reading: Promise<T>): Promise<T | undefined> {
  try {
    return await reading;
  } catch (error) {
    if (systemErrorName(error) === "ENOENT") return undefined;
    throw error;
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
