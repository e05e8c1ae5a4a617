/** Lists the keys of a lease in steps, as they were at one revision. */
import { bytesKey, compareBytes } from "@lattice/model";
import type { Change } from "../format/history-block.ts";
import { changesFrom } from "../history.ts";
import { keyOf } from "../format/key-value.ts";
import type { Leases } from "../write/leases.ts";
import { KEYS_PER_STEP } from "../limits.ts";
import type { Reading } from "./reading.ts";
import { sortInSteps } from "./sort-in-steps.ts";
import type { Steps } from "../steps.ts";

export interface LeaseKeysOptions {
  /** Returns the current state. */
  readonly open: () => Reading;
  readonly leases: Leases;
  readonly id: bigint;
}

/**
 * The table of a lease's keys has no history. So this reads the table first, and then corrects the result for
 * the keys that have changed meanwhile. It starts again after a compaction of its revision.
 */
export function* leaseKeysInSteps(options: LeaseKeysOptions): Steps<Uint8Array[]> {
  for (;;) {
    const { revision } = options.open();
    const portions = yield* attachedKeys(options);
    const changed = yield* changedSince(revision, options);
    if (changed === undefined) continue;
    const keys: Uint8Array[] = [];
    for (const portion of portions) {
      if (portions.length > 1) yield;
      keys.push(...portion.filter((key) => changed.all.size === 0 || !changed.all.has(bytesKey(key))));
    }
    if (changed.attached.length === 0) return keys;
    return yield* sortInSteps(keys.concat(changed.attached), compareBytes);
  }
}

function* attachedKeys({ leases, id }: LeaseKeysOptions): Steps<Uint8Array[][]> {
  const portions = [leases.keysOf(id).take(KEYS_PER_STEP).toArray()];
  while (portions.at(-1)!.length === KEYS_PER_STEP) {
    yield;
    const after = leases.keysOf(id, Uint8Array.of(...portions.at(-1)!.at(-1)!, 0));
    portions.push(after.take(KEYS_PER_STEP).toArray());
  }
  return portions;
}

/** The keys that changed after `revision`, and those of them that had the lease then. */
function* changedSince(
  revision: number,
  { open, id }: LeaseKeysOptions,
): Steps<{ all: Set<string>; attached: Uint8Array[] } | undefined> {
  const changed = { all: new Set<string>(), attached: [] as Uint8Array[] };
  let from: { main: number; sub: number } | undefined = { main: revision + 1, sub: 0 };
  // Later changes came after the table was read. The next revision may be partly written.
  const last = open().revision + 1;
  while (from !== undefined) {
    const reading = open();
    if (revision < reading.compactRevision) return undefined;
    const changes: Change[] = changesFrom(reading.history, from).take(KEYS_PER_STEP).toArray();
    for (const { keyValue } of changes) {
      const key = keyOf(keyValue);
      if (changed.all.has(bytesKey(key))) continue;
      changed.all.add(bytesKey(key));
      if (reading.versionAt(key, reading.row(key)!, revision)?.lease === id) changed.attached.push(key);
    }
    const end = changes[KEYS_PER_STEP - 1];
    from = end === undefined || end.main > last ? undefined : { main: end.main, sub: end.sub + 1 };
    if (from !== undefined) yield;
  }
  return changed;
}
