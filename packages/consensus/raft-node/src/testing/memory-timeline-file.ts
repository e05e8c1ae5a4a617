/** A `TimelineFile` in memory. */
import type { LogIndex, MemberId } from "@lattice/raft";
import { decodeTimelineFile, type TimelineFile } from "../history/timeline-file.ts";
import { isAhead } from "../history/timeline.ts";

export class MemoryTimelineFile implements TimelineFile {
  readonly #disk: () => Promise<void>;
  bytes: Uint8Array | undefined;

  /** `disk`: a write waits for it, and fails if it fails. */
  constructor(disk: () => Promise<void> = async () => {}) {
    this.#disk = disk;
  }

  async read(): Promise<Uint8Array | undefined> {
    return this.bytes;
  }

  async write(bytes: Uint8Array): Promise<void> {
    await this.#disk();
    this.bytes = bytes;
  }

  /** Flips a bit, unless the file is missing or damaged. `place` is from 0 up to but not including 1. */
  rot(place: number): boolean {
    if (this.bytes === undefined || decodeTimelineFile(this.bytes).damage !== undefined) return false;
    const bit = Math.floor(place * 8 * this.bytes.length);
    this.bytes = this.bytes.map((byte, at) => (at === bit >> 3 ? byte ^ (1 << (bit & 7)) : byte));
    return true;
  }

  incarnationCount(member: MemberId): number {
    return decodeTimelineFile(this.bytes).timelines.get(member)?.incarnations.length ?? 0;
  }

  /** Whether it shows a member further than a copy of that member's file, whose log ends at `index`. */
  isAheadOf(
    member: MemberId,
    copy: { readonly bytes: Uint8Array | undefined; readonly index: LogIndex },
  ): boolean {
    const known = decodeTimelineFile(this.bytes).timelines.get(member);
    const { incarnations = [] } = decodeTimelineFile(copy.bytes).timelines.get(member) ?? {};
    return known !== undefined && isAhead(known, { incarnations, index: copy.index });
  }
}
