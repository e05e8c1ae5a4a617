/** The reads that the response to one request needs. They share a bound on memory. */
import { EtcdError, etcdserverpb } from "@lattice/etcd-proto";
import { KEYS_IN_FIRST_STEP } from "../limits.ts";
import { LongRange } from "./long-range.ts";
import type { LongRanges } from "./long-ranges.ts";
import type { MaybeLong } from "./long-response.ts";
import { rangeInSteps, rangeResponse } from "./range.ts";
import type { Reading } from "./reading.ts";
import type { Pace, Steps } from "../steps.ts";

/** The bytes of key-values that a response may hold (see `MaybeLong`), or "none" if nobody needs them. */
export type Held = number | "none";

export interface RequestReadsOptions {
  /** Returns the current state. */
  readonly open: () => Reading;
  readonly longRanges: LongRanges;
  readonly pace: Pace;
}

type Read = etcdserverpb.RangeResponse & MaybeLong;

const ALL_OF_THEM = etcdserverpb.RangeRequest.create();
const NOTHING = { fields: [], more: false, count: 0 };

export class RequestReads {
  readonly #options: RequestReadsOptions;
  #held: Held;

  constructor(options: RequestReadsOptions, held: Held) {
    this.#options = options;
    this.#held = held;
  }

  /** Reads at `revision`, unless the request names one. Returns undefined if that is compacted meanwhile. */
  *range(request: etcdserverpb.RangeRequest, revision: number): Steps<Read | undefined> {
    if (this.#held === "none") return rangeResponse({ ...NOTHING, revision });
    const { open, longRanges, pace } = this.#options;
    const pinned = request.revision > 0n ? request : { ...request, revision: BigInt(revision) };
    const result = yield* rangeInSteps(open, pinned, this.#held);
    if (result instanceof EtcdError) return undefined;
    const { more, count } = result;
    const isLong = result instanceof LongRange;
    const bytes = isLong ? result.fieldBytes : result.fields.reduce((sum, each) => sum + each.length, 0);
    pace.spend(request.rangeEnd.length === 0 ? 1 : KEYS_IN_FIRST_STEP, bytes);
    if (!isLong) {
      this.#held -= bytes;
      return rangeResponse({ fields: result.fields, more, count, revision });
    }
    longRanges.add(result);
    return { ...rangeResponse({ fields: [], more, count, revision }), long: result };
  }

  /** Reads the keys that a writer is about to change. */
  *previous(key: Uint8Array, rangeEnd: Uint8Array = ALL_OF_THEM.rangeEnd): Steps<Read> {
    return (yield* this.range({ ...ALL_OF_THEM, key, rangeEnd }, this.#options.open().revision))!;
  }
}
