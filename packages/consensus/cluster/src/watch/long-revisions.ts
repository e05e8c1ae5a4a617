/**
 * Reads the events of a revision that is too large to hold, in parts and at the pace of each client. Watches that
 * select the same events share the latest parts.
 */
import { bytesKey } from "@lattice/model";
import { SHARED_PART_BYTES_MAX, WATCH_PART_BYTES } from "../limits.ts";
import type { WatchHistory } from "./key-history.ts";
import { contains } from "./range-index.ts";
import type { LongRevision, Watcher } from "./watcher.ts";
import { STEP_WORK, workOfReading } from "./work.ts";

interface Part {
  /** Whole encoded events. */
  readonly bytes: Uint8Array;
  readonly nextSub: number;
}

/** The memory of a shared part beside its bytes and its name. */
const PART_OVERHEAD_BYTES = 256;

/** A compaction removed events, or their previous values, after they were measured. */
export class CompactedMeanwhile extends Error {}

export class LongRevisions {
  readonly #history: WatchHistory;
  readonly #turn: () => Promise<void>;
  readonly #shared = new Map<string, Part>();
  #sharedBytes = 0;
  #userCount = 0;

  /** `turn` resolves when the caller may read the history for one step. */
  constructor(history: WatchHistory, turn: () => Promise<void>) {
    this.#history = history;
    this.#turn = turn;
  }

  /** Keeps the shared parts until the result is disposed. */
  use(): Disposable {
    this.#userCount += 1;
    return {
      [Symbol.dispose]: () => {
        if (--this.#userCount === 0) this.#shrinkTo(0);
      },
    };
  }

  /** Resolves with whether a compaction may have changed the events since they were measured. */
  async isOutdated({ revision, firstRevision: then }: LongRevision): Promise<boolean> {
    await this.#turn();
    const now = this.#history.firstRevision;
    return now > revision || (now === revision && then < revision);
  }

  /** Yields `long.bytes` in all, or throws `CompactedMeanwhile`. */
  async *parts(watcher: Watcher, long: LongRevision): AsyncGenerator<Uint8Array> {
    const selection = nameOf(watcher);
    let leftBytes = long.bytes;
    for (let sub = long.firstSub; sub <= long.lastSub;) {
      await this.#turn();
      const { firstRevision } = this.#history;
      if (firstRevision > long.revision) throw new CompactedMeanwhile();
      const name = `${long.revision} ${sub} ${firstRevision === long.revision} ${selection}`;
      const { bytes, nextSub } = this.#shared.get(name) ?? this.#share(name, this.#read(watcher, long, sub));
      sub = nextSub;
      leftBytes -= bytes.length;
      if (sub > long.lastSub ? leftBytes !== 0 : leftBytes <= 0) throw new CompactedMeanwhile();
      if (bytes.length > 0) yield bytes;
    }
  }

  #read(watcher: Watcher, { revision, lastSub }: LongRevision, sub: number): Part {
    const { range, wantsPrevious } = watcher.options;
    const events: Uint8Array[] = [];
    let bytes = 0;
    let work = 0;
    for (const event of this.#history.events({ revision, sub })) {
      if (event.revision > revision || event.sub > lastSub) break;
      const encoded =
        watcher.wants(event) && contains(range, event.key) ? event.encoded(wantsPrevious) : NONE;
      if (work >= STEP_WORK || (bytes > 0 && bytes + encoded.length > WATCH_PART_BYTES))
        return { bytes: Buffer.concat(events), nextSub: event.sub };
      events.push(encoded);
      bytes += encoded.length;
      work += workOfReading(event);
    }
    return { bytes: Buffer.concat(events), nextSub: lastSub + 1 };
  }

  #share(name: string, part: Part): Part {
    this.#shrinkTo(SHARED_PART_BYTES_MAX);
    this.#shared.set(name, part);
    this.#sharedBytes += memoryOf(name, part);
    return part;
  }

  #shrinkTo(bytesMax: number): void {
    for (const [name, part] of this.#shared) {
      if (this.#sharedBytes <= bytesMax) return;
      this.#shared.delete(name);
      this.#sharedBytes -= memoryOf(name, part);
    }
  }
}

const NONE = new Uint8Array();

function memoryOf(name: string, { bytes }: Part): number {
  return PART_OVERHEAD_BYTES + name.length + bytes.length;
}

function nameOf({ options: { range, wantsPuts, wantsDeletes, wantsPrevious } }: Watcher): string {
  const keys = [bytesKey(range.key), range.end && bytesKey(range.end)];
  return JSON.stringify([...keys, wantsPuts, wantsDeletes, wantsPrevious]);
}
