/** Shows what a revocation would keep and cut. */
import { bytesKey, equalBytes, type Clock, type IntentionId, type PubKey } from "@lattice/model";
import { cutTips, type Store } from "@lattice/kernel";
import { isWithinCut } from "@lattice/kernel/internal";
import { shortForm } from "@lattice/model/internal/short-form";
import { KeyKind, type Member } from "@lattice/systemstore";
import { conditionOf } from "../../../../stores/invite-condition.ts";
import type { Membership } from "../../../../stores/membership.ts";
import type { Receipts } from "../../../copies/receipts/receipts.ts";
import { grantsAfterCut } from "../grants-after-cut.ts";
import type { Dependent } from "../revocation-plan.ts";
import { timeOf } from "../revocations.ts";
import type { StoreCatalog } from "../../../../stores/store-catalog.ts";

export interface PreviewPorts {
  readonly clock: Clock;
  readonly catalog: StoreCatalog;
  readonly membership: Membership;
  readonly receipts: Receipts;
}

/** Counts of the member's intentions in one store. If it has forked, they are those of its longest branch. */
export interface StoreCut {
  readonly store: Store;
  /** The store may be gone again by the time this is shown. */
  readonly name: string;
  readonly keptCount: number;
  /** They are on this node, and lose their effect. */
  readonly cutCount: number;
  /** They should be cut, but a checkpoint covers them. */
  readonly finalCount: number;
  /** Other members have them, and this node would keep them after a sync. */
  readonly elsewhereCount: number;
  /** According to its last receipt, only the member has them. */
  readonly onlyMemberCount: number;
}

export interface CutPreview {
  readonly stores: readonly StoreCut[];
  /** Names of the child stores that get no cut from this node. The member's writes there count until an admin writes one. */
  readonly uncutChildren: readonly string[];
  /** Present members that have their role from the member. With `isCut`, they lose it. */
  readonly admitted: readonly (Member & { readonly isCut: boolean })[];
  /** Former devices of other people. Their admission is cut, and with it all their writes. */
  readonly departed: readonly PubKey[];
  /** Open invites of other admins. The member could use one under a new identity, if it has seen the token. */
  readonly openInviteCount: number;
}

interface Cutting {
  readonly targets: readonly PubKey[];
  readonly sinceMs?: number | undefined;
}

/** `stores` are those that get a cut, the root first. */
export function previewCut(
  stores: readonly Store[],
  { targets, sinceMs, dependents }: Cutting & { dependents: readonly Dependent[] },
  ports: PreviewPorts,
): CutPreview {
  const { system } = stores[0]!;
  const devices = targets.filter((key) => system.kindOf(key) === KeyKind.UNSPECIFIED);
  const isOwn = (key: Uint8Array): boolean =>
    targets.some((each) => equalBytes(system.personOf(each), system.personOf(key as PubKey)));
  // A person who has signed out everywhere has only a phrase.
  const isShown = (key: PubKey): boolean => system.isMember(key) || system.devicesOf(key).length === 0;
  const nameOf = (key: PubKey): string =>
    system.isMember(key) ? system.memberName(key) : system.personName(key);
  const admitted = dependents
    .filter(({ key }) => isShown(key) && !isOwn(key))
    .map(({ key, isCut }) => ({ key, role: system.roleNow(key), name: nameOf(key), isCut }));
  const departed = departedBeyond(stores[0]!, { targets, sinceMs }).filter((key) => !isOwn(key));
  const nowMs = ports.clock.now();
  const invites = system
    .invites()
    .filter((invite) => conditionOf(invite, nowMs) === "open" && !isOwn(invite.inviter));
  const cutOf = (store: Store): StoreCut => {
    const each = devices.map((member) => countWrites(store, { member, sinceMs, devices }, ports));
    const sum = (count: keyof Counts): number => each.reduce((total, counts) => total + counts[count], 0);
    return {
      store,
      name: ports.catalog.nameOf(ports.catalog.entryOf(store)!),
      keptCount: sum("keptCount"),
      cutCount: sum("cutCount"),
      finalCount: sum("finalCount"),
      elsewhereCount: sum("elsewhereCount"),
      onlyMemberCount: sum("onlyMemberCount"),
    };
  };
  return {
    stores: stores.map(cutOf),
    uncutChildren: uncutChildren(stores, ports.catalog),
    admitted,
    departed,
    openInviteCount: invites.length,
  };
}

/** For a child whose checkpoint has made nothing final that should be cut. If it has gone back for that, it is counted again. */
export function afterUndo(
  cut: CutPreview,
  { store, hasGoneBack, ...request }: Cutting & { store: Store; hasGoneBack: boolean },
  ports: PreviewPorts,
): CutPreview {
  const root = cut.stores[0]!.store;
  const at = cut.stores.findIndex((each) => equalBytes(each.store.id, store.id));
  const counts = hasGoneBack
    ? previewCut([root, store], { ...request, dependents: [] }, ports).stores[1]
    : cut.stores[at];
  if (counts === undefined) return cut;
  const settled = { ...counts, cutCount: counts.cutCount + counts.finalCount, finalCount: 0 };
  const stores = at < 0 ? [...cut.stores, settled] : cut.stores.with(at, settled);
  return {
    ...cut,
    stores,
    uncutChildren: uncutChildren(
      stores.map((each) => each.store),
      ports.catalog,
    ),
  };
}

function departedBeyond(root: Store, { targets, sinceMs }: Cutting): PubKey[] {
  if (sinceMs === undefined) return [];
  const { system } = root;
  const tips = new Map(
    targets.map((key) => [bytesKey(key), cutTips(root, key, sinceMs).map(({ intention }) => intention.id)]),
  );
  const grantsLeft = grantsAfterCut(system, ({ id, by }) => {
    const cut = tips.get(bytesKey(by));
    return cut !== undefined && !isWithinCut(root, id as IntentionId, cut);
  });
  return system
    .formerMembers()
    .flatMap(({ key }) => (system.standingOf(key)?.terms.length && grantsLeft(key).length === 0 ? key : []));
}

type Counts = Omit<StoreCut, "store" | "name">;

function countWrites(
  store: Store,
  { member, sinceMs, devices }: { member: PubKey; sinceMs: number | undefined; devices: readonly PubKey[] },
  { membership, receipts }: PreviewPorts,
): Counts {
  const topOf = (tips: readonly { author: PubKey; seq: number }[]): number =>
    tips.reduce((top, { author, seq }) => (equalBytes(author, member) ? Math.max(top, seq) : top), 0);
  const heldBy = (peer: PubKey): number => topOf(receipts.of(store, peer)?.tips ?? []);
  const here = topOf(store.history.local.tips(member));
  // The verdict on a covered write is final.
  const coveredCount = store.history.snapshot?.coverage.topSeq(member) ?? 0;
  const keptCount = Math.max(
    coveredCount,
    topOf(cutTips(store, member, sinceMs).map(({ intention }) => intention)),
  );
  const finalCount = (store.history.snapshot?.coverage.spans(member) ?? [])
    .filter(({ last }) => timeOf(last.id) >= (sinceMs ?? Infinity))
    .reduce((sum, { firstSeq, last }) => sum + last.seq - firstSeq + 1, 0);
  const others = membership.peersOf(store).filter((peer) => !devices.some((each) => equalBytes(each, peer)));
  const elsewhere = others.reduce((top, peer) => Math.max(top, heldBy(peer)), here);
  return {
    keptCount: Math.max(0, keptCount - finalCount),
    finalCount,
    cutCount: here - keptCount,
    elsewhereCount: elsewhere - here,
    onlyMemberCount: Math.max(0, heldBy(member) - elsewhere),
  };
}

function uncutChildren(stores: readonly Store[], catalog: StoreCatalog): string[] {
  const cut = new Set(stores.map(({ genesisHash }) => bytesKey(genesisHash)));
  return [stores[0]!, ...catalog.below(stores[0]!)]
    .flatMap(({ system }) => system.children())
    .filter(({ genesisHash }) => !cut.has(bytesKey(genesisHash)))
    .map(({ alias, genesisHash }) => alias || shortForm(genesisHash));
}
