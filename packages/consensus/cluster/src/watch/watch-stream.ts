/**
 * The watches of one call, and the responses to its client. If the client is too slow, nothing more is sent
 * until its buffer has space. Its watches then continue from the history.
 */
import { type EtcdError, EtcdErrors, etcdserverpb } from "@lattice/etcd-proto";
import { GrpcCode, GrpcError, type AnswerParts } from "@lattice/grpc-front";
import { QUEUED_WATCH_BYTES_MAX, WATCH_FRAGMENT_BYTES } from "../limits.ts";
import type { HeaderWriter } from "../wire/header-writer.ts";
import { Fragments } from "./fragments.ts";
import { CompactedMeanwhile } from "./long-revisions.ts";
import type { WatchHub } from "./watch-hub.ts";
import { WatchOutput, type WatchSink } from "./watch-output.ts";
import {
  Watcher,
  type LongRevision,
  type WatcherOptions,
  type WatcherStream,
  type WholeRevisions,
} from "./watcher.ts";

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
const TOO_MANY = "this member has too many watches: cancel some, or use another member";
const CUT_BY_COMPACTION = "a compaction removed a large revision while it was sent: resume the watch";

export class WatchStream implements WatcherStream {
  readonly #options: WatchStreamOptions;
  readonly #watchers = new Map<bigint, Watcher>();
  readonly #output: WatchOutput;
  /** Watches that wait until the client has received more. */
  readonly #parked = new Set<Watcher>();
  /** Watches that have a long revision to send, in order. The first one is being sent. */
  readonly #long = new Map<Watcher, LongRevision>();
  #nextId = 0n;
  #isClosed = false;
  #wantsProgress = false;

  constructor(options: WatchStreamOptions) {
    this.#options = options;
    const { sink, queuedBytesMax = QUEUED_WATCH_BYTES_MAX } = options;
    this.#output = new WatchOutput({ sink, queuedBytesMax, onRoom: () => this.#resume() });
  }

  get isFull(): boolean {
    return this.#output.isFull;
  }

  /** Resolves when the client has received most of what was sent. */
  drained(): Promise<void> {
    return this.#output.drained();
  }

  /** `from` 0 starts with the next event. `id` 0 chooses a free id. */
  create(id: bigint, options: WatcherOptions): void {
    const { hub } = this.#options;
    if (this.#isClosed) return;
    const refusal = this.#refusal(id, options);
    if (refusal !== undefined) {
      this.#refuse(refusal);
      return;
    }
    const watcher = new Watcher(this, id === 0n ? this.#freeId() : id, options);
    if (options.from === 0) watcher.next = hub.revision + 1;
    this.#watchers.set(watcher.id, watcher);
    hub.begin(watcher);
    this.#control({ watchId: watcher.id, created: true });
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
    this.reportIfCurrent();
  }

  cancel(id: bigint): void {
    const watcher = this.#watchers.get(id);
    if (watcher === undefined) return;
    this.#forget(watcher);
    this.#control({ watchId: id, canceled: true });
    this.reportIfCurrent();
  }

  /**
   * Reports the progress of all watches as soon as none lags. As in etcd, there is no report if the stream
   * has no watches, or if one begins in the future.
   */
  reportProgress(): void {
    this.#wantsProgress = true;
    this.#options.hub.setWaiting(this, true);
    this.reportIfCurrent();
  }

  /** Reports progress to each watch that wants it and received nothing since the last report. */
  reportIdle(): void {
    for (const watcher of this.#watchers.values()) {
      const isIdle = !watcher.wasSent && this.#options.hub.isCurrent(watcher) && this.#hasBegun(watcher);
      if (watcher.options.wantsProgress && isIdle) this.#control({ watchId: watcher.id });
      watcher.wasSent = false;
    }
  }

  /**
   * Clients apply the report to all watches that they know. So it must follow the cancellation of a watch
   * that lagged, or that watch would seem to have missed nothing.
   */
  reportIfCurrent(): void {
    const { hub } = this.#options;
    if (!this.#wantsProgress || this.#parked.size > 0) return;
    for (const watcher of this.#watchers.values()) if (!hub.isCurrent(watcher)) return;
    this.#wantsProgress = false;
    hub.setWaiting(this, false);
    if (this.#watchers.size > 0 && this.#watchers.values().every((watcher) => this.#hasBegun(watcher)))
      this.#control({ watchId: ALL_WATCHES });
  }

  tell(watcher: Watcher, { revision, events, bytes }: WholeRevisions): void {
    watcher.wasSent = true;
    const head = this.#head(watcher, revision);
    if (!watcher.options.maySplit || bytes <= WATCH_FRAGMENT_BYTES) {
      this.#output.send(Buffer.concat([...head, ...events]));
      return;
    }
    const fragments = new Fragments(head);
    for (const event of events) {
      const full = fragments.add(event);
      if (full !== undefined) this.#output.send(Buffer.concat(full));
    }
    this.#output.send(Buffer.concat(fragments.last()));
  }

  /** Takes a watch that has left its scan. It continues after the revision was sent. */
  tellLong(watcher: Watcher, long: LongRevision): void {
    this.#long.set(watcher, long);
    if (this.#long.size === 1) this.#sendAllLong().catch((error: unknown) => this.fail(error));
  }

  /** Takes a watch that has left its scan because the stream is full. */
  park(watcher: Watcher): void {
    this.#parked.add(watcher);
  }

  /** Ends a watch whose next revision is gone. */
  compacted(watcher: Watcher, firstRevision: number): void {
    this.#forget(watcher);
    this.#control(
      { watchId: watcher.id, canceled: true, compactRevision: BigInt(firstRevision) },
      NO_REVISION,
    );
  }

  fail(error: unknown): void {
    this.close();
    const isCut = error instanceof CompactedMeanwhile;
    this.#options.failed(isCut ? new GrpcError(GrpcCode.UNAVAILABLE, CUT_BY_COMPACTION) : error);
  }

  close(): void {
    this.#isClosed = true;
    this.#wantsProgress = false;
    this.#output.close();
    this.#options.hub.setWaiting(this, false);
    for (const watcher of this.#watchers.values()) this.#forget(watcher);
  }

  #refusal(id: bigint, { range: { key, end } }: WatcherOptions): string | undefined {
    if (end !== undefined && end.length > 0 && Buffer.compare(key, end) >= 0) return EMPTY_RANGE;
    if (id !== 0n && this.#watchers.has(id)) return DUPLICATE_ID;
    return this.#options.hub.admits() ? undefined : TOO_MANY;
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
    this.#parked.delete(watcher);
    this.#options.hub.end(watcher);
  }

  #resume(): void {
    for (const watcher of this.#parked) this.#options.hub.resume(watcher);
    this.#parked.clear();
  }

  async #sendAllLong(): Promise<void> {
    const { hub } = this.#options;
    using _ = hub.longRevisions.use();
    for (const [watcher, long] of this.#long) {
      await this.#output.drained();
      // An outdated revision is measured again, or the watch ends as compacted.
      if (this.#has(watcher) && !(await hub.longRevisions.isOutdated(long)) && this.#has(watcher)) {
        await this.#output.sendLong(this.#longResponses(watcher, long));
        watcher.next = long.revision + 1;
        watcher.wasSent = true;
      }
      this.#long.delete(watcher);
      if (this.#has(watcher)) hub.resume(watcher);
    }
  }

  async *#longResponses(watcher: Watcher, long: LongRevision): AsyncGenerator<AnswerParts> {
    const head = this.#head(watcher, long.revision);
    const parts = this.#options.hub.longRevisions.parts(watcher, long);
    if (!watcher.options.maySplit) {
      yield { length: lengthOf(head) + long.bytes, parts: chain(head, parts) };
      return;
    }
    const fragments = new Fragments(head);
    for await (const part of parts) {
      const full = fragments.add(part);
      if (full !== undefined) yield { length: lengthOf(full), parts: full };
    }
    yield { length: lengthOf(fragments.last()), parts: fragments.last() };
  }

  #has(watcher: Watcher): boolean {
    return this.#watchers.get(watcher.id) === watcher;
  }

  /** A client resumes after the revision of a report, so an earlier one would move its start back. */
  #hasBegun({ options }: Watcher): boolean {
    return options.from <= this.#options.hub.revision;
  }

  /** The fields of a response that come before its events. */
  #head(watcher: Watcher, revision: number): readonly Uint8Array[] {
    const { header, term } = this.#options;
    return [header.field(revision, term()), watcher.idField];
  }

  #control(fields: Partial<etcdserverpb.WatchResponse>, revision: number = this.#options.hub.revision): void {
    const { header, term } = this.#options;
    const message = etcdserverpb.WatchResponse.create({
      header: header.message(revision, term()),
      ...fields,
    });
    this.#output.send(etcdserverpb.WatchResponse.toBinary(message));
  }
}

async function* chain(
  head: readonly Uint8Array[],
  rest: AsyncIterable<Uint8Array>,
): AsyncGenerator<Uint8Array> {
  yield Buffer.concat(head);
  yield* rest;
}

function lengthOf(parts: readonly Uint8Array[]): number {
  return parts.reduce((sum, { length }) => sum + length, 0);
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
