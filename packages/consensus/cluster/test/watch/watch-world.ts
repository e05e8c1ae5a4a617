/** A watch hub with its history in memory, and clients that can stop receiving. */
import { setImmediate as nextTurn } from "node:timers/promises";
import { etcdserverpb, mvccpb } from "@lattice/etcd-proto";
import { isBefore, type KeyEvent, type Position } from "../../src/watch/key-event.ts";
import type { KeyRange } from "../../src/watch/range-index.ts";
import { WatchHub, type WatchHubLimits } from "../../src/watch/watch-hub.ts";
import type { WatchSink } from "../../src/watch/watch-output.ts";
import { WatchStream } from "../../src/watch/watch-stream.ts";
import type { WatcherOptions } from "../../src/watch/watcher.ts";
import { HeaderWriter } from "../../src/wire/header-writer.ts";

const { WatchResponse } = etcdserverpb;
const { PUT, DELETE } = mvccpb.Event_EventType;

export const ALL: WatcherOptions = {
  range: { key: Buffer.from("a"), end: Buffer.from("z") },
  from: 0,
  wantsPuts: true,
  wantsDeletes: true,
  wantsPrevious: false,
  wantsProgress: false,
  maySplit: false,
};

/** A value that costs a whole step, so that scans pause after it. */
export const HEAVY = "heavy";

export interface Change {
  readonly key: string;
  /** Undefined for a deletion. */
  readonly value: string | undefined;
}

class WorldEvent implements KeyEvent {
  readonly revision: number;
  readonly sub: number;
  readonly key: Uint8Array;
  readonly isDelete: boolean;
  readonly sizeBytes: number;
  readonly #encoded = new Map<boolean, Uint8Array>();
  readonly #world: WatchWorld;
  readonly #value: string | undefined;
  readonly #before: string | undefined;

  constructor(
    world: WatchWorld,
    { revision, sub, key, value }: Position & Change,
    before: string | undefined,
  ) {
    this.#world = world;
    this.sub = sub;
    this.sizeBytes = value === HEAVY ? 8 << 20 : key.length + (value?.length ?? 0);
    this.revision = revision;
    this.key = Buffer.from(key);
    this.isDelete = value === undefined;
    this.#value = value;
    this.#before = before;
  }

  encoded(wantsPrevious: boolean): Uint8Array {
    this.#world.offerCount += 1;
    const withPrevious = wantsPrevious && this.revision > this.#world.firstRevision;
    if (!this.#encoded.has(withPrevious)) this.#encoded.set(withPrevious, this.#encode(withPrevious));
    return this.#encoded.get(withPrevious)!;
  }

  #encode(withPrevious: boolean): Uint8Array {
    const kv = mvccpb.KeyValue.create({
      key: this.key,
      modRevision: BigInt(this.revision),
      value: Buffer.from(this.#value ?? ""),
    });
    const prevKv =
      withPrevious && this.#before !== undefined
        ? mvccpb.KeyValue.create({ key: this.key, value: Buffer.from(this.#before) })
        : undefined;
    const event = mvccpb.Event.create({ type: this.isDelete ? DELETE : PUT, kv, prevKv });
    return WatchResponse.toBinary(WatchResponse.create({ events: [event] }));
  }
}

export class WatchWorld {
  readonly hub: WatchHub;
  /** The number of events read from the history. */
  readCount = 0;
  /** How often a watch took an event. */
  offerCount = 0;
  isOpen = true;
  #events: KeyEvent[] = [];
  readonly #header = new HeaderWriter({ clusterId: 1, memberId: 2 });
  readonly #values = new Map<string, string>();
  #firstRevision = 1;
  #revision = 1;

  constructor(limits?: WatchHubLimits) {
    this.hub = new WatchHub(this, this.#revision, limits);
  }

  *events(from: Position): Generator<KeyEvent> {
    if (!this.isOpen) throw new Error("the state is closed");
    let at = 0;
    let end = this.#events.length;
    while (at < end) {
      const middle = (at + end) >>> 1;
      if (isBefore(this.#events[middle]!, from)) at = middle + 1;
      else end = middle;
    }
    for (; at < this.#events.length; at++) {
      this.readCount += 1;
      yield this.#events[at]!;
    }
  }

  get revision(): number {
    return this.#revision;
  }

  get firstRevision(): number {
    return this.#firstRevision;
  }

  /** Applies revisions, given as lists of changes, and publishes them together. */
  apply(changes: readonly (readonly Change[])[]): void {
    const events = changes.flatMap((each) => this.#change(each));
    this.hub.publish(events, this.#revision);
  }

  /** Applies revisions as a snapshot does, without publishing them. */
  replace(changes: readonly (readonly Change[])[]): void {
    for (const each of changes) this.#change(each);
    this.hub.replaced(this.#revision);
  }

  compact(revision: number): void {
    this.#firstRevision = Math.max(this.#firstRevision, Math.min(revision, this.#revision));
    this.#events = this.#events.filter((event) => event.revision >= this.#firstRevision);
  }

  client(queuedBytesMax?: number): WatchClient {
    return new WatchClient(
      (sink, failed) =>
        new WatchStream({
          hub: this.hub,
          sink,
          header: this.#header,
          term: () => 3,
          ...(queuedBytesMax === undefined ? {} : { queuedBytesMax }),
          failed,
        }),
    );
  }

  #change(changes: readonly Change[]): KeyEvent[] {
    this.#revision += 1;
    const events = changes.map(
      (change, sub) =>
        new WorldEvent(this, { revision: this.#revision, sub, ...change }, this.#values.get(change.key)),
    );
    for (const { key, value } of changes) {
      if (value === undefined) this.#values.delete(key);
      else this.#values.set(key, value);
    }
    for (const event of events) this.#events.push(event);
    return events;
  }
}

/** Receives everything unless `isTaking` is false. */
export class WatchClient {
  readonly stream: WatchStream;
  readonly responses: etcdserverpb.WatchResponse[] = [];
  /** Why the stream ended. */
  failure: unknown;
  /** Includes the parts of a response that is not complete yet. */
  receivedBytes = 0;
  #isTaking = true;
  #drained: (() => void)[] = [];

  constructor(open: (sink: WatchSink, failed: (error: unknown) => void) => WatchStream) {
    const drained = (): Promise<void> =>
      this.#isTaking ? Promise.resolve() : new Promise((resolve) => this.#drained.push(resolve));
    const sink: WatchSink = {
      send: (message) => {
        this.receivedBytes += message.length;
        this.responses.push(WatchResponse.fromBinary(message));
        return this.#isTaking;
      },
      sendLong: async ({ length, parts }) => {
        const received: Uint8Array[] = [];
        for await (const part of parts) {
          received.push(part);
          this.receivedBytes += part.length;
          await drained();
        }
        const message = Buffer.concat(received);
        if (message.length !== length) throw new Error("a message is not as long as it was said to be");
        this.responses.push(WatchResponse.fromBinary(message));
      },
      drained,
    };
    this.stream = open(sink, (error) => (this.failure = error));
  }

  set isTaking(value: boolean) {
    this.#isTaking = value;
    if (value) for (const resolve of this.#drained.splice(0)) resolve();
  }

  of(id: bigint): etcdserverpb.WatchResponse[] {
    return this.responses.filter(({ watchId }) => watchId === id);
  }
}

export function isIn({ key: from, end }: KeyRange, key: Uint8Array): boolean {
  if (end === undefined) return Buffer.compare(from, key) === 0;
  return Buffer.compare(from, key) <= 0 && (end.length === 0 || Buffer.compare(key, end) < 0);
}

/** Waits until all pending work is done. */
export async function settle(): Promise<void> {
  for (let turn = 0; turn < 30; turn++) await nextTurn();
}

/** Returns the number of turns that it waited. `each` runs after each of them. */
export async function turnsUntil(isDone: () => boolean, each: () => void = () => {}): Promise<number> {
  let turns = 0;
  for (; !isDone(); turns++) {
    if (turns > 100_000) throw new Error("the watches make no progress");
    await nextTurn();
    each();
  }
  return turns;
}
