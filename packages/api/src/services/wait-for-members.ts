/** Implements `StoreService.Wait`. */
import { bytesKey, counted, equalBytes, LatticeError, type FileRef, type PubKey } from "@lattice/model";
import type { Store } from "@lattice/kernel";
import type { Node } from "@lattice/node";
import type { daemon } from "@lattice/proto";
import type { Member } from "@lattice/systemstore";
import { WAIT_MS, WAIT_MS_MAX } from "../limits.ts";
import { checkedFile, filesOf } from "./file-handlers.ts";
import { findMember } from "./find-member.ts";
import { memberLabel, memberSummary } from "./receipts-reply.ts";

/** Longer numbers are the start of a key. */
const COUNT = /^-?\d{1,7}$/;
const EXPLAINED_COUNT_MAX = 3;

/** The members that must hold a write. */
interface Quorum {
  /** Includes this node and the named members. */
  readonly count: number;
  /** By `bytesKey`. Includes this node. */
  readonly named: ReadonlySet<string>;
}

interface WaitLimit {
  readonly timeoutMs: number;
  readonly signal: AbortSignal;
}

export async function waitForMembers(
  node: Node,
  request: daemon.WaitRequest,
  signal: AbortSignal,
): Promise<daemon.WaitReply> {
  const store = node.open(request.store);
  const quorum = parseQuorum(request.members, node.membersOf(store).members(), node.self);
  const timeoutMs = Number(request.timeoutMs) || WAIT_MS;
  if (timeoutMs > WAIT_MS_MAX)
    throw new LatticeError("invalid-argument", "the time to wait is too long; the maximum is 7 days");
  const named = request.files.map(checkedFile);
  if (request.dryRun) return { holders: [] };
  const isEnough = (holders: readonly PubKey[]): boolean => heldCount(quorum, holders) === quorum.count;
  const endMs = performance.now() + timeoutMs;
  const limit = (): WaitLimit => ({ timeoutMs: Math.max(1, endMs - performance.now()), signal });
  const holders = await node.holdings.wait(store, isEnough, limit());
  if (isEnough(holders))
    return { holders: await waitForFiles(node, store, { quorum, holders, named, limit }) };
  const [held, wanted] = [String(heldCount(quorum, holders)), String(quorum.count)];
  throw new LatticeError(
    "timeout",
    `written here, held by ${held} of ${wanted}: ${explain(node, store, { quorum, holders })}; the write stays and syncs later, so do not repeat it`,
    { details: { written: "true", held, wanted } },
  );
}

/** A write is worth nothing without its file. Returns those that have both. */
async function waitForFiles(
  node: Node,
  store: Store,
  wish: { quorum: Quorum; holders: PubKey[]; named: readonly FileRef[]; limit: () => WaitLimit },
): Promise<PubKey[]> {
  const { quorum, named, limit } = wish;
  const keepsFiles = node.files !== undefined && store.type.files !== undefined;
  if (quorum.count === 1 || (!keepsFiles && named.length === 0)) return wish.holders;
  const { copies } = await filesOf(node, store);
  await store.rebuilt();
  const files = [...named, ...(await copies.onlyHere())];
  if (files.length === 0) return wish.holders;
  const shortfall = (others: readonly PubKey[]): number =>
    quorum.count - heldCount(quorum, [node.self, ...others]);
  const keepers = await copies.spread(files, { ...limit(), shortfall });
  const keeping = (holders: readonly PubKey[]): PubKey[] =>
    keepers.filter((keeper) => holders.some((key) => equalBytes(key, keeper)));
  const both = keeping(
    await node.holdings.wait(store, (holders) => shortfall(keeping(holders)) === 0, limit()),
  );
  if (shortfall(both) === 0) return [node.self, ...both];
  const [held, wanted] = [String(quorum.count - shortfall(both)), String(quorum.count)];
  throw new LatticeError(
    "timeout",
    `written here, but only ${held} of ${wanted} members hold the content of the files; a transfer that has begun goes on: see "store files", or wait longer with "store wait"`,
    { details: { written: "true", held, wanted } },
  );
}

function parseQuorum(words: readonly string[], members: readonly Member[], self: PubKey): Quorum {
  const named = new Set([bytesKey(self)]);
  let count = 1;
  for (const word of words.length === 0 ? ["all"] : words) {
    if (word === "all") for (const { key } of members) named.add(bytesKey(key));
    else if (COUNT.test(word)) count = Math.max(count, checkedCount(Number(word), members));
    else named.add(bytesKey(findMember(word, members, "wait for").key));
  }
  return { count: Math.max(count, named.size), named };
}

function checkedCount(count: number, members: readonly Member[]): number {
  if (count < 1)
    throw new LatticeError(
      "invalid-argument",
      `cannot wait for ${count} members; use 2 for this node and one other`,
    );
  if (count <= members.length) return count;
  throw new LatticeError(
    "failed-precondition",
    `cannot wait for ${count} members: the store has ${counted(members.length, "member")}; add one with "peer invite"`,
  );
}

/** Other members cannot take the place of a named one. */
function heldCount({ count, named }: Quorum, holders: readonly PubKey[]): number {
  const namedCount = holders.filter((key) => named.has(bytesKey(key))).length;
  return namedCount + Math.min(holders.length - namedCount, count - named.size);
}

function explain(
  node: Node,
  store: Store,
  { quorum, holders }: { quorum: Quorum; holders: readonly PubKey[] },
): string {
  if (!node.entries().some((entry) => entry.store === store)) return "the store was closed";
  const held = new Set(holders.map(bytesKey));
  const wouldHelp = (key: PubKey): boolean =>
    heldCount(quorum, [...holders, key]) > heldCount(quorum, holders);
  const missing = node.holdings
    .of(store)
    .members.filter(({ key }) => !held.has(bytesKey(key)) && wouldHelp(key));
  const texts = missing
    .slice(0, EXPLAINED_COUNT_MAX)
    .map((member) => `${memberLabel(member)} ${memberSummary(member)}`);
  return [
    ...texts,
    ...(missing.length > texts.length ? [`and ${missing.length - texts.length} more`] : []),
  ].join("; ");
}
