import type { EtcdError } from "@lattice/etcd-proto";
import { VARINT64_BYTES_MAX, writeVarint64 } from "@lattice/mvcc";
import type { KeyEvent } from "./key-event.ts";
import type { KeyRange } from "./range-index.ts";

export interface WatcherOptions {
  readonly range: KeyRange;
  /** The first revision to report, or 0 for the next one. */
  readonly from: number;
  readonly wantsPuts: boolean;
  readonly wantsDeletes: boolean;
  readonly wantsPrevious: boolean;
  readonly wantsProgress: boolean;
  readonly maySplit: boolean;
  /** Returns an error if the client may no longer read these keys. Default: it always may. */
  readonly refusal?: () => EtcdError | undefined;
}

/** The events of a watch in a revision that is too large to hold. They are measured, and read again to send them. */
export interface LongRevision {
  readonly revision: number;
  readonly firstSub: number;
  lastSub: number;
  bytes: number;
  /** The first revision of the history when they were measured. */
  readonly firstRevision: number;
}

/** The encoded events of whole revisions, up to `revision`. */
export interface WholeRevisions {
  readonly revision: number;
  readonly events: readonly Uint8Array[];
  readonly bytes: number;
}

/** The stream of a watch, as the scans and the hub use it. */
export interface WatcherStream {
  readonly isFull: boolean;
  tell(watcher: Watcher, whole: WholeRevisions): void;
  tellLong(watcher: Watcher, long: LongRevision): void;
  park(watcher: Watcher): void;
  compacted(watcher: Watcher, firstRevision: number): void;
  reportIfCurrent(): void;
  fail(error: unknown): void;
}

const WATCH_ID = 0x10;

/** One watch of a stream, its position, and the events that were collected for it but not sent yet. */
export class Watcher {
  readonly id: bigint;
  /** The encoded field `watch_id` of its responses. */
  readonly idField: Uint8Array;
  readonly stream: WatcherStream;
  readonly options: WatcherOptions;
  /** Undefined while it waits for its client. */
  scan: { delete(watcher: Watcher): void } | undefined;
  /** Earlier revisions were sent or are not wanted. Its scan may have found nothing in later ones. */
  next: number;
  /** Whether anything was sent since the last progress report. */
  wasSent = false;
  #events: Uint8Array[] = [];
  /** The revisions of the first pending event, and of the last one that is known to be whole. */
  #from = 0;
  #wholeTo = 0;
  #wholeCount = 0;
  #wholeBytes = 0;
  /** The revision that may get more events, or 0. */
  #openRevision = 0;
  #openSub = 0;
  #openBytes = 0;
  #long: LongRevision | undefined;

  constructor(stream: WatcherStream, id: bigint, options: WatcherOptions) {
    this.stream = stream;
    this.id = id;
    this.options = options;
    this.next = options.from;
    this.idField = encodeIdField(id);
  }

  wants({ isDelete }: KeyEvent): boolean {
    return isDelete ? this.options.wantsDeletes : this.options.wantsPuts;
  }

  get hasPending(): boolean {
    return this.#events.length > 0 || this.#long !== undefined;
  }

  get wholeBytes(): number {
    return this.#wholeBytes;
  }

  get openBytes(): number {
    return this.#openBytes;
  }

  /** If it is set, the watch holds no events. */
  get long(): LongRevision | undefined {
    return this.#long;
  }

  /** Notes that all revisions before this one are whole. */
  reach(revision: number): void {
    if (this.#openRevision === 0 || this.#openRevision >= revision) return;
    this.#wholeTo = this.#openRevision;
    this.#wholeCount = this.#events.length;
    this.#wholeBytes += this.#openBytes;
    this.#openRevision = this.#openBytes = 0;
  }

  /** `reach` must have been called with the revision of the event. */
  add({ revision, sub }: KeyEvent, encoded: Uint8Array): void {
    if (this.#long !== undefined) {
      this.#long.lastSub = sub;
      this.#long.bytes += encoded.length;
      return;
    }
    if (this.#events.length === 0) this.#from = revision;
    if (this.#openRevision === 0) {
      this.#openRevision = revision;
      this.#openSub = sub;
    }
    this.#events.push(encoded);
    this.#openBytes += encoded.length;
  }

  /** Only measures the revision of its last event from now on. It must hold no whole revisions. */
  measure({ revision, sub: lastSub }: KeyEvent, firstRevision: number): void {
    const long = { revision, firstSub: this.#openSub, lastSub, bytes: this.#openBytes, firstRevision };
    this.rewind(revision);
    this.#long = long;
  }

  takeWhole(): WholeRevisions {
    const events = this.#events;
    const whole = { revision: this.#wholeTo, events, bytes: this.#wholeBytes };
    this.#events = this.#wholeCount === events.length ? [] : events.splice(this.#wholeCount);
    this.#from = this.#openRevision;
    this.#wholeCount = this.#wholeBytes = 0;
    this.next = this.#wholeTo + 1;
    return whole;
  }

  /** Drops pending events. The watch continues with the first of them, or with `revision` if it has none. */
  rewind(revision: number): void {
    this.next = this.hasPending ? this.#from : Math.max(this.next, revision);
    this.#events = [];
    this.#long = undefined;
    this.#wholeCount = this.#wholeBytes = this.#openRevision = this.#openBytes = 0;
  }
}

/** Returns nothing for id 0, as protobuf omits zeros. */
function encodeIdField(id: bigint): Uint8Array {
  const out = new Uint8Array(1 + VARINT64_BYTES_MAX);
  out[0] = WATCH_ID;
  return out.subarray(0, id === 0n ? 0 : writeVarint64(out, 1, id));
}
