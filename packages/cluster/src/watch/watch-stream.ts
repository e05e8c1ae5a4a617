/**
 * The watches of one call, and the responses to its client. If the client is too slow, nothing more is sent
 * until its buffer has space. Its watches then continue from the history.
 */
import { type EtcdError, EtcdErrors, etcdserverpb } from "@lattice/etcd-proto";
import { QUEUED_WATCH_BYTES_MAX, WATCH_FRAGMENT_BYTES } from "../limits.ts";
import type { HeaderWriter } from "../wire/header-writer.ts";
import type { WatchHub } from "./watch-hub.ts";
import { Watcher, type WatcherOptions } from "./watcher.ts";

/** The call to which responses are written. */
export interface WatchSink {
  send(message: Uint8Array): boolean;
  drained(): Promise<void>;
}

export interface WatchStreamOptions {
  readonly hub: WatchHub;
  readonly sink: WatchSink;
  readonly header: HeaderWriter;
  readonly term: () => number;
  /** Called if the history cannot be read. The call must then end. */
  readonly failed: (error: unknown) => void;
  /** Bytes that may be queued for the client before its watches lag. */
  readonly queuedBytesMax?: number;
}

/** etcd's messages, which its clients print. */
const EMPTY_RANGE = "mvcc: watcher range is empty";
const DUPLICATE_ID = "mvcc: duplicate watch ID provided on the WatchStream";

const ALL_WATCHES = -1n;
/** As in etcd, the error for a compacted start revision has no revision in its header. */
const NO_REVISION = 0;
const FRAGMENT = Uint8Array.of(0x38, 1);

export class WatchStream {
  readonly #options: WatchStreamOptions;
  readonly #watchers = new Map<bigint, Watcher>();
  readonly #lagging = new Set<Watcher>();
  #nextId = 0n;
  #isClosed = false;
  #isDraining = false;
  #queuedBytes = 0;
  #wantsProgress = false;

  constructor(options: WatchStreamOptions) {
    this.#options = options;
  }

  get isFull(): boolean {
    return this.#queuedBytes > (this.#options.queuedBytesMax ?? QUEUED_WATCH_BYTES_MAX);
  }

  /** `from` 0 starts with the next event. `id` 0 chooses a free id. */
  create(id: bigint, options: WatcherOptions): void {
    const { hub } = this.#options;
    const refusal = this.#refusal(id, options);
    if (refusal !== undefined) {
      this.#refuse(refusal);
      return;
    }
    const watcher = new Watcher(this, id === 0n ? this.#freeId() : id, options);
    if (options.from === 0) watcher.next = hub.revision + 1;
    this.#watchers.set(watcher.id, watcher);
    this.#control({ watchId: watcher.id, created: true });
    hub.begin(watcher);
  }

  /** Responds with a watch that was created and canceled at once. */
  refuse(why: EtcdError): void {
    this.#refuse(reasonOf(why));
  }

  /** Refuses a negative start revision, which etcd counts as compacted. */
  refuseStart(): void {
    this.#refuse(EtcdErrors.compacted[1]);
  }

  /** Cancels watches whose client may no longer read their keys. */
  recheck(): void {
    for (const watcher of [...this.#watchers.values()]) {
      const why = watcher.options.refusal?.();
      if (why === undefined) continue;
      this.#forget(watcher);
      this.#control({ watchId: watcher.id, canceled: true, cancelReason: reasonOf(why) });
    }
    this.#maybeReport();
  }

  cancel(id: bigint): void {
    const watcher = this.#watchers.get(id);
    if (watcher === undefined) return;
    this.#forget(watcher);
    this.#control({ watchId: id, canceled: true });
    this.#maybeReport();
  }

  /**
   * Reports the progress of all watches as soon as none lags. As in etcd, there is no report if the stream
   * has no watches, or if one begins in the future.
   */
  reportProgress(): void {
    this.#wantsProgress = true;
    this.#maybeReport();
  }

  /** Reports progress to each watch that wants it and received nothing since the last report. */
  reportIdle(): void {
    for (const watcher of this.#watchers.values()) {
      const isIdle = !watcher.wasTold && !this.#lagging.has(watcher) && this.#hasBegun(watcher);
      if (watcher.options.wantsProgress && isIdle) this.#control({ watchId: watcher.id });
      watcher.wasTold = false;
    }
  }

  /** Sends the pending events of a watch. */
  tell(watcher: Watcher): void {
    const revision = watcher.pendingTo;
    const isSplit = watcher.options.maySplit && watcher.pendingBytes > WATCH_FRAGMENT_BYTES;
    const events = isSplit ? this.#split(watcher) : watcher.takePending();
    if (events.length > 0) this.#send(this.#encode(watcher, revision, events));
    watcher.wasTold = true;
  }

  lags(watcher: Watcher): void {
    this.#lagging.add(watcher);
    if (!this.#isDraining) this.#options.hub.serve(this);
  }

  /** Lets one lagging watch catch up. Returns whether there is more to do and buffer space for it. */
  advance(): boolean {
    const [watcher] = this.#lagging;
    if (watcher === undefined || this.#isDraining) return false;
    this.#lagging.delete(watcher);
    try {
      this.#advance(watcher);
    } catch (error) {
      this.#lagging.clear();
      this.#wantsProgress = false;
      this.#options.failed(error);
    }
    this.#maybeReport();
    return this.#lagging.size > 0 && !this.#isDraining;
  }

  close(): void {
    this.#isClosed = true;
    for (const watcher of this.#watchers.values()) this.#options.hub.end(watcher);
    this.#watchers.clear();
    this.#lagging.clear();
  }

  #refusal(id: bigint, { range: { key, end } }: WatcherOptions): string | undefined {
    if (end !== undefined && end.length > 0 && Buffer.compare(key, end) >= 0) return EMPTY_RANGE;
    if (id !== 0n && this.#watchers.has(id)) return DUPLICATE_ID;
    return undefined;
  }

  #refuse(cancelReason: string): void {
    this.#control({ watchId: ALL_WATCHES, created: true, canceled: true, cancelReason });
  }

  #freeId(): bigint {
    while (this.#watchers.has(this.#nextId)) this.#nextId++;
    return this.#nextId++;
  }

  #forget(watcher: Watcher): void {
    this.#watchers.delete(watcher.id);
    this.#lagging.delete(watcher);
    this.#options.hub.end(watcher);
  }

  #advance(watcher: Watcher): void {
    const { hub } = this.#options;
    if (watcher.next < hub.firstRevision) {
      this.#forget(watcher);
      this.#control(
        { watchId: watcher.id, canceled: true, compactRevision: BigInt(hub.firstRevision) },
        NO_REVISION,
      );
      return;
    }
    // It queues up behind the others, so that all make progress.
    if (!hub.catchUp(watcher)) this.#lagging.add(watcher);
    if (watcher.hasPending) this.tell(watcher);
  }

  /**
   * Clients apply the report to all watches that they know. So it must follow the cancellation of a watch
   * that lagged, or that watch would seem to have missed nothing.
   */
  #maybeReport(): void {
    if (!this.#wantsProgress || this.#lagging.size > 0) return;
    this.#wantsProgress = false;
    const watchers = [...this.#watchers.values()];
    if (watchers.length > 0 && watchers.every((watcher) => this.#hasBegun(watcher)))
      this.#control({ watchId: ALL_WATCHES });
  }

  /** A client resumes after the revision of a report, so an earlier one would move its start back. */
  #hasBegun({ options }: Watcher): boolean {
    return options.from <= this.#options.hub.revision;
  }

  /** Sends all fragments except the last, and returns that one. */
  #split(watcher: Watcher): readonly Uint8Array[] {
    const revision = watcher.pendingTo;
    let fragment: Uint8Array[] = [];
    let bytes = 0;
    for (const event of watcher.takePending()) {
      if (bytes + event.length > WATCH_FRAGMENT_BYTES && fragment.length > 0) {
        this.#send(this.#encode(watcher, revision, [FRAGMENT, ...fragment]));
        fragment = [];
        bytes = 0;
      }
      fragment.push(event);
      bytes += event.length;
    }
    return fragment;
  }

  #encode(watcher: Watcher, revision: number, fields: readonly Uint8Array[]): Uint8Array {
    const { header, term } = this.#options;
    return Buffer.concat([header.field(revision, term()), watcher.idField, ...fields]);
  }

  #control(fields: Partial<etcdserverpb.WatchResponse>, revision: number = this.#options.hub.revision): void {
    const { header, term } = this.#options;
    const message = etcdserverpb.WatchResponse.create({
      header: header.message(revision, term()),
      ...fields,
    });
    this.#send(etcdserverpb.WatchResponse.toBinary(message));
  }

  #send(message: Uint8Array): void {
    if (this.#isClosed) return;
    const { sink } = this.#options;
    const hasRoom = sink.send(message);
    if (!hasRoom || this.#isDraining) this.#queuedBytes += message.length;
    if (hasRoom || this.#isDraining) return;
    this.#isDraining = true;
    void sink.drained().then(() => {
      this.#isDraining = false;
      this.#queuedBytes = 0;
      if (this.#lagging.size > 0) this.#options.hub.serve(this);
    });
  }
}

/** etcd uses grpc-go's text of the error here. */
function reasonOf(error: EtcdError): string {
  return `rpc error: code = ${GRPC_GO_CODES[error.code] ?? "Unknown"} desc = ${error.message}`;
}

const GRPC_GO_CODES: Readonly<Record<number, string>> = {
  3: "InvalidArgument",
  7: "PermissionDenied",
  16: "Unauthenticated",
};
