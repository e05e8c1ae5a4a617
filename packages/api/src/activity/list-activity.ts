/**
 * Implements `StoreService.Activity`. It reads the logs backwards and stores nothing.
 *
 * The first page fixes the end of each log, and the cursor carries these ends along. So all pages show one set of writes, and
 * `position` is exactly the end of that set.
 */
import type { Store } from "@lattice/kernel";
import type { HistoryStep } from "@lattice/kernel/internal";
import {
  bytesKey,
  compareBytes,
  equalBytes,
  hlcToMs,
  LatticeError,
  type Intention,
  type PubKey,
} from "@lattice/model";
import { loadedCirclesOf, usedCirclesOf, type Node } from "@lattice/node";
import type { daemon } from "@lattice/proto";
import { isKeeperChange } from "../keepers/keeper-ops.ts";
import { ACTIVITY } from "../limits.ts";
import { findDevices, namedIn, type Named } from "../members/find-member.ts";
import { openBoth } from "../teams/resolve-team.ts";
import { decodeBookmark, encodeBookmark, Use, type Place } from "./bookmark.ts";
import { describeWrite, effectText, isCut, isPartOfCreation, subjectBytes } from "./describe-write.ts";

const NONE = new Uint8Array(0);

/** The part of one store's log that is left to read. */
interface Source {
  readonly store: Store;
  /** Changes of a team's data have the id and the name of the team. */
  readonly storeId: Uint8Array;
  readonly storeName: string;
  readonly range: { readonly since: Uint8Array | undefined; readonly until: Uint8Array };
  cursor: Uint8Array;
  /** The write at the cursor; undefined at the end. */
  step: HistoryStep | undefined;
}

export async function listActivity(
  node: Node,
  request: daemon.ActivityRequest,
  signal: AbortSignal,
): Promise<daemon.ActivityReply> {
  const stores = await storesOf(node, request, signal);
  // A change of a circle's people is described only once its code has loaded.
  for (const store of stores) await usedCirclesOf(store);
  const authors = authorsOf(node, stores, request.member);
  const since = sinceOf(request, stores);
  const places =
    request.cursor.length > 0 ? decodeBookmark(request.cursor, "cursor").places : firstPlaces(stores, since);
  const sources = await openSources(node, { places, stores, since, signal });
  const changes = await readChanges(node, [...sources.values()], { request, authors, signal });
  // Other work has run meanwhile.
  for (const source of sources.values()) assertReadable(source);
  const rest = places.map((place) => {
    const source = sources.get(bytesKey(place.storeId));
    return { ...place, cursor: source?.step && source.cursor };
  });
  return {
    changes,
    next: rest.some(({ cursor }) => cursor) ? encodeBookmark({ use: Use.cursor, places: rest }) : NONE,
    position: encodeBookmark({
      use: request.store === "" ? Use.allStores : Use.oneStore,
      places: places.map(({ storeId, position }) => ({ storeId, position })),
    }),
  };
}

/** One store that cannot be read is an error. A list of all stores leaves it out, and also the account. */
async function storesOf(node: Node, request: daemon.ActivityRequest, signal: AbortSignal): Promise<Store[]> {
  const text = request.store;
  const action = actionOf(request.since.length > 0);
  if (text === "")
    return node
      .entries()
      .filter((entry) => !node.isOfAccount(entry))
      .flatMap(({ store }) => (store && !store.gate.check(action) ? [store] : []));
  const stores = openBoth(node, text);
  for (const store of stores) {
    await store.state?.readComplete(() => undefined, { signal });
    store.gate.assert(action);
  }
  return stores;
}

/** A store that needs an update cannot describe its newest writes, so a reader of changes must not move past them. */
function actionOf(hasSince: boolean): "read" | "stale-read" {
  return hasSince ? "read" : "stale-read";
}

/** By `bytesKey`. The name of a person means all its keys. */
function authorsOf(node: Node, stores: readonly Store[], word: string): ReadonlySet<string> | undefined {
  if (word === "") return undefined;
  const systems = [...new Set(stores.map((store) => node.membersOf(store)))];
  const lists = systems.map((system) => namedIn(system, [...system.members(), ...system.formerMembers()]));
  // A device has another person in each store, and can have another name.
  const people = new Map<string, PubKey>();
  for (const list of lists)
    for (const devices of Map.groupBy(list, ({ person }) => bytesKey(person)).values()) {
      const person = devices.map(({ key }) => people.get(bytesKey(key))).find(Boolean) ?? devices[0]!.person;
      for (const { key } of devices) people.set(bytesKey(key), person);
    }
  const members = lists.flat().map((member) => ({ ...member, person: people.get(bytesKey(member.key))! }));
  const found = findDevices(word, members, "list the changes by");
  const keysOf = ({ key, personName }: Named): readonly PubKey[] =>
    personName === word ? systems.flatMap((system) => system.keysOf(key)) : [key];
  return new Set(found.flatMap(keysOf).map(bytesKey));
}

/** The places of the request's position, by store. */
function sinceOf(request: daemon.ActivityRequest, stores: readonly Store[]): Map<string, Place> | undefined {
  if (request.since.length === 0) return undefined;
  const { use, places } = decodeBookmark(request.since, "position");
  const isOfOneStore = request.store !== "";
  const kept = places.filter(
    ({ storeId }) => !isOfOneStore || stores.some(({ id }) => equalBytes(storeId, id)),
  );
  if (use === Use.oneStore && (!isOfOneStore || kept.length === 0))
    throw new LatticeError(
      "invalid-argument",
      "the position belongs to another list; use it for its own store",
    );
  return new Map(kept.map((place) => [bytesKey(place.storeId), place]));
}

/** A store that cannot be read now keeps its old position, so that a later call lists what it got meanwhile. */
function firstPlaces(stores: readonly Store[], since: ReadonlyMap<string, Place> | undefined): Place[] {
  const places = new Map<string, Place>();
  for (const [key, { storeId, position }] of since ?? []) places.set(key, { storeId, position });
  for (const { id, history } of stores)
    places.set(bytesKey(id), { storeId: id, position: history.local.position(), cursor: NONE });
  return [...places.values()];
}

async function openSources(
  node: Node,
  options: {
    places: readonly Place[];
    stores: readonly Store[];
    since: ReadonlyMap<string, Place> | undefined;
    signal: AbortSignal;
  },
): Promise<Map<string, Source>> {
  const { places, stores, since, signal } = options;
  const byId = new Map(stores.map((store) => [bytesKey(store.id), store]));
  const pacer = stores[0]?.pacer(signal);
  const sources = new Map<string, Source>();
  for (const { storeId, position, cursor } of places) {
    if (cursor === undefined) continue;
    const key = bytesKey(storeId);
    const store = byId.get(key);
    if (store === undefined) throw staleCursor();
    await pacer!.pause();
    // All writes of a store that the position does not know have arrived since.
    const range = { since: since && (since.get(key)?.position ?? NONE), until: position };
    const team = node.teamOfData(store.id);
    const named = team !== undefined && byId.has(bytesKey(team.row.id)) ? team : node.entryOf(store);
    const source = {
      store,
      storeId: named.row.id,
      storeName: node.storeName(named),
      range,
      cursor,
      step: undefined,
    };
    assertReadable(source);
    sources.set(key, { ...source, step: store.history.local.stepBack(range, cursor) });
  }
  return sources;
}

function assertReadable({ store, storeName, range: { since, until } }: Source): void {
  store.gate.assert(actionOf(since !== undefined));
  const { local } = store.history;
  if (since !== undefined && since.length > 0 && !local.hasPosition(since))
    throw new LatticeError(
      "failed-precondition",
      `the position is no longer valid for ${storeName}: it is from another node, or writes were restored or redated; ` +
        "list the changes again without it",
    );
  if (!local.hasPosition(until)) throw staleCursor();
}

function staleCursor(): LatticeError {
  return new LatticeError(
    "failed-precondition",
    "the cursor is no longer valid; start again with the first page",
  );
}

/** Advances the sources until the page is full, or the call has read its share. */
async function readChanges(
  node: Node,
  sources: readonly Source[],
  options: { request: daemon.ActivityRequest; authors: ReadonlySet<string> | undefined; signal: AbortSignal },
): Promise<daemon.Change[]> {
  const { request, authors, signal } = options;
  const isByArrival = request.since.length > 0;
  const pacer = sources[0]?.store.pacer(signal);
  const changes: daemon.Change[] = [];
  let writesLeft = Math.min(request.limit || ACTIVITY.writeCount, ACTIVITY.writeCountMax);
  let bytesLeft = ACTIVITY.readBytesMax;
  for (let count = 0; count < ACTIVITY.readCountMax && writesLeft > 0 && bytesLeft > 0; count++) {
    const source = latestOf(sources, isByArrival);
    if (source === undefined) break;
    await pacer!.pause();
    const { intention, next, isLater } = source.step!;
    const isTooOld = hlcToMs(intention.timestamp) < request.sinceMs;
    if (!isLater && !isTooOld && authors?.has(bytesKey(intention.author)) !== false) {
      const found = changesOf(node, source, { intention, prefix: request.prefix });
      changes.push(...found);
      if (found.length > 0) writesLeft--;
    }
    bytesLeft -= intention.body.length;
    source.cursor = next;
    source.step =
      isTooOld && !isByArrival ? undefined : source.store.history.local.stepBack(source.range, next);
    if (changes.length >= ACTIVITY.changeCountMax) break;
  }
  return changes;
}

function latestOf(sources: readonly Source[], isByArrival: boolean): Source | undefined {
  const isAfter = (a: HistoryStep, b: HistoryStep): boolean =>
    isByArrival ? a.wallMs > b.wallMs : compareBytes(a.intention.id, b.intention.id) > 0;
  let latest: Source | undefined;
  for (const source of sources)
    if (source.step !== undefined && (latest === undefined || isAfter(source.step, latest.step!)))
      latest = source;
  return latest;
}

function changesOf(
  node: Node,
  { store, storeId, storeName }: Source,
  { intention, prefix }: { intention: Intention; prefix: Uint8Array },
): daemon.Change[] {
  const described = describeWrite(node, store, intention);
  if (described === undefined || isPartOfCreation(node, store, intention)) return [];
  const { id, author, hash, timestamp } = intention;
  const matching =
    prefix.length === 0
      ? described.effects
      : described.effects.filter((each) => equalBytes(subjectBytes(each).subarray(0, prefix.length), prefix));
  if (matching.length === 0) return [];
  const cut = isCut(store, id);
  // A write that every node refuses has changed nothing.
  const isOutsideTable = (): boolean =>
    isKeeperChange(store, id) || loadedCirclesOf(store)?.changeWithId(id) !== undefined;
  const isVoid = store.system.voidReason(id) && !isOutsideTable();
  if (!cut && (isVoid || store.state?.poisonReason(id) || store.state?.isRefusedNow(id))) return [];
  const listed = matching.slice(0, ACTIVITY.batchChangeCount);
  const members = node.membersOf(store);
  const { actor = author } = described;
  return listed.map((effect, at) => ({
    storeId,
    storeName,
    author,
    authorName: described.isOfPerson === true ? members.personName(actor) : members.memberName(actor),
    timeMs: BigInt(hlcToMs(timestamp)),
    kind: described.kind,
    action: effect.action,
    subject: subjectBytes(effect).slice(0, ACTIVITY.subjectBytesMax),
    text: described.text ?? effectText(effect),
    hash,
    cut,
    moreCount: at === listed.length - 1 ? matching.length - listed.length : 0,
  }));
}
