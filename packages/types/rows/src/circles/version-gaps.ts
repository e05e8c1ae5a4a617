/**
 * Tells streams when other rows of their circles may show, as after a key has arrived. No write to the store says so. A
 * running stream gets a gap, and one that resumes compares the *stamps* of its circles.
 *
 *   position  that of `Follow` ‖ stamp… ‖ the length of the first part, u8
 *   stamp     the start of the circle's id [6] ‖ the start of a hash of its version [6]
 */
import { bytesKey, concatBytes, sha256, utf8 } from "@lattice/model";
import type { Change, Gap } from "@lattice/store";
import type { Circle, Circles } from "@lattice/store/internal/circles";
import type { Context } from "../follow/change-tracker.ts";

const PART_BYTES = 6;
const STAMP_BYTES = 2 * PART_BYTES;

/** Returns a `changes` that also has a gap after each change of these circles' versions. */
export function changesWithGaps(
  context: Context,
  all: Circles,
  circles: readonly Circle[],
): Context["changes"] {
  return (signal) => {
    let subscription = subscribe(context, { all, circles }, signal);
    async function* changes(): AsyncIterable<Change<string> | Gap> {
      for (;;) {
        for await (const change of subscription.changes) {
          if (subscription.isOutdated()) break;
          yield change;
        }
        subscription.end();
        if (signal.aborted || !subscription.isOutdated()) return;
        subscription = subscribe(context, { all, circles }, signal);
        yield { kind: "gap", position: context.position() };
      }
    }
    return changes();
  };
}

interface Subscription {
  /** They end when a version changes. */
  readonly changes: AsyncIterable<Change<string> | Gap>;
  readonly isOutdated: () => boolean;
  readonly end: () => void;
}

function subscribe(
  context: Context,
  { all, circles }: { readonly all: Circles; readonly circles: readonly Circle[] },
  outer: AbortSignal,
): Subscription {
  const controller = new AbortController();
  const signal = AbortSignal.any([outer, controller.signal]);
  const version = versionOfAll(circles);
  const isOutdated = (): boolean => versionOfAll(circles) !== version;
  const end = (): void => controller.abort();
  const watch = async (): Promise<void> => {
    for await (const _change of all.changes(signal)) if (isOutdated()) return;
  };
  // If the root cannot be read, the stream's own call of `isOutdated` throws that error.
  watch().then(end, end);
  return { changes: context.changes(signal), isOutdated, end };
}

export function versionOfAll(circles: readonly Circle[]): string {
  return circles.map((circle) => circle.version()).join(" ");
}

export function stampsOf(circles: readonly Circle[]): Uint8Array[] {
  return circles.map((circle) =>
    concatBytes(circle.id.subarray(0, PART_BYTES), sha256(utf8(circle.version())).subarray(0, PART_BYTES)),
  );
}

export function stamped(position: Uint8Array, stamps: readonly Uint8Array[]): Uint8Array {
  return concatBytes(position, ...stamps, Uint8Array.of(position.length));
}

/** Undefined if a circle has another stamp by now. A position of a stream without circles has an even length. */
export function unstamped(since: Uint8Array, stamps: readonly Uint8Array[]): Uint8Array | undefined {
  if (since.length % 2 === 0) return since;
  const length = since.at(-1)!;
  const idOf = (stamp: Uint8Array): string => bytesKey(stamp.subarray(0, PART_BYTES));
  const nowById = new Map(stamps.map((stamp) => [idOf(stamp), bytesKey(stamp)]));
  for (let at = length; at + STAMP_BYTES < since.length; at += STAMP_BYTES) {
    const earlier = since.subarray(at, at + STAMP_BYTES);
    const now = nowById.get(idOf(earlier));
    if (now !== undefined && now !== bytesKey(earlier)) return undefined;
  }
  return since.slice(0, length);
}
