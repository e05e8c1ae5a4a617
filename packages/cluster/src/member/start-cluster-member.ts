/** Starts a member of a cluster: claims its directory, then runs it. */
import { LatticeError } from "@lattice/model";
import type { ClaimedDirectory } from "@lattice/storage";
import { takeSeatOrRecover } from "../recovery/force-new-cluster.ts";
import { checkEndpoints } from "./check-endpoints.ts";
import { lockDirectory, type Seat } from "./claim-directory.ts";
import { openMachine } from "./open-machine.ts";
import type { ClusterMemberOptions } from "./options.ts";
import { replaceDamaged } from "./replace-damaged.ts";
import { runMember } from "./run-member.ts";
import type { ClusterMember } from "./running-member.ts";
import type { TimedMachine } from "./timed-machine.ts";
import { timingOf, type Timing } from "./timing.ts";

/**
 * Resolves when the member answers clients. Rejects with `in-use`, `corrupt`, `disk-full`, `invalid-argument`, or
 * `failed-precondition` if the directory belongs to another member or cluster.
 */
export async function startClusterMember(given: ClusterMemberOptions): Promise<ClusterMember> {
  const options = { ...given, ...timingOf(given) };
  const lock = lockDirectory(options.dataDirectory);
  try {
    await checkEndpoints(options);
    const seat = await soundSeat(options, await takeSeatOrRecover(options));
    return await start(options, seat, lock);
  } catch (error) {
    lock.release();
    throw error;
  }
}

/** Finishes the replacement of a damaged member if an earlier process began it. */
async function soundSeat(options: ClusterMemberOptions, seat: Seat): Promise<Seat> {
  if (seat.replacedBy === undefined) return seat;
  const error = new LatticeError("corrupt", `the log in ${options.dataDirectory} is damaged`);
  return replaceDamaged({ options, seat, error, members: seat.known.rows });
}

/** Starts the member; if its data is damaged, has the cluster replace it, and starts the replacement. */
async function start(
  options: ClusterMemberOptions & Timing,
  seat: Seat,
  lock: ClaimedDirectory,
): Promise<ClusterMember> {
  let machine: TimedMachine | undefined;
  try {
    machine = openMachine(options);
    return await runMember({ options, seat, lock, machine });
  } catch (cause) {
    const error = LatticeError.from(cause);
    if (error.code !== "corrupt") throw error;
    const { members = [] } = machine ?? {};
    const replacement = await replaceDamaged({
      ...{ options, seat, error },
      members: members.length > 0 ? members : seat.known.rows,
    });
    return runMember({ options, seat: replacement, lock, machine: openMachine(options) });
  }
}
