/** Implements `StoreService.Verify`: the log, the state and the files of a store and of all stores below it. */
import type { Store } from "@lattice/kernel";
import { advice, equalBytes, reason, say, type PubKey, type Reason } from "@lattice/model";
import { checkFiles, type Node } from "@lattice/node";
import { daemon } from "@lattice/proto";
import type { WithReasons } from "@lattice/rpc";
import { holderName } from "../keepers/holders.ts";
import { memberLabel } from "../members/find-member.ts";

type Reply = WithReasons<daemon.VerifyReply>;

const { PeerDigest_Verdict: Verdict } = daemon;

/** A checkpoint closes a store, and the check then starts again. */
const ATTEMPTS_MAX = 3;

const VERDICTS = {
  same: Verdict.SAME,
  "other-set": Verdict.OTHER_SET,
  different: Verdict.DIFFERENT,
  partial: Verdict.PARTIAL,
  unreachable: Verdict.UNREACHABLE,
} as const;

export async function verifyFamily(node: Node, top: Store, signal: AbortSignal): Promise<Reply> {
  for (let attempt = 1; ; attempt++) {
    await node.pruning.whenIdle();
    const store = top.isOpen ? top : await node.pruning.settled(top);
    const family = node.familyOf(store);
    const hasSwitched = (): boolean =>
      family.open.some(({ store: each }) => !each.isOpen && each.history.windowMs !== undefined);
    try {
      return await verifyOpen(node, { top: store, family, signal });
    } catch (error) {
      if (signal.aborted || attempt === ATTEMPTS_MAX || !hasSwitched()) throw error;
    }
  }
}

async function verifyOpen(
  node: Node,
  { top, family, signal }: { top: Store; family: ReturnType<Node["familyOf"]>; signal: AbortSignal },
): Promise<Reply> {
  // The digests and the peers in the reply of a team are those of its data.
  const main = node.dataChildOf(node.entryOf(top))?.store ?? top;
  const reply = await verifyOne(node, main, signal);
  const { open, closed, absent } = family;
  for (const part of open) {
    const { store, path } = part;
    if (store !== main) {
      const child = await verifyOne(node, store, signal);
      if (store === top) reply.intentionCount += child.intentionCount;
      reply.problems.push(...problemsOf(child, path));
      reply.warnings.push(...child.warnings.map((text) => reason`"${path}": ${text}`));
    }
    const { fileCount, problems, warnings } = await checkFiles(node.files, part, signal);
    reply.fileCount += fileCount;
    reply.problems.push(...problems);
    reply.warnings.push(...warnings);
  }
  reply.childCount = open.length - (main === top ? 1 : 2);
  reply.problems.push(...closed.map(({ path, problem }) => reason`"${path}" is not open: ${problem}`));
  reply.warnings.push(...absent.map(({ path }) => `the store "${path}": not on this node`));
  return reply;
}

async function verifyOne(node: Node, store: Store, signal: AbortSignal): Promise<Reply> {
  const { intentionCount, stateDigest, rebuiltDigest, reasons, peers } = await node.verify(store, {
    signal,
  });
  const pruned = store.history.windowMs === undefined ? undefined : await node.pruning.verify(store, signal);
  return {
    ...daemon.VerifyReply.create(),
    intentionCount: BigInt(intentionCount),
    stateDigest,
    rebuiltDigest,
    problems: [...reasons, ...(pruned?.problems ?? [])],
    warnings: pruned?.warnings ?? [],
    peers: peers.map(({ peer, verdict, versions }) => ({
      peer,
      name: holderName(node, store, peer),
      verdict: VERDICTS[verdict],
      ...(versions !== undefined && { versions }),
    })),
  };
}

/** For a child, whose digests and peers the reply has no place for. */
function problemsOf({ problems, stateDigest, rebuiltDigest, peers }: Reply, path: string): Reason[] {
  const isWrong = problems.length === 0 && !equalBytes(stateDigest, rebuiltDigest);
  const different = peers.filter(({ verdict }) => verdict === Verdict.DIFFERENT);
  return [
    ...problems,
    ...(isWrong
      ? [reason`the state does not match the log: ${advice("rebuild", "rebuild the store")} there`]
      : []),
    ...different.map(
      ({ peer, name, versions = "" }) =>
        `${memberLabel({ key: peer as PubKey, name: say(name) })} has the same writes but a different state (${say(versions)})`,
    ),
  ].map((text) => reason`"${path}": ${text}`);
}
