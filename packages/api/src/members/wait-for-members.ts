/** Implements `StoreService.Wait`. */
import {
  advice,
  bytesKey,
  counted,
  equalBytes,
  LatticeError,
  reason,
  toHex,
  type PubKey,
} from "@lattice/model";
import type { Store } from "@lattice/kernel";
import type { Node, OpenPart, Waited } from "@lattice/node";
import type { daemon } from "@lattice/proto";
import type { WithReasons } from "@lattice/rpc";
import { WAIT_MS, WAIT_MS_MAX } from "../limits.ts";
import { checkedFile, filesOf } from "../files/content-handlers.ts";
import { namedHolders } from "../keepers/holders.ts";
import { openBoth, openData } from "../teams/resolve-team.ts";
import { findDevices, memberLabel } from "./find-member.ts";
import { REFUSES_DEVICE, copyStatusText } from "./copy-status-text.ts";

/** Longer numbers are the start of a key. */
const COUNT = /^-?\d{1,7}$/;
const EXPLAINED_COUNT_MAX = 3;

/** The members that must hold a write. */
interface Quorum {
  /** Includes this node and the named members. */
  readonly count: number;
  /** One device of each set must hold it, by `bytesKey`. The first set is this node. */
  readonly named: readonly ReadonlySet<string>[];
}

export async function waitForMembers(
  node: Node,
  request: daemon.WaitRequest,
  signal: AbortSignal,
): Promise<WithReasons<daemon.WaitReply>> {
  const [store, data = store] = openBoth(node, request.store);
  const quorum = parseQuorum(request.members, node, store);
  const timeoutMs = Number(request.timeoutMs) || WAIT_MS;
  if (timeoutMs > WAIT_MS_MAX)
    throw new LatticeError("invalid-argument", "the time to wait is too long; the maximum is 7 days");
  const files = request.files.map(checkedFile);
  if (request.dryRun) return { holders: [], warnings: [] };
  // It throws if the store cannot hold files.
  if (files.length > 0) await filesOf(node, openData(node, request.store));
  const { closed, absent } = request.oneWrite ? { closed: [], absent: [] } : node.familyOf(store);
  const [unopened] = closed;
  if (unopened !== undefined && quorum.count > 1)
    throw new LatticeError(
      "failed-precondition",
      reason`the store "${unopened.path}" is not open: ${unopened.problem}`,
    );
  const shortfall = (holders: readonly PubKey[]): number => quorum.count - heldCount(quorum, holders);
  const scope = request.oneWrite ? "write" : "family";
  const parts = await node.custody.wait(store, { shortfall, scope, data, files, timeoutMs, signal });
  const failed = parts.find(({ short }) => short !== undefined);
  if (failed !== undefined)
    throw await failureOf(node, failed, {
      quorum,
      isTop: failed.path === parts[0]!.path,
      oneWrite: request.oneWrite,
    });
  const hasAll = (key: PubKey): boolean =>
    parts.every(({ holders }) => holders.some((each) => equalBytes(each, key)));
  return {
    holders: parts[0]!.holders.filter(hasAll),
    warnings: [
      ...parts.slice(1).flatMap(({ path, store: part }) =>
        node.holdings
          .of(part)
          .members.filter(
            ({ key, isAbsent }) => isAbsent && quorum.named.some((keys) => keys.has(bytesKey(key))),
          )
          .map(
            (member) =>
              `${memberLabel(member)} does not keep "${path}", in which this node has no writes to wait for`,
          ),
      ),
      ...absent.map(({ path }) => `"${path}" is not on this node, so the wait does not cover it`),
      ...parts
        .filter(({ uncoveredFileCount }) => uncoveredFileCount > 0)
        .map(
          ({ path, uncoveredFileCount: count }) =>
            reason`${counted(count, "file")} in "${path}" may have no second copy; the wait covers only files on this node: see ${advice("list-files", "the list of files")}`,
        ),
    ],
  };
}

async function failureOf(
  node: Node,
  part: OpenPart & Waited,
  { quorum, isTop, oneWrite }: { quorum: Quorum; isTop: boolean; oneWrite: boolean },
): Promise<LatticeError> {
  const { store, path, short, holders, full } = part;
  const held = String(heldCount(quorum, holders));
  const wanted = String(quorum.count);
  const details = { written: "true", held, wanted };
  const place = isTop ? "" : ` in "${path}"`;
  const departure = node.departures.stateOf(store);
  if (departure?.kind === "removed")
    return new LatticeError(
      "timeout",
      `${oneWrite ? "written here, but it does" : `the writes${place} do`} not sync: ${departure.text}`,
      { details },
    );
  if (short === "writes") {
    const { why, isRefused } = await explain(node, store, { quorum, holders });
    const when = isRefused ? "only if this device is accepted" : "later";
    const text = oneWrite
      ? `written here, held by ${held} of ${wanted}: ${why}; the write stays and syncs ${when}, so do not repeat it`
      : `the writes${place} are held by ${held} of ${wanted}: ${why}; they stay and sync ${when}, so you can wait again`;
    return new LatticeError("timeout", text, { details });
  }
  const start = `${oneWrite ? "written here, but " : ""}only ${held} of ${wanted} members hold the content of the files${place}`;
  const names = full.map((key) => node.labelOf(store, key));
  const isOfKeepers = full.every((key) => node.isKeeper(store, key));
  const outage = isOfKeepers && full[0] && (await node.keepers()).quotas.outageOf([store], full[0]);
  const ofKeeper = outage ? `tell the operator that ${outage}` : "ask the operator for a larger token";
  const remedy = isOfKeepers ? ofKeeper : "free some space there";
  const text =
    full.length === 0
      ? reason`a transfer that has begun goes on: see ${advice("list-files", "the list of files")}, or ${advice("wait-longer", "wait longer")}`
      : `there is no room for them on ${names.join(", ")}: ${remedy}, or wait for another member`;
  return new LatticeError(full.length === 0 ? "timeout" : "unavailable", reason`${start}; ${text}`, {
    details,
  });
}

/** The name of a person means any of its devices; that of this node's own person, any other one. A keeper counts like a member. */
function parseQuorum(words: readonly string[], node: Node, store: Store): Quorum {
  const { self } = node;
  const holders = namedHolders(node, store);
  const keeperCount = node.keepersOf(store).length;
  const named = new Map<string, Set<string>>();
  const add = (keys: readonly PubKey[]): unknown =>
    named.set(keys.map(toHex).join(), new Set(keys.map(bytesKey)));
  let count = 1;
  add([self]);
  for (const word of words.length === 0 ? ["all"] : words) {
    if (word === "all") for (const { key } of holders) add([key]);
    else if (COUNT.test(word))
      count = Math.max(
        count,
        checkedCount(Number(word), { memberCount: holders.length - keeperCount, keeperCount }),
      );
    else {
      const keys = findDevices(word, holders, "wait for").map(({ key }) => key);
      add(keys.length === 1 ? keys : keys.filter((key) => !equalBytes(key, self)));
    }
  }
  const all = [...named.values()];
  const sets = all.filter(
    (keys) => keys.size === 1 || !all.some((other) => other !== keys && other.isSubsetOf(keys)),
  );
  return { count: Math.max(count, sets.length), named: sets };
}

function checkedCount(
  count: number,
  { memberCount, keeperCount }: { memberCount: number; keeperCount: number },
): number {
  if (count < 1)
    throw new LatticeError(
      "invalid-argument",
      `cannot wait for ${count} members; use 2 for this node and one other`,
    );
  if (count <= memberCount + keeperCount) return count;
  const keepers = keeperCount === 0 ? "" : ` and ${counted(keeperCount, "keeper")}`;
  throw new LatticeError(
    "failed-precondition",
    reason`cannot wait for ${count} members: the store has ${counted(memberCount, "member")}${keepers}; ${advice("invite", "invite another")}`,
  );
}

/** Other members cannot take the place of a named one. */
function heldCount({ count, named }: Quorum, holders: readonly PubKey[]): number {
  const held = new Set(holders.map(bytesKey));
  const namedCount = named.filter((keys) => !keys.isDisjointFrom(held)).length;
  return namedCount + Math.min(holders.length - namedCount, count - named.length);
}

async function explain(
  node: Node,
  store: Store,
  { quorum, holders }: { quorum: Quorum; holders: readonly PubKey[] },
): Promise<{ why: string; isRefused: boolean }> {
  if (!node.entries().some((entry) => entry.store === store))
    return { why: "the store was closed", isRefused: false };
  const held = new Set(holders.map(bytesKey));
  const wouldHelp = (key: PubKey): boolean =>
    heldCount(quorum, [...holders, key]) > heldCount(quorum, holders);
  const { copyStatuses } = await node.custody.report(store);
  const missing = copyStatuses.filter(({ key }) => !held.has(bytesKey(key)) && wouldHelp(key));
  const refusing = missing.filter(({ key }) => node.isRefusedBy(store, key));
  const texts = [
    ...refusing.map((each) => `${memberLabel(each)} ${REFUSES_DEVICE}`),
    ...missing
      .filter((each) => !refusing.includes(each))
      .map((each) => `${memberLabel(each)} ${copyStatusText(each, node.nowMs)}`),
  ];
  const restCount = texts.length - EXPLAINED_COUNT_MAX;
  const shown = [...texts.slice(0, EXPLAINED_COUNT_MAX), ...(restCount > 0 ? [`and ${restCount} more`] : [])];
  return { why: shown.join("; "), isRefused: refusing.length > 0 };
}
