/**
 * Implements `NodeService.Attention`.
 *
 * Invariant: a root store counts as in sync only if it has other members or a keeper, all its stores were checked, and every concern
 * about them is of a kind in `HARMLESS`. So a new kind of concern, or a failed check, never passes for "in sync".
 */
import type { Store } from "@lattice/kernel";
import { bytesKey, counted, equalBytes, reason, reasonOf, say, type StoreId } from "@lattice/model";
import type { Entry, Node } from "@lattice/node";
import type { daemon } from "@lattice/proto";
import type { WithReasons } from "@lattice/rpc";
import { checkNode, type Concern, type PeerFacts } from "@lattice/rpc/checks";
import { keepersOf } from "../keepers/holders.ts";
import { SYNC_STALL_MS } from "../limits.ts";
import { isKeptOnlyHere, MemberLag, partConcerns, storesText } from "./copy-concerns.ts";
import { StoreChecks } from "./store-checks.ts";

/** These kinds do not mean that logs differ, or that data depends on this node alone. */
const HARMLESS = new Set([
  "conflicts",
  "no-effect",
  "fork",
  "one-owner",
  "one-device",
  "oldest-device",
  "member-offline",
  "files-elsewhere",
  "long-history",
]);
const URGENCY: readonly Concern["verdict"][] = ["problem", "warning", "syncing", "note"];

type Placed = Concern & { readonly storeId?: StoreId };
type Pacer = ReturnType<Store["pacer"]>;

export class Attention {
  readonly #node: Node;
  readonly #checks: StoreChecks;
  /** For each root and each member that lags: how much it held, and since when. */
  readonly #progress = new WeakMap<Store, Map<string, { heldCount: number; sinceMs: number }>>();

  constructor(node: Node) {
    this.#node = node;
    this.#checks = new StoreChecks(node);
  }

  async reply(
    process: Omit<Parameters<typeof checkNode>[0], "addresses">,
    signal: AbortSignal,
  ): Promise<WithReasons<daemon.AttentionReply>> {
    const node = this.#node;
    await node.noticeClock();
    const warnings = [...process.warnings, ...node.generalWarnings()];
    const concerns: Placed[] = checkNode({ ...process, warnings, addresses: node.addresses() });
    const pacer = node
      .entries()
      .find(({ store }) => store)
      ?.store?.pacer(signal);
    const inSyncRoots: StoreId[] = [];
    let inSync = true;
    for (const family of familiesOf(node.entries())) {
      await pacer?.pause();
      const root = family[0]!;
      if (node.lifecycle.isDestroyed(root)) continue;
      const found = await this.#ofFamily(family, { pacer, signal }).catch((error: unknown): Placed[] => {
        signal.throwIfAborted();
        return [
          {
            storeId: root.row.id,
            kind: "unchecked",
            verdict: "warning",
            text: reason`it could not be checked: ${reasonOf(error)}`,
          },
        ];
      });
      if (found.every(({ kind }) => HARMLESS.has(kind))) inSyncRoots.push(root.row.id);
      else inSync = false;
      for (const concern of found) concerns.push(concern);
    }
    concerns.sort((a, b) => URGENCY.indexOf(a.verdict) - URGENCY.indexOf(b.verdict));
    return { concerns: concerns.map(toMessage), inSync: inSync && inSyncRoots.length > 0, inSyncRoots };
  }

  async #ofFamily(
    family: readonly Entry[],
    { pacer, signal }: { pacer: Pacer | undefined; signal: AbortSignal },
  ): Promise<Placed[]> {
    const node = this.#node;
    const root = family[0]!.store;
    const departure = root && node.departures.stateOf(root);
    const isMember = root !== undefined && departure === undefined;
    const members = isMember ? [...node.membersOf(root).members(), ...keepersOf(node, root)] : [];
    const isShared = members.length > 1;
    const lags = isShared ? node.holdings.of(root!).members.map((member) => new MemberLag(member)) : [];
    const found: Placed[] = [];
    const absent: string[] = [];
    let [rootPeers, unconfirmedCount] = [[] as PeerFacts[], 0];
    for (const entry of family) {
      await pacer?.pause();
      if (node.lifecycle.isDestroyed(entry)) continue;
      const { store, row, problem } = entry;
      const own: Concern[] = [];
      if (store === undefined) own.push({ kind: "closed", verdict: "problem", text: problem });
      else if (isMember) {
        const { concerns, peers } = await this.#checks.run(store, members, signal);
        const part = await node.custody.reportPart(store, lags.length);
        if (store === root) rootPeers = peers;
        for (const lag of lags) lag.add(part);
        if (isShared && !isKeptOnlyHere(part)) unconfirmedCount += part.unconfirmedCount;
        absent.push(...part.absentChildren);
        own.push(...concerns, ...partConcerns(part, { isShared }));
      }
      const said = new Set(own.map(({ text }) => say(text)));
      for (const text of node.warningsOf(entry))
        if (!said.has(say(text))) own.push({ kind: "store", verdict: "warning", text });
      for (const concern of own) found.push({ ...concern, storeId: row.id });
    }
    if (root === undefined) return found;
    const ofRoot = this.#ofMembers(root, { lags, peers: rootPeers, unconfirmedCount });
    if (departure?.kind === "left") ofRoot.push({ kind: "left", verdict: "note", text: departure.text });
    if (isMember && !isShared)
      ofRoot.push({ kind: "alone", verdict: "note", text: "it exists only on this node" });
    if (absent.length > 0)
      ofRoot.push({
        kind: "not-kept",
        verdict: "note",
        text: `this node does not keep ${storesText(absent)}`,
      });
    // The concern of a member that lags already says that it is offline, and why.
    const lagging = new Set(
      ofRoot.flatMap(({ kind, peer }) => (peer && kind !== "not-kept" ? bytesKey(peer) : [])),
    );
    return [
      ...found.filter(({ kind, peer }) => kind !== "member-offline" || !lagging.has(bytesKey(peer!))),
      ...ofRoot.map((concern) => ({ ...concern, storeId: root.id })),
    ];
  }

  #ofMembers(
    root: Store,
    {
      lags,
      peers,
      unconfirmedCount,
    }: { lags: readonly MemberLag[]; peers: readonly PeerFacts[]; unconfirmedCount: number },
  ): Concern[] {
    const { nowMs } = this.#node;
    const before = this.#progress.get(root);
    const progress = new Map<string, { heldCount: number; sinceMs: number }>();
    const concerns = lags.flatMap((lag): Concern[] => {
      const concern = lag.concern(nowMs);
      if (concern === undefined) return [];
      const { key, isOnline, isOutdated, activeMs } = lag.member;
      const known = before?.get(bytesKey(key));
      const sinceMs = known?.heldCount === lag.heldCount ? known.sinceMs : nowMs;
      progress.set(bytesKey(key), { heldCount: lag.heldCount, sinceMs });
      const { problem, route = "" } = peers.find(({ peer }) => equalBytes(peer, key)) ?? {};
      if (problem !== undefined)
        return [
          {
            ...concern,
            details: [reason`${problem.check}: ${problem.text}`, ...problem.details],
            remedy: problem.remedy,
          },
        ];
      // Pages come and go, and release 0.1 never confirms. Nobody here can change either.
      if (route.startsWith("page") || (isOutdated && isOnline)) return [{ ...concern, verdict: "note" }];
      // In a large team, changes also reach members that have no session with this node.
      const isNear = isOnline || nowMs - activeMs < SYNC_STALL_MS;
      return [isNear && nowMs - sinceMs < SYNC_STALL_MS ? { ...concern, verdict: "syncing" } : concern];
    });
    this.#progress.set(root, progress);
    return [...withOnlyHere(concerns, unconfirmedCount), ...lags.flatMap((lag) => lag.notKept())];
  }
}

/** Changes that exist only here are also changes that a member lacks, so they join the concern of that member. */
function withOnlyHere(concerns: Concern[], count: number): Concern[] {
  if (count === 0 || concerns.some(({ verdict }) => verdict === "syncing")) return concerns;
  const text = `${counted(count, "change")} may exist only on this node`;
  const at = concerns.findIndex(({ verdict }) => verdict === "warning");
  if (at < 0) return [...concerns, { kind: "only-here", verdict: "warning", count, text }];
  const first = concerns[at]!;
  return concerns.with(at, { ...first, text: reason`${first.text}; ${text}` });
}

/** Entries are in the order of the tree, so each root is followed by the stores below it. */
function familiesOf(entries: readonly Entry[]): Entry[][] {
  const families: Entry[][] = [];
  for (const entry of entries) {
    if (entry.row.parentHash === undefined) families.push([]);
    families.at(-1)!.push(entry);
  }
  return families;
}

function toMessage({
  storeId,
  peer,
  count = 0,
  remedy = "",
  details = [],
  ...rest
}: Placed): WithReasons<daemon.Concern> {
  const none = new Uint8Array(0);
  return { ...rest, storeId: storeId ?? none, peer: peer ?? none, count: BigInt(count), remedy, details };
}
