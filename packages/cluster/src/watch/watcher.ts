import type { EtcdError } from "@lattice/etcd-proto";
import { VARINT64_BYTES_MAX, writeVarint64 } from "@lattice/mvcc";
import type { KeyEvent } from "./key-event.ts";
import type { KeyRange } from "./range-index.ts";
import type { WatchStream } from "./watch-stream.ts";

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

const WATCH_ID = 0x10;

/** One watch of a stream, and its position. */
export class Watcher {
  readonly id: bigint;
  /** The encoded field `watch_id` of its responses. */
  readonly idField: Uint8Array;
  readonly stream: WatchStream;
  readonly options: WatcherOptions;
  /** Earlier revisions were sent or are not wanted. A synced watch may also have received later ones. */
  next: number;
  /** Whether anything was sent since the last progress report. */
  wasTold = false;
  #pending: Uint8Array[] = [];
  pendingBytes = 0;
  #pendingFrom = 0;
  pendingTo = 0;

  constructor(stream: WatchStream, id: bigint, options: WatcherOptions) {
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
    return this.#pending.length > 0;
  }

  add(event: KeyEvent, revision: number): void {
    const bytes = event.encoded(this.options.wantsPrevious);
    if (this.#pending.length === 0) this.#pendingFrom = revision;
    this.#pending.push(bytes);
    this.pendingBytes += bytes.length;
    this.pendingTo = revision;
  }

  /** Returns all pending events, up to revision `pendingTo`. */
  takePending(): Uint8Array[] {
    const pending = this.#pending;
    this.#pending = [];
    this.pendingBytes = 0;
    this.next = this.pendingTo + 1;
    return pending;
  }

  /** Drops pending events. The watch reads them from the history later. */
  dropPending(): void {
    if (this.#pending.length === 0) return;
    this.#pending = [];
    this.pendingBytes = 0;
    this.next = this.#pendingFrom;
  }
}

/** Returns nothing for id 0, as protobuf omits zeros. */
function encodeIdField(id: bigint): Uint8Array {
  const out = new Uint8Array(1 + VARINT64_BYTES_MAX);
  out[0] = WATCH_ID;
  return out.subarray(0, id === 0n ? 0 : writeVarint64(out, 1, id));
}
