/** Members name their release when they connect, except those of release 0.6 and earlier. This tells those apart. */
import { LatticeError } from "@lattice/model";
import type { MemberId } from "@lattice/raft";
import type { PeerNetwork } from "@lattice/raft-net";
import { MOVE } from "../../moves/move-call.ts";

/**
 * Release 0.6 has brought the call for moves, and rejects an empty request as `corrupt` before it does anything.
 * Earlier releases reject it as `unimplemented`, and so does this function then.
 */
export async function findRelease(
  network: Pick<PeerNetwork, "call">,
  member: MemberId,
  signal: AbortSignal,
): Promise<string> {
  await network.call(member, MOVE, new Uint8Array(), { signal }).catch((error: unknown) => {
    if (LatticeError.from(error).code !== "corrupt") throw error;
  });
  return "0.6";
}
