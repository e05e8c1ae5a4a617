/** Whether a member starts at another peer address than the one that its cluster has recorded. */
import { LatticeError } from "@lattice/model";
import { parsePeerUrl, shareAddress } from "../member/membership/peer-url.ts";
import type { ClusterMemberOptions } from "../member/options.ts";
import { advertisedUrls } from "../member/start/claim-directory.ts";
import { readMemberFile } from "../member/start/member-file.ts";
import { barStarts, readRecovery } from "../recovery/recovery-file.ts";
import { COPY_ADVICE, copyError } from "../repair/still-answers.ts";
import { canonicalHost } from "../url-host.ts";
import { AddressProbe } from "./address-probe.ts";

export interface Move {
  readonly from: readonly string[];
  readonly to: readonly string[];
}

/** These hosts name no machine, so they say nothing about where a member is. */
const WILDCARDS = new Set(["0.0.0.0", "::"]);

/** `from` are the member's recorded URLs. Returns undefined if it has not moved. */
export async function findMove(
  options: ClusterMemberOptions,
  from: readonly string[],
): Promise<Move | undefined> {
  const to = dialableUrls(options);
  if (from.length === 0 || to.length === 0 || (await shareAddress(from, to))) return undefined;
  return { from, to };
}

/**
 * Rejects with `failed-precondition` if the member still answers at its recorded address. Call it before the member
 * listens, because that address may lead to this process.
 */
export async function refuseCopy(options: ClusterMemberOptions): Promise<void> {
  const { dataDirectory, peer, forcesNewCluster } = options;
  const file = readMemberFile(dataDirectory);
  if (file === undefined) return;
  if (readRecovery(dataDirectory)?.stage === "copy" && forcesNewCluster !== true)
    throw copyError(dataDirectory);
  // The copy of a cluster of one has nobody to mislead.
  if (file.known.rows.length < 2) return;
  const recorded = file.known.rows.find(({ id }) => id === file.memberId)?.peerUrls ?? [];
  const url = await new AddressProbe(file.clusterId, peer.tls).find(file.memberId, recorded);
  if (url === undefined) return;
  // A supervisor restarts this process until the original stops for a moment.
  barStarts(dataDirectory, "copy");
  throw new LatticeError(
    "failed-precondition",
    `member "${file.name}" still answers at ${url}, so ${dataDirectory} is a copy, or is from an earlier ` +
      `cluster with the same addresses and token: ${COPY_ADVICE}`,
  );
}

/** The advertised URLs at which another member could reach this one. */
export function dialableUrls(options: ClusterMemberOptions): readonly string[] {
  try {
    return advertisedUrls(options).filter((url) => !WILDCARDS.has(canonicalHost(parsePeerUrl(url)!.host)));
  } catch {
    // A member of an existing directory may listen on port 0, and then advertises nothing.
    return [];
  }
}
