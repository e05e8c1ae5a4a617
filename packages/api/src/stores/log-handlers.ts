/** Implements the methods that show signed writes. For a team, they cover the log of its members and that of its data. */
import type { Store } from "@lattice/kernel";
import type { HistoryRecord } from "@lattice/kernel/internal";
import {
  bytesKey,
  compareBytes,
  concatBytes,
  equalBytes,
  fromHex,
  ID_BYTES,
  LatticeError,
  toHex,
  type IntentionId,
} from "@lattice/model";
import type { Node } from "@lattice/node";
import type { daemon, StoreServiceClient } from "@lattice/proto";
import type { Handlers } from "@lattice/rpc";
import { decodeBookmark, encodeBookmark, Use } from "../activity/bookmark.ts";
import { CANDIDATES_MAX } from "../limits.ts";
import { pageOf } from "../list-page.ts";
import { openBoth } from "../teams/resolve-team.ts";
import { toIntentionInfo } from "./intention-info.ts";
import { forksIn } from "./store-status.ts";

const PAGE_COUNT = 100;
const PAGE_COUNT_MAX = 1000;
/** A page of the log ends early if its intentions have this size. */
const PAGE_BYTES_MAX = 4 << 20;
const NONE = new Uint8Array(0);

type LogMethod = "history" | "log" | "floating" | "tips" | "intention" | "forks";

export function logHandlers(node: Node): Pick<Handlers<StoreServiceClient>, LogMethod> {
  return {
    history: async (request, { signal }) => pageOfLog(node, request, { reverse: true, signal }),
    log: async (request, { signal }) => pageOfLog(node, request, { reverse: false, signal }),
    floating: async (request) => pageOfFloating(node, request),
    intention: async (request, { signal }) => findIntention(node, request, signal),
    tips: async ({ store, ...paging }) => {
      const members = node.membersOf(node.open(store));
      const tips = openBoth(node, store).flatMap(({ history }) => history.local.tips());
      const { items, next } = pageOf(tips, ({ id }) => id, paging);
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
    forks: async ({ store: text, ...paging }) => {
      const forks = openBoth(node, text).flatMap((store) =>
        forksIn(store).map((fork) => ({ ...fork, store })),
      );
      const { items, next } = pageOf(
        forks,
        ({ store, author, storePrev }) => concatBytes(store.id, author, storePrev),
        paging,
      );
      return {
        next,
        forks: items.map(({ store, author, storePrev, branches }) => ({
          author,
          name: node.membersOf(store).memberName(author),
          seq: BigInt((store.history.local.get(storePrev)?.intention.seq ?? 0) + 1),
          ids: [...branches],
        })),
      };
    },
  };
}

/** The part of one store's log that is left to read. */
interface Source {
  readonly store: Store;
  readonly rest: Iterator<Listed, undefined>;
  /** Undefined at the end. */
  head: Listed | undefined;
}

type Listed = HistoryRecord & { readonly cursor: Uint8Array };

/** Merges the logs by the time of arrival. Each keeps its own order, so parents still come before their children. */
async function pageOfLog(
  node: Node,
  { store: text, limit, cursor }: daemon.PageRequest,
  { reverse, signal }: { reverse: boolean; signal: AbortSignal },
): Promise<daemon.IntentionPage> {
  const stores = openBoth(node, text);
  // Within one millisecond, the root's writes are the earlier ones.
  const sources = sourcesOf(reverse ? stores.toReversed() : stores, { cursor, reverse });
  const pacer = stores[0].pacer(signal);
  const intentions: daemon.IntentionInfo[] = [];
  for (let bytes = 0; intentions.length < pageLimit(limit) && bytes < PAGE_BYTES_MAX;) {
    const source = nextOf(sources, reverse);
    if (source?.head === undefined) break;
    intentions.push(toInfo(node, source.store, source.head));
    bytes += source.head.intention.body.length;
    source.head = source.rest.next().value;
    await pacer.pause();
  }
  const places = sources.flatMap(({ store, head }) =>
    head === undefined ? [] : { storeId: store.id, position: NONE, cursor: head.cursor },
  );
  return { intentions, next: places.length === 0 ? NONE : encodeBookmark({ use: Use.cursor, places }) };
}

function sourcesOf(
  stores: readonly Store[],
  { cursor, reverse }: { cursor: Uint8Array; reverse: boolean },
): Source[] {
  const places = cursor.length === 0 ? undefined : decodeBookmark(cursor, "cursor").places;
  const sources = stores.flatMap((store) => {
    const from = places ? places.find(({ storeId }) => equalBytes(storeId, store.id))?.cursor : NONE;
    if (from === undefined) return [];
    const rest = store.history.local.list(from, { reverse });
    return { store, rest, head: rest.next().value };
  });
  if (sources.length === 0 || (places && sources.length < places.length)) throw invalidCursor();
  return sources;
}

function nextOf(sources: readonly Source[], reverse: boolean): Source | undefined {
  const rankOf = ({ head }: Source): number => (reverse ? -head!.wallMs : head!.wallMs);
  return sources.filter(({ head }) => head !== undefined).sort((a, b) => rankOf(a) - rankOf(b))[0];
}

function pageOfFloating(
  node: Node,
  { store: text, limit, cursor }: daemon.PageRequest,
): daemon.IntentionPage {
  const stores = openBoth(node, text);
  if (cursor.length > 0 && cursor.length !== ID_BYTES) throw invalidCursor();
  const after = bytesKey(cursor);
  const rest = stores
    .flatMap((store) => Array.from(store.history.floating.all(), (intention) => ({ store, intention })))
    .filter(({ intention }) => bytesKey(intention.id) > after)
    .sort((a, b) => compareBytes(a.intention.id, b.intention.id));
  const page = rest.slice(0, pageLimit(limit));
  return {
    intentions: page.map(({ store, intention }) => ({
      ...toIntentionInfo(node, store, intention),
      note: store.history.floating.reason(intention),
    })),
    next: page.length < rest.length ? page.at(-1)!.intention.id.slice() : NONE,
  };
}

async function findIntention(
  node: Node,
  { store: name, prefix: text }: daemon.IntentionRequest,
  signal: AbortSignal,
): Promise<daemon.IntentionInfo> {
  const stores = openBoth(node, name);
  const prefix = text.trim().toLowerCase().replace(/^0x/, "");
  const bytes = fromHex(prefix.length % 2 === 0 ? prefix : prefix.slice(0, -1));
  if (prefix.length < 4 || bytes === undefined) {
    throw new LatticeError("invalid-argument", "use at least 4 hexadecimal digits of the write's hash");
  }
  const matches = (id: IntentionId): boolean =>
    toHex(id.subarray(8)).startsWith(prefix) || toHex(id).startsWith(prefix);
  const found: daemon.IntentionInfo[] = [];
  for (const store of stores) {
    const { local, floating } = store.history;
    for (const id of await local.search(bytes, signal))
      if (matches(id)) found.push(toInfo(node, store, local.get(id)!));
    for (const intention of floating.all())
      if (matches(intention.id)) found.push(toIntentionInfo(node, store, intention));
  }
  if (found.length > 1) {
    const names = found.slice(0, CANDIDATES_MAX).map(({ id }) => toHex(id.subarray(8)).slice(0, 16));
    throw new LatticeError("ambiguous", `${text} could be ${names.join(", ")}`);
  }
  if (found[0] === undefined) throw new LatticeError("not-found", `no write starts with ${text}`);
  return found[0];
}

function toInfo(node: Node, store: Store, record: HistoryRecord): daemon.IntentionInfo {
  return toIntentionInfo(node, store, record.intention, record);
}

function pageLimit(limit: number): number {
  return limit === 0 ? PAGE_COUNT : Math.min(limit, PAGE_COUNT_MAX);
}

function invalidCursor(): LatticeError {
  return new LatticeError("invalid-argument", "invalid cursor; pass `next` of the previous page");
}
