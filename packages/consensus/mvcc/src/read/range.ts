/**
 * Reads keys with all options of a `RangeRequest`, like etcd:
 *
 *  1. `count` includes all keys in the range at the revision, regardless of `limit` and the bounds on revisions.
 *  2. `limit` applies after filtering by revision and sorting. Exception: with a sort target but neither a sort order nor
 *     bounds, it applies first (to one key more), and the result is sorted in ascending order.
 *  3. Equal versions are in ascending order of their keys.
 */
import { EtcdError, etcdserverpb, type mvccpb } from "@lattice/etcd-proto";
import { compareBytes } from "@lattice/model";
import { FoundKeyValues } from "./found-key-values.ts";
import { keyRange, rangeAfter, type KeyRange } from "../key-range.ts";
import { decodeKeyValue, encodeKeyValue, toMessage } from "../format/key-value.ts";
import { fieldOf, keyValuesIn } from "../format/key-value-fields.ts";
import { BYTES_PER_STEP, KEYS_IN_FIRST_STEP, KEYS_PER_STEP } from "../limits.ts";
import { LongRange } from "./long-range.ts";
import { withoutValue, type Reading, type Version } from "./reading.ts";
import { responseHeader } from "../response-header.ts";
import { sortInSteps } from "./sort-in-steps.ts";

const { RangeRequest_SortOrder: SortOrder, RangeRequest_SortTarget: SortTarget } = etcdserverpb;

type RangeRequest = etcdserverpb.RangeRequest;

export interface RangeResult {
  /** The current revision, not the one that was read. */
  readonly revision: number;
  /** The encoded `kvs` of a `RangeResponse`, in parts. `keyValuesIn` takes them apart. */
  readonly fields: readonly Uint8Array[];
  readonly more: boolean;
  readonly count: number;
}

export function range(reading: Reading, request: RangeRequest): RangeResult | EtcdError {
  const steps = rangeInSteps(() => reading, request, Infinity);
  for (;;) {
    const { done, value } = steps.next();
    if (done) return value as RangeResult | EtcdError;
  }
}

/** See `KeySpace.rangeInSteps`. `open` returns the current state. */
export function* rangeInSteps(
  open: () => Reading,
  request: RangeRequest,
  heldBytesMax: number,
): Generator<void, RangeResult | LongRange | EtcdError> {
  for (;;) {
    const reading = open();
    const revision = revisionOf(reading, request.revision);
    if (revision instanceof EtcdError) return revision;
    const options = { open, request, revision, heldBytesMax };
    if (request.rangeEnd.length === 0) return rangeOfOne(reading, options);
    const result = yield* new RangeRead(reading, options).run();
    if (result !== undefined) return result;
  }
}

/** Returns the revision to read, or a refusal. */
function revisionOf(reading: Reading, wanted: bigint): number | EtcdError {
  if (wanted > BigInt(reading.revision)) return EtcdError.of("futureRev");
  const revision = wanted <= 0n ? reading.revision : Number(wanted);
  return revision < reading.compactRevision ? EtcdError.of("compacted") : revision;
}

export function rangeResponse(result: RangeResult): etcdserverpb.RangeResponse {
  return {
    header: responseHeader(result.revision),
    kvs: keyValuesIn(result.fields).map(messageOf),
    more: result.more,
    count: BigInt(result.count),
  };
}

export function messageOf(keyValue: Uint8Array): mvccpb.KeyValue {
  return toMessage(decodeKeyValue(keyValue));
}

/** A fast path for single keys, where sorting and limits do not matter. */
function rangeOfOne(reading: Reading, options: RangeReadOptions): RangeResult | LongRange {
  const { request, revision, heldBytesMax } = options;
  const row = reading.row(request.key);
  const version = row && reading.versionAt(request.key, row, revision);
  const isWanted = version !== undefined && !request.countOnly && isWithinBounds(version, request);
  const current = reading.revision;
  if (!isWanted) return { revision: current, fields: [], more: false, count: version === undefined ? 0 : 1 };
  const keyValue = keyValueFor(reading, version, request);
  if (keyValue.length <= heldBytesMax)
    return { revision: current, fields: [fieldOf(keyValue)], more: false, count: 1 };
  const found = new FoundKeyValues(heldBytesMax);
  found.add(version.location, keyValue);
  return longRange(found, { revision: current, more: false, count: 1 }, options);
}

function longRange(
  { locations, fieldBytes }: FoundKeyValues,
  rest: Omit<RangeResult, "fields">,
  { open, request, revision: readRevision }: RangeReadOptions,
): LongRange {
  const { keysOnly } = request;
  return new LongRange({
    ...rest,
    open,
    range: keyRange(request),
    keysOnly,
    readRevision,
    locations,
    fieldBytes,
  });
}

function keyValueFor(reading: Reading, version: Version, { keysOnly }: RangeRequest): Uint8Array {
  return keysOnly ? encodeKeyValue(withoutValue(version)) : reading.keyValueOf(version);
}

interface RangeReadOptions {
  /** Returns the current state. */
  readonly open: () => Reading;
  readonly request: RangeRequest;
  readonly revision: number;
  /** The maximum size of a result in memory. */
  readonly heldBytesMax: number;
}

/** `value` is set for a sort by it. */
type Sortable = Version & { readonly value?: Uint8Array };

class RangeRead {
  readonly #options: RangeReadOptions;
  readonly #request: RangeRequest;
  readonly #limit: number;
  readonly #found: FoundKeyValues;
  /** Versions to be sorted. */
  readonly #versions: Sortable[] = [];
  #reading: Reading;
  readonly #currentRevision: number;
  #count = 0;
  #more = false;
  /** The first step goes on to its end, because a short range then needs no second one. */
  #hasPaused = false;
  /** In the current step. */
  #keysLeft = KEYS_IN_FIRST_STEP;
  #bytesBefore = 0;

  constructor(reading: Reading, options: RangeReadOptions) {
    this.#options = options;
    this.#request = options.request;
    this.#reading = reading;
    this.#currentRevision = reading.revision;
    this.#limit = options.request.limit > 0n ? Number(options.request.limit) : Infinity;
    this.#found = new FoundKeyValues(options.heldBytesMax);
  }

  /** Returns undefined if the revision was compacted. */
  *run(): Generator<void, RangeResult | LongRange | undefined> {
    let rest = this.#findSome(keyRange(this.#request));
    while (rest !== undefined) {
      if (!(yield* this.#pause())) return undefined;
      rest = this.#onlyCounts ? this.#countSome(rest) : this.#findSome(rest);
    }
    const versions = yield* sorted(this.#versions, this.#request);
    // The sort has paused if there were this many.
    if (versions.length > KEYS_PER_STEP && !(yield* this.#pause())) return undefined;
    for (const version of versions) {
      this.#take(version);
      if (this.#isStepOver() && !(yield* this.#pause())) return undefined;
    }
    return this.#result();
  }

  /** Returns the rest of the range after one step. */
  #findSome(range: KeyRange): KeyRange | undefined {
    for (const [key, row] of this.#reading.rows(range)) {
      const version = this.#reading.versionAt(key, row, this.#options.revision);
      if (version !== undefined) this.#see(version);
      if (this.#isStepOver() || (this.#hasPaused && this.#onlyCounts)) return rangeAfter(range, key);
    }
    return undefined;
  }

  /** Whether the rest of the range changes only the count, and there is a short way to get that. */
  get #onlyCounts(): boolean {
    return (this.#request.countOnly || this.#more) && this.#reading.counts !== undefined;
  }

  #countSome(range: KeyRange): KeyRange | undefined {
    const { count, rest } = this.#reading.counts!.countSome(this.#reading, range, this.#options.revision);
    this.#count += count;
    return rest;
  }

  #see(version: Version): void {
    this.#count += 1;
    const request = this.#request;
    if (request.countOnly || !isWithinBounds(version, request)) return;
    if (!isSorted(request)) this.#take(version);
    // One more than the limit shows that there are more.
    else if (!isLimitedAtOnce(request) || this.#versions.length <= this.#limit) {
      const keyValue =
        request.sortTarget === SortTarget.VALUE ? this.#reading.keyValueOf(version) : undefined;
      this.#versions.push(
        keyValue === undefined ? version : { ...version, keyValue, value: decodeKeyValue(keyValue).value },
      );
    }
  }

  /** Call it in the final order. */
  #take(version: Version): void {
    if (this.#found.length < this.#limit) this.#found.add(version.location, this.#keyValueOf(version));
    else this.#more = true;
  }

  /** The result is valid until the next read. */
  #keyValueOf(version: Version): Uint8Array {
    const isRead = this.#request.keysOnly || version.keyValue !== undefined;
    const peeked = isRead ? undefined : this.#reading.history.peekKeyValue(version.location);
    return peeked ?? keyValueFor(this.#reading, version, this.#request);
  }

  #isStepOver(): boolean {
    this.#keysLeft -= 1;
    return this.#keysLeft <= 0 || this.#found.bytes - this.#bytesBefore >= BYTES_PER_STEP;
  }

  *#pause(): Generator<void, boolean> {
    yield;
    this.#hasPaused = true;
    this.#keysLeft = KEYS_PER_STEP;
    this.#bytesBefore = this.#found.bytes;
    this.#reading = this.#options.open();
    return this.#options.revision >= this.#reading.compactRevision;
  }

  #result(): RangeResult | LongRange {
    const { fields } = this.#found;
    const rest = { revision: this.#currentRevision, more: this.#more, count: this.#count };
    return fields === undefined ? longRange(this.#found, rest, this.#options) : { ...rest, fields };
  }
}

/** Whether the order differs from that of the keys. */
function isSorted({ sortOrder, sortTarget }: RangeRequest): boolean {
  return sortTarget !== SortTarget.KEY || sortOrder === SortOrder.DESCEND;
}

/** The exception in rule 2. */
function isLimitedAtOnce(request: RangeRequest): boolean {
  return request.sortOrder === SortOrder.NONE && !hasBounds(request);
}

function hasBounds(request: RangeRequest): boolean {
  const { minModRevision, maxModRevision, minCreateRevision, maxCreateRevision } = request;
  return (
    minModRevision !== 0n || maxModRevision !== 0n || minCreateRevision !== 0n || maxCreateRevision !== 0n
  );
}

function isWithinBounds({ modRevision, createRevision }: Version, request: RangeRequest): boolean {
  const { minModRevision, maxModRevision, minCreateRevision, maxCreateRevision } = request;
  return (
    (minModRevision === 0n || modRevision >= minModRevision) &&
    (maxModRevision === 0n || modRevision <= maxModRevision) &&
    (minCreateRevision === 0n || createRevision >= minCreateRevision) &&
    (maxCreateRevision === 0n || createRevision <= maxCreateRevision)
  );
}

/** `versions` are in the order of their keys. */
function* sorted(versions: Sortable[], { sortOrder, sortTarget }: RangeRequest): Generator<void, Version[]> {
  if (sortTarget === SortTarget.KEY) return sortOrder === SortOrder.DESCEND ? versions.reverse() : versions;
  const compare = comparisons[sortTarget];
  if (compare === undefined) return versions;
  return yield* sortInSteps(versions, sortOrder === SortOrder.DESCEND ? (a, b) => compare(b, a) : compare);
}

const comparisons: Readonly<Partial<Record<number, (a: Sortable, b: Sortable) => number>>> = {
  [SortTarget.VERSION]: (a, b) => a.version - b.version,
  [SortTarget.CREATE]: (a, b) => a.createRevision - b.createRevision,
  [SortTarget.MOD]: (a, b) => a.modRevision - b.modRevision,
  [SortTarget.VALUE]: (a, b) => compareBytes(a.value!, b.value!),
};
