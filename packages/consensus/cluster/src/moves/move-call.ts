/**
 * The call by which a member has its new address recorded:
 *
 *   "cluster.move"   [urls]   members only. The leader serves it, or any follower if the caller is the leader
 *
 * So another member checks that the new address is reachable. Only a sole voter checks its own move.
 */
import { LatticeError } from "@lattice/model";
import { PackReader, PackWriter, type MemberId } from "@lattice/raft";
import type { PeerNetwork } from "@lattice/raft-net";
import { encodeMember } from "../machine/member-rows.ts";
import { RequestKind } from "../machine/request.ts";
import type { Leadership } from "../member/leadership.ts";
import type { MemberChanger } from "../member/membership/member-changes.ts";
import type { MemberList } from "../member/membership/member-list.ts";
import { areSameUrls } from "../member/membership/peer-url.ts";
import { idText } from "../member/start/identity.ts";
import type { RaftMemberPort } from "../member/raft-member-port.ts";
import { stillAnswersError } from "../repair/still-answers.ts";
import type { AddressProbe } from "./address-probe.ts";

export interface RecordMoveOptions {
  readonly leadership: Pick<Leadership, "isOwn" | "leader">;
  readonly members: Pick<MemberList, "rows" | "redirectOf">;
  readonly port: Pick<RaftMemberPort, "proposeOwn" | "readBarrier">;
  readonly changer: Pick<MemberChanger, "inTurn">;
  readonly connected: () => readonly MemberId[];
  readonly probe: AddressProbe;
}

export const MOVE = "cluster.move";

/** Resolves when the cluster has recorded the URLs for the caller. */
export async function askToMove(
  network: Pick<PeerNetwork, "call">,
  member: MemberId,
  { urls, signal }: { readonly urls: readonly string[]; readonly signal: AbortSignal },
): Promise<void> {
  const writer = new PackWriter();
  writer.array(urls.length);
  for (const url of urls) writer.bin(Buffer.from(url, "utf8"));
  await network.call(member, MOVE, writer.written, { signal });
}

export function serveMoves(network: Pick<PeerNetwork, "handle">, options: RecordMoveOptions): void {
  network.handle(MOVE, async (request, { member }) => {
    const reader = new PackReader(request);
    const urls: string[] = [];
    for (let left = reader.array(); left > 0; left--) urls.push(Buffer.from(reader.bin()).toString("utf8"));
    await recordMove(options, member, urls);
    return new Uint8Array();
  });
}

export async function recordMove(
  options: RecordMoveOptions,
  id: MemberId,
  urls: readonly string[],
): Promise<void> {
  const { leadership, members, port, changer, connected, probe } = options;
  if (!leadership.isOwn && leadership.leader !== id)
    throw new LatticeError("unavailable", "only the leader records a move");
  await port.readBarrier();
  const recorded = recordedUrls(members, id);
  if (areSameUrls(recorded, urls)) return;
  const [atOld, atNew] = await Promise.all([probe.find(id, recorded), probe.ask(urls)]);
  // A busy member can miss the probe's timeout and still keep its connection.
  const isConnectedAtOld = connected().includes(id) && members.redirectOf(id) === undefined;
  const checkUnchanged = (): void => {
    if (!areSameUrls(recordedUrls(members, id), recorded))
      throw new LatticeError("unavailable", "the address of the member has just changed");
  };
  checkUnchanged();
  if (atOld !== undefined || isConnectedAtOld) throw stillAnswersError(id);
  if (!atNew.answers.some(({ member }) => member === id)) {
    const why = atNew.failures[0] ?? "another member answers there";
    throw new LatticeError(
      "failed-precondition",
      `the others cannot reach it at ${urls.join(", ")} (${why}): correct the advertised address, the firewall or the certificate`,
    );
  }
  const change = { id, isLearner: false, name: "", peerUrls: urls, clientUrls: [] };
  const record = async (): Promise<void> => {
    checkUnchanged();
    await port.proposeOwn(RequestKind.MEMBER, encodeMember(change));
  };
  // Only the leader's turns count. It holds one while a follower records its move.
  await (leadership.isOwn ? changer.inTurn(record) : record());
}

/** Throws for a removed member, because a change would bring its row back. */
function recordedUrls({ rows }: Pick<MemberList, "rows">, id: MemberId): readonly string[] {
  const row = rows.find((each) => each.id === id);
  if (row === undefined) throw new LatticeError("not-found", `member ${idText(id)} is not in the cluster`);
  return row.peerUrls;
}
