/** An open call that tells a member, or a node that is about to become one, who belongs to the cluster. */
import { LatticeError } from "@lattice/model";
import {
  logIndex,
  PackReader,
  PackWriter,
  readMembership,
  writeMembership,
  type LogIndex,
  type MemberId,
  type Membership,
} from "@lattice/raft";
import { introduce, type ClusterId, type PeerCredentials, type PeerNetwork } from "@lattice/raft-net";
import type { EtcdMachine } from "../../machine/etcd-machine.ts";
import { decodeMember, encodeMember, type MemberRow } from "../../machine/member-rows.ts";
import { parsePeerUrl } from "./peer-url.ts";

export interface ClusterDescription {
  /** The last log entry that this description includes. */
  readonly asOf: LogIndex;
  readonly membership: Membership;
  readonly rows: readonly MemberRow[];
}

const DESCRIBE = "cluster.describe";

/** Answers the call for anyone, members or not. A member that waits for the founding must not count as running. */
export function serveDescription(
  network: Pick<PeerNetwork, "handle">,
  machine: Pick<EtcdMachine, "applied" | "membership" | "members">,
  founding: { readonly isFounded: boolean },
): void {
  const describe = (): Uint8Array => {
    if (!founding.isFounded)
      throw new LatticeError("unavailable", "a member waits for the other initial members");
    const { membership, members, applied } = machine;
    return encodeDescription({ asOf: applied.index, membership, rows: members });
  };
  network.handle(DESCRIBE, describe, { isOpen: true });
}

function encodeDescription({ asOf, membership, rows }: ClusterDescription): Uint8Array {
  const writer = new PackWriter();
  writer.uint(asOf);
  writeMembership(writer, membership);
  writer.array(rows.length);
  for (const row of rows) writer.bin(encodeMember(row));
  return writer.written;
}

function decodeDescription(bytes: Uint8Array): ClusterDescription {
  const reader = new PackReader(bytes);
  const asOf = logIndex(reader.uint());
  const membership = readMembership(reader);
  const rows: MemberRow[] = [];
  for (let left = reader.array(); left > 0; left--) rows.push(decodeMember(reader.bin()));
  return { asOf, membership, rows };
}

/** Asks a member that this one is connected to. */
export async function askMember(
  network: Pick<PeerNetwork, "call">,
  member: MemberId,
  signal: AbortSignal,
): Promise<ClusterDescription> {
  return decodeDescription(await network.call(member, DESCRIBE, new Uint8Array(), { signal }));
}

export interface AskOptions {
  readonly credentials: PeerCredentials | undefined;
  readonly timeoutMs: number;
}

export interface DescribedCluster extends ClusterDescription {
  readonly cluster: ClusterId;
  /** The member that answered. */
  readonly member: MemberId;
}

/** Asks all addresses and returns the most recent answer. Rejects with `unavailable` if none answers. */
export async function askForCluster(urls: readonly string[], options: AskOptions): Promise<DescribedCluster> {
  const answers = await Promise.allSettled(urls.map((url) => askAt(url, options)));
  const described = answers.flatMap((answer) => (answer.status === "fulfilled" ? [answer.value] : []));
  const best = described.toSorted((a, b) => b.asOf - a.asOf)[0];
  if (best !== undefined) return best;
  const why = answers.flatMap((answer) =>
    answer.status === "rejected" ? [LatticeError.from(answer.reason).message] : [],
  );
  throw new LatticeError("unavailable", `no member of the cluster answers: ${why.join("; ")}`);
}

export async function askAt(url: string, { credentials, timeoutMs }: AskOptions): Promise<DescribedCluster> {
  const address = parsePeerUrl(url);
  if (address === undefined)
    throw new LatticeError("invalid-argument", `${url} is not the address of a member`);
  const signal = AbortSignal.timeout(timeoutMs);
  const call = { method: DESCRIBE, request: new Uint8Array(), signal };
  const { cluster, member, answer } = await introduce(address, credentials, call);
  return { cluster, member, ...decodeDescription(answer) };
}
