/** A `TimelineFile` in memory. */
import type { LogIndex, MemberId } from "@lattice/raft";
import { decodeTimelines, type TimelineFile } from "../history/timeline-file.ts";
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

  incarnationCount(member: MemberId): number {
    return decodeTimelines(this.bytes).get(member)?.incarnations.length ?? 0;
  }

  /** Whether it shows a member further than a copy of that member's file, whose log ends at `index`. */
  isAheadOf(
    member: MemberId,
    copy: { readonly bytes: Uint8Array | undefined; readonly index: LogIndex },
  ): boolean {
    const known = decodeTimelines(this.bytes).get(member);
    const { incarnations = [] } = decodeTimelines(copy.bytes).get(member) ?? {};
    return known !== undefined && isAhead(known, { incarnations, index: copy.index });
  }
}
