/** Starts a member of a cluster: claims its directory, then runs it. */
import type { ClaimedDirectory } from "@lattice/storage";
import { refuseCopy } from "../../moves/move.ts";
import { RepairingMember } from "../../repair/repairing-member.ts";
import { withRoomAdvice } from "../../repair/room-advice.ts";
import { checkEndpoints } from "./check-endpoints.ts";
import { lockDirectory } from "./claim-directory.ts";
import type { ClusterMemberOptions } from "../options.ts";
import type { ClusterMember } from "../running-member.ts";
import { timingOf } from "../timing.ts";

/**
 * Resolves when the member answers clients. Rejects with `in-use`, `corrupt`, `disk-full`, `invalid-argument`, or
 * `failed-precondition` if the directory belongs to another member or cluster, or is a copy of a running member.
 */
export async function startClusterMember(given: ClusterMemberOptions): Promise<ClusterMember> {
  const options = { ...given, ...timingOf(given) };
  let lock: ClaimedDirectory | undefined;
  try {
    lock = lockDirectory(options.dataDirectory);
    // A copy on the original's machine must be found although its ports are taken.
    await refuseCopy(options);
    await checkEndpoints(options);
    return await RepairingMember.start(options, lock);
  } catch (error) {
    lock?.release();
    throw withRoomAdvice(error, options.dataDirectory);
  }
}
