/**
 * Implements `NodeService.Attention`.
 *
 * Invariant: a root store counts as in sync only if it has other members or a keeper, all its stores were checked, and every concern
 * about them is of a kind in `HARMLESS`. So a new kind of concern, or a failed check, never passes for "in sync".
 */
import type { Store } from "@lattice/kernel";
import {
  bytesKey,
  codeIn,
  counted,
  equalBytes,
  LatticeError,
  reason,
  reasonOf,
  say,
  type StoreId,
} from "@lattice/model";
import { LinkReminders, type Entry, type Node, type CopyStatus } from "@lattice/node";
import type { daemon } from "@lattice/proto";
import type { WithReasons } from "@lattice/rpc";
import type { Finding } from "@lattice/model/internal/finding";
import { checkNode, type PeerFacts } from "@lattice/rpc/checks";
import { keepersOf } from "../keepers/holders.ts";
import { SYNC_STALL_MS } from "../limits.ts";
import { isKeptOnlyHere, lagOf, notKeptBy, partConcerns, storesText } from "./copy-concerns.ts";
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
  "recovery-link",
]);
const URGENCY: readonly Finding["verdict"][] = ["problem", "warning", "syncing", "note"];

type Placed = Finding & { readonly storeId?: StoreId };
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
    const concerns: Placed[] = checkNode({ ...process, warnings, addresses: node.addresses() }).filter(
      // A page has no address, and needs none.
      ({ check }) => check !== "addresses" || !node.diagnosis.isPage,
    );
    const pacer = node
      .entries()
      .find(({ store }) => store)
      ?.store?.pacer(signal);
    const inSyncRoots: StoreId[] = [];
    let inSync = true;
    for (const family of familiesOf(node.entries())) {
      await pacer?.pause();
      const root = family[0]!;
      if (node.isOfAccount(root)) {
        const own = ofAccount(node, family);
        if (own.length > 0) inSync = false;
        concerns.push(...own);
      }
      if (node.isOfAccount(root) || node.lifecycle.isDestroyed(root)) continue;
      const found = await this.#ofFamily(family, { pacer, signal }).catch((error: unknown): Placed[] => {
        signal.throwIfAborted();
        return [
          {
            storeId: root.row.id,
            check: "unchecked",
            verdict: "warning",
            text: reason`it could not be checked: ${reasonOf(error)}`,
          },
        ];
      });
      if (found.every(({ check }) => HARMLESS.has(check))) inSyncRoots.push(root.row.id);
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
    const report = isMember ? await node.custody.report(root, { pause: () => pacer?.pause() }) : undefined;
    const parts = new Map(report?.parts.map((part) => [bytesKey(part.store.id), part]));
    const found = [] as Placed[];
    const data = node.dataChildOf(family[0]!);
    const absent = report?.absent.map(({ path }) => path) ?? [];
    let rootPeers = [] as PeerFacts[];
    let unconfirmedCount = 0;
    for (const entry of family) {
      await pacer?.pause();
      if (node.lifecycle.isDestroyed(entry)) continue;
      const { store, row, problem } = entry;
      const own: Finding[] = [];
      if (store === undefined) own.push({ check: "closed", verdict: "problem", text: problem });
      else if (isMember) {
        const { concerns, peers } = await this.#checks.run(store, members, signal);
        const part = parts.get(bytesKey(row.id));
        if (part === undefined) throw new LatticeError("closed", "a store has opened or closed meanwhile");
        if (store === root) rootPeers = peers;
        if (isShared && !isKeptOnlyHere(part)) unconfirmedCount += part.unconfirmedCount;
        own.push(...concerns, ...partConcerns(part, { isShared }));
      }
      const said = new Set(own.map(({ text }) => say(text)));
      for (const text of node.warningsOf(entry))
        if (!said.has(say(text))) own.push({ check: "store", verdict: "warning", text });
      // Users know the data of a team by the name of its root.
      const storeId = row === data?.row ? root!.id : row.id;
      for (const concern of own) found.push({ ...concern, storeId });
    }
    if (root === undefined) return found;
    const ofRoot = this.#ofMembers(root, {
      copyStatuses: report?.copyStatuses ?? [],
      peers: rootPeers,
      unconfirmedCount,
    });
    if (departure?.kind === "left") ofRoot.push({ check: "left", verdict: "note", text: departure.text });
    if (isMember && !isShared)
      ofRoot.push({ check: "alone", verdict: "note", text: "it exists only on this node" });
    const reminder = isMember ? node.service(LinkReminders).of(root) : undefined;
    if (reminder !== undefined)
      ofRoot.push({
        check: "recovery-link",
        verdict: reminder.isOutdated ? "warning" : "note",
        text: reminder.text,
      });
    if (absent.length > 0)
      ofRoot.push({
        check: "not-kept",
        verdict: "note",
        text: `this node does not keep ${storesText(absent)}`,
      });
    // The concern of a member that lags already says that it is offline, and why.
    const lagging = new Set(
      ofRoot.flatMap(({ check, peer }) => (peer && check !== "not-kept" ? bytesKey(peer) : [])),
    );
    return [
      ...found.filter(({ check, peer }) => check !== "member-offline" || !lagging.has(bytesKey(peer!))),
      ...ofRoot.map((concern) => ({ ...concern, storeId: root.id })),
    ];
  }

  #ofMembers(
    root: Store,
    {
      copyStatuses,
      peers,
      unconfirmedCount,
    }: { copyStatuses: readonly CopyStatus[]; peers: readonly PeerFacts[]; unconfirmedCount: number },
  ): Finding[] {
    const { nowMs } = this.#node;
    const before = this.#progress.get(root);
    const progress = new Map<string, { heldCount: number; sinceMs: number }>();
    const concerns = copyStatuses.flatMap((copyStatus): Finding[] => {
      const concern = lagOf(copyStatus, nowMs);
      if (concern === undefined) return [];
      const { key, isOnline, isFull, activeMs, heldCount } = copyStatus;
      const known = before?.get(bytesKey(key));
      const sinceMs = known?.heldCount === heldCount ? known.sinceMs : nowMs;
      progress.set(bytesKey(key), { heldCount, sinceMs });
      const { problem, route = "" } = peers.find(({ peer }) => equalBytes(peer, key)) ?? {};
      if (problem !== undefined)
        return [
          {
            ...concern,
            details: [reason`${problem.check}: ${problem.text}`, ...problem.details],
            remedy: problem.remedy,
          },
        ];
      // Pages come and go, and nobody here can change that.
      if (route.startsWith("page")) return [{ ...concern, verdict: "note" }];
      // In a large team, changes also reach members that have no session with this node.
      const isNear = isOnline || nowMs - activeMs < SYNC_STALL_MS;
      return [
        isNear && !isFull && nowMs - sinceMs < SYNC_STALL_MS ? { ...concern, verdict: "syncing" } : concern,
      ];
    });
    this.#progress.set(root, progress);
    return [...withOnlyHere(concerns, unconfirmedCount), ...copyStatuses.flatMap(notKeptBy)];
  }
}

/** Changes that exist only here are also changes that a member lacks, so they join the concern of that member. */
function withOnlyHere(concerns: Finding[], count: number): Finding[] {
  if (count === 0 || concerns.some(({ verdict }) => verdict === "syncing")) return concerns;
  const text = `${counted(count, "write")} may exist only on this node`;
  const at = concerns.findIndex(({ verdict }) => verdict === "warning");
  if (at < 0) return [...concerns, { check: "only-here", verdict: "warning", count, text }];
  const first = concerns[at]!;
  return concerns.with(at, { ...first, text: reason`${first.text}; ${text}` });
}

/** Its devices are often offline, and `GetAccount` says what its keepers have. */
function ofAccount(node: Node, family: readonly Entry[]): Placed[] {
  return family.flatMap((entry) =>
    node
      .warningsOf(entry)
      .map((text): Placed => ({ check: "account", verdict: "warning", text, storeId: entry.row.id })),
  );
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
  check: kind,
  storeId,
  peer,
  count = 0,
  remedy = "",
  details = [],
  ...rest
}: Placed): WithReasons<daemon.Concern> {
  const none = new Uint8Array(0);
  const code = codeIn(rest.text)?.code;
  return {
    ...rest,
    ...(code !== undefined && { code }),
    kind,
    storeId: storeId ?? none,
    peer: peer ?? none,
    count: BigInt(count),
    remedy,
    details,
  };
}
