/** Implements `StoreService`. */
import {
  bytesFromKey,
  bytesKey,
  concatBytes,
  fromHex,
  ID_BYTES,
  LatticeError,
  readSeqBe,
  toHex,
  u64be,
  utf8,
  type IntentionId,
  type PubKey,
} from "@lattice/model";
import { assertEffect, parseRole, type Fork, type Store, type Witnessed } from "@lattice/kernel";
import { conditionOf, type Node } from "@lattice/node";
import { daemon, StoreServiceClient } from "@lattice/proto";
import { mayAdminister, NAME_BYTES_MAX, Role, roleName } from "@lattice/systemstore";
import { implementService, type ServiceHandlers } from "../handlers.ts";
import { backupHandlers } from "./backup-handlers.ts";
import { explain } from "./explain.ts";
import { fileHandlers } from "./file-handlers.ts";
import { lifecycleHandlers } from "./lifecycle-handlers.ts";
import { memberHandlers } from "./member-handlers.ts";
import { pageOf, type PageWish } from "./list-page.ts";
import { listPeers, why } from "./peers.ts";
import { pipeline } from "./pipeline.ts";
import { receiptsReply } from "./receipts-reply.ts";
import { toIntentionInfo, toStore } from "./store-message.ts";
import { upgradeStore } from "./upgrade-store.ts";
import { verifyFamily } from "./verify-store.ts";
import { waitForMembers } from "./wait-for-members.ts";

const PAGE_COUNT = 100;
const PAGE_COUNT_MAX = 1000;
const CANDIDATES_MAX = 8;
const FOUND_COUNT_MAX = 256;
const SEARCH_STEP_COUNT = 1024;
/** A page of the log ends early if its intentions have this size. */
const PAGE_BYTES_MAX = 4 << 20;
const SEQ_BYTES = 8;
const CURSOR_TEXT = "invalid cursor; pass `next` of the previous page";

export function storeService(node: Node): ServiceHandlers<StoreServiceClient> {
  return implementService(StoreServiceClient, {
    create: async ({ name, type, parent }) => {
      checkName(name);
      const above = parent === "" ? undefined : node.open(parent);
      const entry = await node.createStore({ name, type, parent: above });
      return { ...toStore(node, entry), warnings: node.nameClashes.of(entry) };
    },
    copy: async ({ store, name, acceptIncomplete }, { signal }) => {
      checkName(name);
      const copy = await node.copyStore(node.open(store), { name, acceptIncomplete, signal });
      return { ...toStore(node, copy), warnings: [...copy.warnings] };
    },
    pipeline: (request, { signal }) => pipeline(node, request, signal),
    ...backupHandlers(node),
    ...fileHandlers(node),
    ...memberHandlers(node),
    ...lifecycleHandlers(node),
    list: async ({ rootsOnly, ...wish }) => {
      const entries = node.entries().filter(({ row }) => rootsOnly !== true || row.parentHash === undefined);
      const { items, next } = pageOf(entries, ({ row }) => row.id, wish);
      return { stores: items.map((entry) => toStore(node, entry)), next };
    },
    resolve: async ({ store }) => toStore(node, node.resolve(store)),
    status: async ({ store }) => {
      await node.noticeClock();
      return statusOf(node, store, await receiptsReply(node, node.open(store)));
    },
    setName: async ({ store, name }) => {
      checkName(name);
      const opened = node.open(store);
      checkMayName(node.membersOf(opened).roleNow(node.self));
      await submitSystem(opened, { oneofKind: "setName", setName: { name } });
      return { warnings: node.nameClashes.of(node.entryOf(opened)) };
    },
    sync: async ({ store }, { signal }) => {
      const opened = node.open(store);
      const members = node.membersOf(opened);
      await node.noticeClock();
      const results = await node.sync(opened, { signal });
      // Sends intentions that were held back until the members' clocks were known.
      await node.settleTimes(opened).catch(() => undefined);
      // The caller may stop the node next.
      await node.holdings.refresh(opened);
      return {
        warnings: node.storeWarnings(opened),
        peers: results.map(({ peer, received, sent, same, error }) => ({
          peer,
          name: members.memberName(peer),
          received: BigInt(received),
          sent: BigInt(sent),
          same,
          error,
        })),
      };
    },
    verify: async ({ store }, { signal }) => verifyFamily(node, node.open(store), signal),
    listTasks: async () => ({
      tasks: node.tasks().map((task) => ({ ...task, done: BigInt(task.done), total: BigInt(task.total) })),
    }),
    rebuild: async ({ store }, { signal }) => {
      const { entry, log } = await node.rebuild(node.resolve(store), { signal });
      if (entry.store === undefined) throw new LatticeError("failed-precondition", entry.problem);
      const { log: rebuilt } = entry.store;
      return {
        intentionCount: BigInt(rebuilt.head.wseq),
        stateDigest: entry.store.digest(),
        lost: [...log.lost],
      };
    },
    upgrade: async ({ store, dryRun }) => upgradeStore(node, node.open(store), dryRun),
    history: async (request, { signal }) => pageOfLog(node, request, { reverse: true, signal }),
    log: async (request, { signal }) => pageOfLog(node, request, { reverse: false, signal }),
    floating: async (request) => pageOfFloating(node, request),
    tips: async ({ store, ...wish }) => {
      const opened = node.open(store);
      const members = node.membersOf(opened);
      const { items, next } = pageOf(opened.log.tips(), ({ id }) => id, wish);
      return {
        next,
        tips: items.map(({ author, seq, id }) => ({
          author,
          id,
          seq: BigInt(seq),
          name: members.memberName(author),
        })),
      };
    },
    intention: async (request, { signal }) => findIntention(node, request, signal),
    forks: async ({ store, ...wish }) => {
      const opened = node.open(store);
      const members = node.membersOf(opened);
      const keyOf = ({ author, storePrev }: Fork) => concatBytes(author, storePrev);
      const { items, next } = pageOf(opened.log.forks(), keyOf, wish);
      return {
        next,
        forks: items.map(({ author, storePrev, branches }) => ({
          author,
          name: members.memberName(author),
          seq: BigInt((opened.log.get(storePrev)?.intention.seq ?? 0) + 1),
          ids: [...branches],
        })),
      };
    },
    digest: async ({ store }) => {
      const opened = node.open(store);
      return {
        digest: opened.digest(),
        tables: opened.tableSums().map(({ table, sum }) => ({ table, rowCount: sum.count, sum: sum.sum() })),
        intentionCount: BigInt(opened.log.head.wseq),
        fingerprint: opened.log.head.setSum.encode(),
      };
    },
    explain: async ({ store, subject }) => explain(node, node.open(store), subject),
    why: (request, { signal }) => why(node, request, signal),
    listPeers: async ({ store, ...wish }) => listPeers(node, node.open(store), wish),
    receipts: async ({ store, awayMs, refresh, brief }) => {
      if (refresh) await node.custody.refresh(node.open(store));
      await node.whenSwitched(store);
      if (brief) return daemon.ReceiptsReply.create();
      return await receiptsReply(node, node.open(store), { awayMs: Number(awayMs) });
    },
    wait: (request, { signal }) => waitForMembers(node, request, signal),
    invite: async ({ store, role, expiresInMs }) => {
      const invited = role === "" ? Role.WRITER : parseRole(role);
      const made = await node.invite(node.open(store), { role: invited, expiresInMs: Number(expiresInMs) });
      return {
        token: made.token,
        expiresMs: BigInt(made.expiresMs),
        invite: made.secretHash,
        local: made.isLocal,
      };
    },
    link: async ({ store }) => ({ link: node.link(node.open(store)) }),
    resumeWrites: async ({ store }) => ({ storeCount: await node.returns.resume(node.open(store)) }),
    listInvites: async ({ store, ...wish }) => listInvites(node.open(store), wish),
    uninvite: async ({ store, invite }) => uninvite(node.open(store), invite),
  });
}

function statusOf(node: Node, text: string, receipts: daemon.ReceiptsReply): daemon.StoreStatus {
  const entry = node.resolve(text);
  const store = node.open(text);
  const { log, system, replica } = store;
  const members = node.membersOf(store);
  const tips = log.tips();
  return {
    store: toStore(node, entry),
    schema: system.schemaNow(),
    intentionCount: BigInt(log.head.wseq),
    authorCount: new Set(tips.map(({ author }) => bytesKey(author))).size,
    headCount: log.heads().length,
    floatingCount: replica.floating.count,
    forkCount: log.forkCount(),
    poisonCount: replica.projection.poisonCount(),
    cutCount: replica.projection.cutCount(),
    projectedCount: BigInt(replica.projection.cursor.wseq),
    projectionPaused: replica.projection.paused,
    memberCount: members.memberKeys().length,
    role: roleName(members.roleNow(node.self)),
    livePeers: node.livePeers(store),
    fingerprint: log.head.setSum.encode(),
    stateDigest: store.digest(),
    diskBytes: BigInt(node.diskBytes(store)),
    warnings: node.storeWarnings(store),
    writesPaused: node.returns.whyPaused(store),
    receipts,
    level: system.levelNow(),
    rebuilding: store.isRebuilding,
    rejected: Object.fromEntries(
      [...store.rejectedByReason].map(([reason, count]) => [reason, BigInt(count)]),
    ),
  };
}

function pageLimit(limit: number): number {
  return limit === 0 ? PAGE_COUNT : Math.min(limit, PAGE_COUNT_MAX);
}

/** The cursor is the log position where the next page starts. */
async function pageOfLog(
  node: Node,
  { store: text, limit, cursor }: daemon.PageRequest,
  { reverse, signal }: { reverse: boolean; signal: AbortSignal },
): Promise<daemon.IntentionPage> {
  const store = node.open(text);
  const count = pageLimit(limit);
  const start = reverse ? store.log.head.wseq : 1;
  const from = cursor.length === 0 ? start : placeInLog(cursor);
  const pacer = store.pacer(signal);
  const intentions: daemon.IntentionInfo[] = [];
  let next = reverse ? Math.min(from, start) : from;
  const isEnd = (): boolean => next < 1 || next > store.log.head.wseq;
  for (let bytes = 0; !isEnd() && intentions.length < count && bytes < PAGE_BYTES_MAX;) {
    const record = store.log.at(next);
    intentions.push(toInfo(node, store, record));
    bytes += record.intention.body.length;
    next += reverse ? -1 : 1;
    await pacer.pause();
  }
  return { intentions, next: isEnd() ? new Uint8Array(0) : u64be(next) };
}

function placeInLog(cursor: Uint8Array): number {
  const place = cursor.length === SEQ_BYTES ? readSeqBe(cursor) : 0;
  if (place > 0 && Number.isSafeInteger(place)) return place;
  throw new LatticeError("invalid-argument", CURSOR_TEXT);
}

function pageOfFloating(
  node: Node,
  { store: text, limit, cursor }: daemon.PageRequest,
): daemon.IntentionPage {
  const store = node.open(text);
  if (cursor.length > 0 && cursor.length !== ID_BYTES)
    throw new LatticeError("invalid-argument", CURSOR_TEXT);
  const after = bytesKey(cursor);
  const ids = [...store.replica.floating.all()].filter(({ intention }) => bytesKey(intention.id) > after);
  const page = ids.slice(0, pageLimit(limit));
  return {
    intentions: page.map(({ intention }) => ({
      ...toIntentionInfo(node, store, intention),
      note: store.replica.holdReason(intention),
    })),
    next: page.length < ids.length ? bytesFromKey(bytesKey(page.at(-1)!.intention.id)) : new Uint8Array(0),
  };
}

function toInfo(node: Node, store: Store, record: Witnessed): daemon.IntentionInfo {
  return toIntentionInfo(node, store, record.intention, record);
}

async function findIntention(
  node: Node,
  { store: name, prefix: text }: { store: string; prefix: string },
  signal: AbortSignal,
): Promise<daemon.IntentionInfo> {
  const store = node.open(name);
  const prefix = text.trim().toLowerCase().replace(/^0x/, "");
  const bytes = fromHex(prefix.length % 2 === 0 ? prefix : prefix.slice(0, -1));
  if (prefix.length < 4 || bytes === undefined) {
    throw new LatticeError("invalid-argument", "use at least 4 hexadecimal digits of the intention's hash");
  }
  const matches = (id: IntentionId) =>
    toHex(id.subarray(8)).startsWith(prefix) || toHex(id).startsWith(prefix);
  const found = (await findByPrefix(store, bytes, signal)).filter(matches);
  const floating = [...store.replica.floating.all()].filter(({ intention }) => matches(intention.id));
  if (found.length + floating.length > 1) {
    const names = [...found, ...floating.map(({ intention }) => intention.id)].slice(0, CANDIDATES_MAX);
    throw new LatticeError(
      "ambiguous",
      `${text} could be ${names.map((id) => toHex(id.subarray(8)).slice(0, 16)).join(", ")}`,
    );
  }
  if (found[0] !== undefined) return toInfo(node, store, store.log.get(found[0])!);
  if (floating[0] !== undefined) return toIntentionInfo(node, store, floating[0].intention);
  throw new LatticeError("not-found", `no intention starts with ${text}`);
}

/** Searches in steps, because no index is sorted by hash. */
async function findByPrefix(store: Store, prefix: Uint8Array, signal: AbortSignal): Promise<IntentionId[]> {
  const pacer = store.pacer(signal);
  const found: IntentionId[] = [];
  let from: IntentionId | undefined;
  do {
    await pacer.pause();
    const step = store.log.searchByPrefix(prefix, { from, count: SEARCH_STEP_COUNT });
    found.push(...step.found);
    from = step.next;
  } while (from !== undefined && found.length < FOUND_COUNT_MAX);
  return found;
}

function listInvites(store: Store, wish: PageWish): daemon.ListInvitesReply {
  const { items, next } = pageOf(store.system.invites(), ({ secretHash }) => secretHash, wish);
  return {
    next,
    invites: items.map((invite) => ({
      invite: invite.secretHash,
      role: roleName(invite.role),
      expiresMs: invite.expiresMs,
      state: conditionOf(invite, Date.now()),
      inviter: invite.inviter as PubKey,
      usedBy: invite.usedBy,
    })),
  };
}

async function uninvite(store: Store, text: string): Promise<daemon.UninviteReply> {
  const prefix = text.trim().toLowerCase();
  const found = store.system
    .invites()
    .filter(({ secretHash }) => prefix !== "" && toHex(secretHash).startsWith(prefix));
  if (found.length === 0)
    throw new LatticeError("not-found", `no invite starts with "${text}": "peer invites" lists them`);
  if (found.length > 1) {
    const names = found.slice(0, CANDIDATES_MAX).map(({ secretHash }) => toHex(secretHash).slice(0, 16));
    throw new LatticeError("ambiguous", `"${text}" could be ${names.join(", ")}`);
  }
  const { secretHash } = found[0]!;
  await submitSystem(store, { oneofKind: "uninvite", uninvite: { secretHash } });
  return {};
}

/** Other nodes would ignore a new name from anyone else. */
function checkMayName(role: Role): void {
  if (mayAdminister(role)) return;
  throw new LatticeError(
    "permission-denied",
    `a ${roleName(role) || "stranger"} cannot rename the store: ask an admin or the owner`,
  );
}

/** Names of several lines cannot be typed. Other nodes would ignore a name that is too long. */
function checkName(name: string): void {
  if (/\p{Cc}/u.test(name))
    throw new LatticeError(
      "invalid-argument",
      "the name of a store must be one line without control characters",
    );
  const size = utf8(name).length;
  if (size <= NAME_BYTES_MAX) return;
  throw new LatticeError("invalid-argument", `the name has ${size} bytes; the maximum is ${NAME_BYTES_MAX}`);
}

async function submitSystem(store: Store, op: Parameters<Store["submitSystem"]>[0]): Promise<void> {
  assertEffect(store, await store.submitSystem(op));
}
