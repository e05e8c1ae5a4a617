/** No node dials a peer in a loop without pauses. Such a loop breaks no other rule, but drains a battery and floods a keeper. */
import { toHex, type PubKey } from "@lattice/model";
import type { HostId } from "../network/places.ts";
import type { Scheduler } from "../scheduler.ts";
import { Violation } from "../violation.ts";

const PERIOD_MS = 10_000;
/** Each store has a session of its own, so a busy node needs about 50. A loop makes over a thousand. */
const DIALS_MAX = 300;

/** Returns the function to call for each dial. */
export function watchDials(
  scheduler: Scheduler,
  fail: (violation: Violation) => void,
): (host: HostId, peer: PubKey) => void {
  const counts = new Map<string, number>();
  let sinceMs = 0;
  return (host, peer) => {
    if (scheduler.nowMs - sinceMs >= PERIOD_MS) {
      counts.clear();
      sinceMs = scheduler.nowMs;
    }
    const what = `${host} dials ${toHex(peer.subarray(0, 4))}`;
    const count = (counts.get(what) ?? 0) + 1;
    counts.set(what, count);
    if (count > DIALS_MAX) fail(new Violation("dial loop", `${what} ${count} times in ${PERIOD_MS} ms`));
  };
}
