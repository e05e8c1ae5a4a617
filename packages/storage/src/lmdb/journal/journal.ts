/**
 * The journal beside an LMDB file, with everything durable that is not merged yet. A flush takes one write
 * and one sync, whereas a commit of LMDB takes two of each and copies every page that it touches.
 *
 * After each merge, the file is overwritten from its start. It grows in steps filled with zeros, so a sync
 * usually has no metadata to write.
 *
 * Invariants:
 * 1. The frames up to `bytes` are complete, have the current `generation`, and are chained to each other.
 * 2. The rest of the file is zeros, frames of earlier generations, or a frame that was never acknowledged.
 * 3. `generation` is one more than that of the last merge, which LMDB stores. So a fully merged journal is
 *    never replayed, whenever a crash happens.
 * 4. The last frame stays in the file until the next one is written, also after a merge. An older copy of the file lacks it.
 */
import {
  closeSync,
  fdatasyncSync,
  fstatSync,
  readFileSync,
  readSync,
  rmSync,
  statSync,
  writeSync,
} from "node:fs";
import { dirname } from "node:path";
import { LatticeError } from "@lattice/model";
import { system } from "@lattice/system";
import { JOURNAL_BYTES_MIN, JOURNAL_STEP_BYTES } from "../../limits.ts";
import { DataSync } from "./data-sync.ts";
import { toWriteError } from "../fault.ts";
import {
  CHECKSUM_AT,
  decodeHeader,
  decodeSections,
  encodeFrame,
  FIRST_CHAIN,
  isWhole,
  PAGE_BYTES,
  saltOf,
  type FrameHeader,
  type JournalSection,
} from "./journal-frame.ts";

export interface JournalOptions {
  readonly path: string;
  /** A descriptor of the file that the caller closes. Default: the journal opens one. */
  readonly fd?: number | undefined;
  readonly salt: Uint8Array;
  /** The generation of the last merge. */
  readonly mergedGeneration: number;
  /** Called with each section of the journal, in order. */
  readonly replay: (section: JournalSection) => void;
}

const CHECKSUM = Buffer.alloc(4);

export class Journal {
  readonly #path: string;
  readonly #salt: number;
  readonly #fd: number;
  readonly #ownsFd: boolean;
  #generation: number;
  #chain = FIRST_CHAIN;
  #bytes = 0;
  readonly #sync: DataSync;
  #fileBytes: number;
  readonly #inode: bigint;
  /** The position of the last frame, and the checksum that the file has there. Undefined without a frame. */
  #last: { readonly at: number; readonly checksum: number } | undefined;

  private constructor(options: JournalOptions) {
    this.#path = options.path;
    this.#salt = saltOf(options.salt);
    this.#generation = options.mergedGeneration + 1;
    this.#ownsFd = options.fd === undefined;
    this.#fd = options.fd ?? system.openPrivate(options.path, "update");
    this.#sync = new DataSync(this.#fd);
    const { size, ino } = fstatSync(this.#fd, { bigint: true });
    this.#fileBytes = Number(size);
    this.#inode = ino;
  }

  static open(options: JournalOptions): Journal {
    try {
      const journal = new Journal(options);
      try {
        if (journal.#fileBytes === 0) system.sync(dirname(options.path));
        else journal.#replay(options.replay);
        return journal;
      } catch (error) {
        journal.close();
        throw error;
      }
    } catch (error) {
      throw toWriteError(error, { file: options.path });
    }
  }

  get generation(): number {
    return this.#generation;
  }

  /** The size of the valid frames. */
  get bytes(): number {
    return this.#bytes;
  }

  /** False if the file was deleted, moved or replaced, or if a copy has overwritten it. */
  get isInPlace(): boolean {
    return (
      statSync(this.#path, { bigint: true, throwIfNoEntry: false })?.ino === this.#inode && this.hasLastFrame
    );
  }

  /** False if a copy has overwritten the file. */
  get hasLastFrame(): boolean {
    return this.#last === undefined || this.#checksumAt(this.#last.at) === this.#last.checksum;
  }

  /** Resolves when the sections are durable. Must not be called again before. */
  async append(sections: readonly JournalSection[]): Promise<void> {
    const place = { salt: this.#salt, generation: this.#generation, chain: this.#chain };
    const { bytes, checksum } = encodeFrame(sections, place);
    const end = this.#bytes + bytes.length;
    const before = this.#last;
    try {
      writeAll(this.#fd, bytes, this.#bytes);
      this.#last = { at: this.#bytes, checksum };
      if (end > this.#fileBytes) this.#grow(end);
      await this.#sync.run();
    } catch (error) {
      this.#last = this.#bytes === 0 ? undefined : before;
      this.#invalidateTail();
      throw toWriteError(error, { file: this.#path });
    }
    this.#bytes = end;
    this.#chain = checksum;
  }

  /** Must be called when everything in the journal is durable in LMDB under its generation. */
  restart(): void {
    this.#generation += 1;
    this.#chain = FIRST_CHAIN;
    this.#bytes = 0;
  }

  close(): void {
    if (this.#ownsFd) closeSync(this.#fd);
  }

  /** Returns 0 past the end of the file. */
  #checksumAt(at: number): number {
    const readBytes = readSync(this.#fd, CHECKSUM, 0, CHECKSUM.length, at + CHECKSUM_AT);
    return readBytes < CHECKSUM.length ? 0 : CHECKSUM.readUInt32BE();
  }

  /** Fills the file with zeros up to the next step, if there is space. The current frame does not need it. */
  #grow(end: number): void {
    this.#fileBytes = end;
    // A store with few writes keeps a small file.
    let step = JOURNAL_BYTES_MIN;
    while (step <= end) step += Math.min(step, JOURNAL_STEP_BYTES);
    try {
      writeAll(this.#fd, Buffer.alloc(step - end), end);
      this.#fileBytes = step;
    } catch {
      // The next frame reports the error if it persists.
    }
  }

  /** Overwrites a refused frame, so that a crash cannot restore it. Not synced, because the disk just failed. */
  #invalidateTail(): void {
    try {
      writeAll(this.#fd, Buffer.alloc(PAGE_BYTES), this.#bytes);
    } catch {
      // The frame is then incomplete, or returns like one whose acknowledgment was lost in a crash.
    }
  }

  #replay(apply: (section: JournalSection) => void): void {
    const file = readFileSync(this.#path);
    this.#refuseNewer(file);
    let last = 0;
    for (let frame = this.#nextWhole(file); frame; frame = this.#nextWhole(file)) {
      for (const section of decodeSections(file.subarray(frame.start, frame.payloadEnd))) apply(section);
      last = this.#bytes;
      this.#bytes = frame.end;
      this.#chain = frame.checksum;
    }
    this.#refuseDamage(file);
    if (this.#bytes > 0) this.#secure(file, last);
    this.#last = { at: last, checksum: this.#checksumAt(last) };
  }

  /**
   * Writes the last frame again and syncs it. The process that wrote it may have ended before the sync, or
   * the sync may have failed. The system would still return the frame, and would not write it to disk again.
   */
  #secure(file: Buffer, start: number): void {
    writeAll(this.#fd, file.subarray(start, this.#bytes), start);
    fdatasyncSync(this.#fd);
  }

  #nextWhole(file: Buffer): FrameHeader | undefined {
    const header = decodeHeader(file, this.#bytes);
    if (header?.generation !== this.#generation || header.chain !== this.#chain) return undefined;
    return isWhole(file, header, this.#salt) ? header : undefined;
  }

  /** One of the two files may come from a backup. */
  #refuseNewer(file: Buffer): void {
    const first = decodeHeader(file, 0);
    if (first && first.generation > this.#generation && isWhole(file, first, this.#salt)) {
      throw new LatticeError("corrupt", `${this.#path} is newer than the file it belongs to`);
    }
  }

  /**
   * Only the last frame can be incomplete after a crash, because each is written after the previous one is on
   * disk. So if a complete frame follows an invalid one, acknowledged data is damaged.
   */
  #refuseDamage(file: Buffer): void {
    for (let at = this.#bytes + PAGE_BYTES; at < file.length; at += PAGE_BYTES) {
      const header = decodeHeader(file, at);
      if (header?.generation === this.#generation && isWhole(file, header, this.#salt)) {
        throw new LatticeError("corrupt", `${this.#path} is damaged at byte ${this.#bytes}`, {
          details: { part: "journal" },
        });
      }
    }
  }
}

export function journalPath(path: string): string {
  return `${path.replace(/\.db$/, "")}.journal`;
}

export function removeJournal(path: string): void {
  rmSync(path, { force: true });
}

function writeAll(fd: number, bytes: Uint8Array, position: number): void {
  for (let done = 0; done < bytes.length;) {
    done += writeSync(fd, bytes, done, bytes.length - done, position + done);
  }
}
