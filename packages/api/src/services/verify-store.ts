/** Implements `StoreService.Verify`: the log, the state and the files of a store and of all stores below it. */
import type { Store } from "@lattice/kernel";
import { equalBytes, type PubKey } from "@lattice/model";
import { checkFiles, type Node } from "@lattice/node";
import { daemon } from "@lattice/proto";
import { memberLabel } from "./receipts-reply.ts";

const { PeerDigest_Verdict: Verdict } = daemon;

const VERDICTS = {
  same: Verdict.SAME,
  "other-set": Verdict.OTHER_SET,
  different: Verdict.DIFFERENT,
  partial: Verdict.PARTIAL,
  unreachable: Verdict.UNREACHABLE,
} as const;

export async function verifyFamily(node: Node, top: Store, signal: AbortSignal): Promise<daemon.VerifyReply> {
  const reply = await verifyOne(node, top, signal);
  const { open, closed, absent } = node.familyOf(top);
  for (const part of open) {
    const { store, path } = part;
    if (store !== top) reply.problems.push(...problemsOf(await verifyOne(node, store, signal), path));
    const { fileCount, problems, warnings } = await checkFiles(node.files, part, signal);
    reply.fileCount += fileCount;
    reply.problems.push(...problems);
    reply.warnings.push(...warnings);
  }
  reply.childCount = open.length - 1;
  reply.problems.push(...closed.map(({ path, problem }) => `"${path}" is not open: ${problem}`));
  reply.warnings.push(...absent.map(({ path }) => `the store "${path}": not on this node`));
  return reply;
}

async function verifyOne(node: Node, store: Store, signal: AbortSignal): Promise<daemon.VerifyReply> {
  const members = node.membersOf(store);
  const { intentionCount, stateDigest, rebuiltDigest, problems, peers } = await node.verify(store, {
    signal,
  });
  return daemon.VerifyReply.create({
    intentionCount: BigInt(intentionCount),
    stateDigest,
    rebuiltDigest,
    problems: [...problems],
    peers: peers.map(({ peer, verdict }) => ({
      peer,
      name: members.memberName(peer),
      verdict: VERDICTS[verdict],
    })),
  });
}

/** For a child, whose digests and peers the reply has no place for. */
function problemsOf(
  { problems, stateDigest, rebuiltDigest, peers }: daemon.VerifyReply,
  path: string,
): string[] {
  const isWrong = problems.length === 0 && !equalBytes(stateDigest, rebuiltDigest);
  const different = peers.filter(({ verdict }) => verdict === Verdict.DIFFERENT);
  return [
    ...problems,
    ...(isWrong ? ['the state does not match the log: run "store rebuild" there'] : []),
    ...different.map(
      ({ peer, name }) =>
        `${memberLabel({ key: peer as PubKey, name })} has the same intentions but a different state`,
    ),
  ].map((text) => `"${path}": ${text}`);
}
