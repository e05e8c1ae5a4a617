/** Records a simulation as a hash, which is equal for equal runs, and optionally as a readable timeline. */
import { createHash, type Hash } from "node:crypto";

export interface TimelineEntry {
  readonly atMs: number;
  readonly who: string;
  readonly text: string;
}

const TIMELINE_COUNT_MAX = 20_000;

export class Trace {
  readonly #hash: Hash = createHash("sha256");
  /** Text waits for the next packet, because each update of the hash is a native call. */
  #unhashed = "";
  readonly keepsTimeline: boolean;
  readonly #counts = new Map<string, number>();
  #timeline: TimelineEntry[] = [];

  constructor(options: { keepsTimeline: boolean }) {
    this.keepsTimeline = options.keepsTimeline;
  }

  /** Adds frequent events to the hash only. */
  note(atMs: number, text: string, bytes?: Uint8Array): void {
    this.#unhashed += `${atMs} ${text}\n`;
    if (bytes === undefined || bytes.length === 0) return;
    this.#hash.update(this.#unhashed).update(bytes);
    this.#unhashed = "";
  }

  tell(atMs: number, who: string, text: string): void {
    this.note(atMs, `${who}: ${text}`);
    if (!this.keepsTimeline) return;
    if (this.#timeline.length >= TIMELINE_COUNT_MAX)
      this.#timeline = this.#timeline.slice(TIMELINE_COUNT_MAX / 2);
    this.#timeline.push({ atMs, who, text });
  }

  /** Counts faults, messages and other events for the report. */
  count(what: string, by = 1): void {
    this.#counts.set(what, (this.#counts.get(what) ?? 0) + by);
  }

  get counts(): ReadonlyMap<string, number> {
    return this.#counts;
  }

  get timeline(): readonly TimelineEntry[] {
    return this.#timeline;
  }

  digest(): string {
    return this.#hash.copy().update(this.#unhashed).digest("hex").slice(0, 32);
  }
}
