/** Gives a member whose state is missing or too old for its log the state of another member. */
import { join } from "node:path";
import { LatticeError } from "@lattice/model";
import type { RaftStorage } from "@lattice/raft";
import { introduce } from "@lattice/raft-net";
import { fetchState, systemMonotonicClock as clock } from "@lattice/raft-node";
import { REPLACE_TIMEOUT_MS } from "../limits.ts";
import { idText } from "../member/start/identity.ts";
import { parsePeerUrl } from "../member/membership/peer-url.ts";
import type { RunMemberOptions } from "../member/start/run-member-options.ts";
import { othersWithTrustedUrls } from "../moves/listed-urls.ts";
import { openStandIn } from "./stand-in.ts";
import { timelineFile } from "./timeline-file.ts";

/** Rejects with `corrupt`. Unless `isBeyondRepair`, the others can still replace the member. */
export async function repairState(raftLog: RaftStorage, run: RunMemberOptions): Promise<void> {
  const { options, identity, machine, damages, signal } = run;
  const { dataDirectory, peer, log = () => {} } = options;
  const others = await othersWithTrustedUrls(identity.known.rows, identity, options);
  const addresses = others.flatMap(({ peerUrls }) => peerUrls.flatMap((url) => parsePeerUrl(url) ?? []));
  const what = `the state in ${dataDirectory} is damaged, missing or older than the log`;
  if (addresses.length > 0) log("warn", `${what}; fetching the state of another member`);
  await using _ = await openStandIn(options, damages);
  damages.isRepairing = true;
  try {
    const from = await fetchState({
      ...{ cluster: identity.clusterId, id: identity.memberId, log: raftLog, machine, clock, signal },
      timelineFile: timelineFile(join(dataDirectory, "log")),
      members: addresses.map(
        (address) => (method, request, cancel) =>
          introduce(address, peer.tls, { method, request, signal: cancel }),
      ),
      graceMs: REPLACE_TIMEOUT_MS,
    });
    damages.repairCount += 1;
    damages.isRebuilt = false;
    log("info", `is repaired with the state of member ${idText(from)} at entry ${machine.applied.index}`);
  } catch (cause) {
    const { code, message } = LatticeError.from(cause);
    if (code !== "unavailable") throw cause;
    const advice = `${others.length > 0 ? "start a healthy member and then this one, or " : ""}use "lattice cluster snapshot restore" with a new directory`;
    throw new LatticeError("corrupt", `${what}, and no member could repair it (${message}): ${advice}`, {
      details: { repair: "failed" },
      cause,
    });
  } finally {
    damages.isRepairing = false;
  }
}

export function isBeyondRepair({ details }: LatticeError): boolean {
  return details["repair"] === "failed";
}
