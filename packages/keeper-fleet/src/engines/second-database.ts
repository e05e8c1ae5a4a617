/**
 * Keeps a process from starting on a copy of a fleet's database while the original still uses the bucket, as after a
 * rehearsed restore or on the server from before a failover. The copy would pass for a restored database, and each of
 * the two would delete the objects that only the other lists.
 *
 * Running processes raise the *pulse* in their database, and then in the bucket's *mark*. So if the mark rises while this
 * database stays behind it, the processes of another database are at work.
 */
import { LatticeError, type Clock } from "@lattice/model";
import { pause } from "@lattice/model/internal/waiting";
import { PULSE_MS, RENEWAL_MS } from "../limits.ts";
import type { Engines } from "./engines.ts";
import { markIfAhead } from "./pulse.ts";

/** A mark that has not risen for this long has no running process. */
const SILENCE_MS = 2 * PULSE_MS;

/** Waits only if the database is behind a mark that has just been raised. It changes nothing. */
export async function refuseSecondDatabase(engines: Engines, clock: Clock): Promise<void> {
  const first = await markIfAhead(engines);
  if (first === undefined) return;

  // A process whose clock is ahead may have dated the mark in the future.
  const waitMs = Math.min(SILENCE_MS, first.pulseMs + SILENCE_MS - clock.now());
  for (let waitedMs = 0; waitedMs < waitMs; waitedMs += RENEWAL_MS) {
    await pause(clock, RENEWAL_MS);
    const mark = await markIfAhead(engines);
    // Another process on this database has started meanwhile.
    if (mark === undefined) return;
    if (mark.pulse > first.pulse)
      throw new LatticeError(
        "failed-precondition",
        `${engines.database.name} is an older copy of a database that still uses ${engines.bucket.name}: give the present database, stop its processes, or give this copy its own copy of the bucket`,
      );
  }
}
