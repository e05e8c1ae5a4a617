/**
 * The call by which initial members tell each other how far they are:
 *
 *   "cluster.standing"   [is founded, nonces]   → the same   open, because a member that waits accepts no others
 */
import { LatticeError } from "@lattice/model";
import { PackReader, PackWriter, type MemberId } from "@lattice/raft";
import { introduce, type ClusterId, type PeerCredentials, type PeerNetwork } from "@lattice/raft-net";
import { ASK_MS } from "../limits.ts";
import { askAt, type DescribedCluster } from "../member/membership/cluster-description.ts";
import { parsePeerUrl } from "../member/membership/peer-url.ts";
import type { Standing } from "../member/start/member-file.ts";

/** The answer at the address of an initial member. */
export interface Witness {
  readonly cluster: ClusterId;
  readonly member: MemberId;
  readonly standing: Standing;
  /** Undefined if it waits too. */
  readonly described: DescribedCluster | undefined;
}

export interface WitnessRequest {
  /** The standing of the member that asks. */
  readonly own: Standing;
  readonly credentials: PeerCredentials | undefined;
  readonly signal: AbortSignal;
}

export const NEVER_WAITED: Standing = { isFounded: true, nonces: [] };

const STANDING = "cluster.standing";

/** `answer` gets the caller's standing, and returns that of this member. */
export function serveStanding(
  network: Pick<PeerNetwork, "handle">,
  answer: (told: Standing) => Standing,
): void {
  network.handle(STANDING, (request) => encodeStanding(answer(decodeStanding(request))), { isOpen: true });
}

export async function askWitness(url: string, request: WitnessRequest): Promise<Witness> {
  const told = await askStanding(url, request);
  if (told?.standing.isFounded === false) return { ...told, described: undefined };
  const described = await askAt(url, { credentials: request.credentials, timeoutMs: ASK_MS });
  const standing = told?.standing ?? NEVER_WAITED;
  return { cluster: described.cluster, member: described.member, standing, described };
}

/** Returns undefined for a member of release 0.6, which lacks the call, and never waits. */
async function askStanding(
  url: string,
  { own, credentials, signal: stopped }: WitnessRequest,
): Promise<Omit<Witness, "described"> | undefined> {
  const signal = AbortSignal.any([stopped, AbortSignal.timeout(ASK_MS)]);
  const call = { method: STANDING, request: encodeStanding(own), signal };
  try {
    const { cluster, member, answer } = await introduce(parsePeerUrl(url)!, credentials, call);
    return { cluster, member, standing: decodeStanding(answer) };
  } catch (error) {
    if (LatticeError.from(error).code !== "unimplemented") throw error;
    return undefined;
  }
}

function encodeStanding({ isFounded, nonces }: Standing): Uint8Array {
  const to = new PackWriter();
  to.array(2);
  to.uint(Number(isFounded));
  to.array(nonces.length);
  for (const nonce of nonces) to.uint(nonce);
  return to.written;
}

function decodeStanding(bytes: Uint8Array): Standing {
  const from = new PackReader(bytes);
  from.array(2);
  const isFounded = from.uint() !== 0;
  const nonces: number[] = [];
  for (let left = from.array(); left > 0; left--) nonces.push(from.uint());
  return { isFounded, nonces };
}
