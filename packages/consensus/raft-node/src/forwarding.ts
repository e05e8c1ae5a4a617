/** The call by which a member passes a group of requests on to the leader, who proposes it in the given term or refuses. */
import { PackReader, PackWriter, term } from "@lattice/raft";
import type { PeerNetwork } from "@lattice/raft-net";
import type { Proposals, ProposalsOptions } from "./proposals.ts";
import { decodeGroups } from "./request-group.ts";

const PROPOSE = "raft.propose";
const NOTHING = new Uint8Array();

export function forwardOver(network: PeerNetwork, signal: AbortSignal): ProposalsOptions["forward"] {
  return async (leader, inTerm, group) => {
    const to = new PackWriter();
    to.uint(inTerm);
    to.bin(group);
    await network.call(leader, PROPOSE, to.written, { signal });
  };
}

export function acceptForwarded(
  network: PeerNetwork,
  proposals: Pick<Proposals<unknown>, "forwarded">,
): void {
  network.handle(PROPOSE, async (request) => {
    const reader = new PackReader(request);
    const inTerm = term(reader.uint());
    const group = reader.bin();
    reader.end();
    // Every member must be able to decode what is in the log.
    decodeGroups(group);
    await proposals.forwarded(inTerm, group);
    return NOTHING;
  });
}
