/**
 * Counts the writes and the members that a removal, or a lower role, would keep and undo. The user sees that in a dry
 * run, and in the reply to a real one (weaver.md §7).
 *
 * A revocation's *cut* keeps those writes of the revoked keys, its *targets*, that this node has, or only those dated
 * before `sinceMs`. The others lose their effect, and so do the admissions among them. An author numbers its writes in
 * a store from 1, so the counts here are differences of such sequence numbers. Those of other nodes come from
 * *receipts*, in which each states the last writes that it holds.
 *
 * The *root* is the store that lists the members, and each of its children gets its own cut. A *checkpoint* replaces a
 * child's old writes by a snapshot. That makes them *final*: no cut can take them, unless the child *goes back* to the
 * log before the checkpoint, from an archive. In the fields below, "the member" stands for all targets.
 */
import { bytesKey, equalBytes, type Clock, type PubKey } from "@lattice/model";
import { cutTips, type Store } from "@lattice/kernel";
import { shortForm } from "@lattice/model/internal/short-form";
import type { Member, SystemState } from "@lattice/systemstore";
import { nameInTeam } from "../../../../stores/children/data-child-name.ts";
import { conditionOf } from "../../../../stores/invite-condition.ts";
import type { Membership } from "../../../../stores/membership.ts";
import type { Receipts } from "../../../copies/receipts/receipts.ts";
import { grantsOf, includesBytes, isDevice, isSamePerson } from "../key-checks.ts";
import { dependentsOf } from "../rules/dependents.ts";
import { keptFormerDevices } from "../rules/regrants.ts";
import type { RevocationPlan, RevocationRequest } from "../rules/revocation-plan.ts";
import { timeOf } from "../revocations.ts";
import type { StoreCatalog } from "../../../../stores/store-catalog.ts";

export interface PreviewPorts {
  readonly clock: Clock;
  readonly catalog: StoreCatalog;
  readonly membership: Membership;
  readonly receipts: Receipts;
}

/** Counts of the member's writes in one store. If its writes have branched, the longest branch is counted. */
export interface StoreCut {
  readonly store: Store;
  /** The name is read now, because the store may be gone by the time this is shown. */
  readonly name: string;
  /** These writes are meant to stay, and do. */
  readonly keptCount: number;
  /** These writes are on this node, and lose their effect. */
  readonly cutCount: number;
  /** These writes should be cut, but a checkpoint has made them final. */
  readonly finalCount: number;
  /** Other members have these writes, and this node would keep them after a sync. */
  readonly elsewhereCount: number;
  /** According to its last receipt, only the member has these writes. */
  readonly onlyMemberCount: number;
}

export interface CutPreview {
  /** The stores that get a cut from this node, the root first. */
  readonly stores: readonly StoreCut[];
  /**
   * Names of the child stores that get no cut from this node. The member's writes there count until an admin
   * writes one.
   */
  readonly uncutChildren: readonly string[];
  /** Present members that have their role from the member. With `isCut`, they lose it. */
  readonly admitted: readonly (Member & { readonly isCut: boolean })[];
  /** Former devices of other people. Their admission is cut, and with it all their writes. */
  readonly departed: readonly PubKey[];
  /** Open invites of other admins. The member could use one under a new identity, if it has seen the token. */
  readonly openInviteCount: number;
}

type Cutting = Pick<RevocationRequest, "targets" | "sinceMs">;

/** `stores` are those that get a cut, the root first. */
export function previewCut(stores: readonly Store[], plan: RevocationPlan, ports: PreviewPorts): CutPreview {
  const { system } = plan.root;
  const { targets, sinceMs } = plan.request;
  const isOfTargetPerson = (key: Uint8Array): boolean =>
    targets.some((target) => isSamePerson(system, target, key as PubKey));

  // A person is shown by its devices. One who has signed out everywhere has only a recovery key, which is shown
  // instead.
  const isShown = (key: PubKey): boolean => system.isMember(key) || system.devicesOf(key).length === 0;
  const nameOf = (key: PubKey): string =>
    system.isMember(key) ? system.memberName(key) : system.personName(key);
  // Only other people are listed. A key of the targets' own person that is not a target gets its role again unasked,
  // because the user has chosen not to revoke it.
  const admitted = dependentsOf(plan)
    .filter(({ key }) => isShown(key) && !isOfTargetPerson(key))
    .map(({ key, isCut }) => ({ key, role: system.roleNow(key), name: nameOf(key), isCut }));

  // A former member with no grant of a role left loses its earlier writes too, unless it is `kept` with its person.
  // Without `sinceMs`, the cut keeps all admissions that this node has, so nobody loses any.
  const kept = keptFormerDevices(plan);
  const losesWrites = (key: PubKey) =>
    grantsOf(system, key).length > 0 && plan.grantsLeft(key).length === 0 && !includesBytes(kept, key);
  const formerMembers = sinceMs === undefined ? [] : system.formerMembers();
  const departed = formerMembers
    .map(({ key }) => key)
    .filter((key) => losesWrites(key) && !isOfTargetPerson(key));

  const nowMs = ports.clock.now();
  const invites = system
    .invites()
    .filter((invite) => conditionOf(invite, nowMs) === "open" && !isOfTargetPerson(invite.inviter));

  return {
    stores: stores.map((store) => storeCut(store, { system, targets, sinceMs }, ports)),
    uncutChildren: uncutChildren(stores, ports.catalog),
    admitted,
    departed,
    openInviteCount: invites.length,
  };
}

/**
 * Corrects a preview after the revocation. The revoker tries to take each child back to before the checkpoints that are
 * in the way of its cut, and calls this if none is left. The writes that counted as final there are cut after all. A
 * child that `hasGoneBack` has another log now, so its writes are counted again.
 */
export function afterUndo(
  cut: CutPreview,
  { store, hasGoneBack, ...request }: Cutting & { store: Store; hasGoneBack: boolean },
  ports: PreviewPorts,
): CutPreview {
  const { system } = cut.stores[0]!.store;
  const at = cut.stores.findIndex((each) => equalBytes(each.store.id, store.id));
  // The preview lacks a child in which this node could not write the cut at first. Such a child is added only if it has
  // gone back.
  const isListed = at >= 0;
  const counts = hasGoneBack ? storeCut(store, { ...request, system }, ports) : cut.stores[at];
  if (counts === undefined) return cut;

  const settled = { ...counts, cutCount: counts.cutCount + counts.finalCount, finalCount: 0 };
  const stores = isListed ? cut.stores.with(at, settled) : [...cut.stores, settled];
  const withCut = stores.map((each) => each.store);
  return { ...cut, stores, uncutChildren: uncutChildren(withCut, ports.catalog) };
}

/**
 * Adds up the writes of the devices among the targets, and leaves out recovery keys, which write no data. `system` is
 * the table of the root.
 */
function storeCut(
  store: Store,
  { system, targets, sinceMs }: Cutting & { system: SystemState },
  ports: PreviewPorts,
): StoreCut {
  const devices = targets.filter((key) => isDevice(system, key));
  const each = devices.map((member) => countWrites(store, { member, sinceMs, devices }, ports));
  const sum = (count: keyof Counts): number => each.reduce((total, counts) => total + counts[count], 0);
  return {
    store,
    name: nameInTeam(ports.catalog, ports.catalog.entryOf(store)!),
    keptCount: sum("keptCount"),
    cutCount: sum("cutCount"),
    finalCount: sum("finalCount"),
    elsewhereCount: sum("elsewhereCount"),
    onlyMemberCount: sum("onlyMemberCount"),
  };
}

type Counts = Omit<StoreCut, "store" | "name">;

/** Counts the writes of `member`, which is one of the revoked `devices`. */
function countWrites(
  store: Store,
  { member, sinceMs, devices }: { member: PubKey; sinceMs: number | undefined; devices: readonly PubKey[] },
  { membership, receipts }: PreviewPorts,
): Counts {
  const lastSeqIn = (tips: readonly { author: PubKey; seq: number }[]): number =>
    tips.reduce((top, { author, seq }) => (equalBytes(author, member) ? Math.max(top, seq) : top), 0);
  const seqHeldBy = (peer: PubKey): number => lastSeqIn(receipts.of(store, peer)?.tips ?? []);
  const seqHere = lastSeqIn(store.history.local.tips(member));

  // The writes that a snapshot covers stay, whatever the cut says. The snapshot knows only stretches of them, its
  // spans, so a span counts as a whole if its last write should be cut.
  const coverage = store.history.snapshot?.coverage;
  const seqOfCut = lastSeqIn(cutTips(store, member, sinceMs).map(({ intention }) => intention));
  const seqKept = Math.max(coverage?.topSeq(member) ?? 0, seqOfCut);
  const finalCount = (coverage?.spans(member) ?? [])
    .filter(({ last }) => timeOf(last.id) >= (sinceMs ?? Infinity))
    .reduce((sum, { firstSeq, last }) => sum + last.seq - firstSeq + 1, 0);

  // The other revoked devices do not count as holders, because members stop syncing with them too.
  const stayingPeers = membership.peersOf(store).filter((peer) => !includesBytes(devices, peer));
  const seqElsewhere = stayingPeers.reduce((top, peer) => Math.max(top, seqHeldBy(peer)), seqHere);
  return {
    // `seqKept` includes the final writes, which are reported apart from those that are meant to stay.
    keptCount: Math.max(0, seqKept - finalCount),
    finalCount,
    cutCount: seqHere - seqKept,
    elsewhereCount: seqElsewhere - seqHere,
    onlyMemberCount: Math.max(0, seqHeldBy(member) - seqElsewhere),
  };
}

/**
 * Names the children that are not among `stores`. It goes by their parents' lists, so it includes those that this
 * node does not hold.
 */
function uncutChildren(stores: readonly Store[], catalog: StoreCatalog): string[] {
  const cut = new Set(stores.map(({ genesisHash }) => bytesKey(genesisHash)));
  return [stores[0]!, ...catalog.below(stores[0]!)]
    .flatMap(({ system }) => system.children())
    .filter(({ genesisHash }) => !cut.has(bytesKey(genesisHash)))
    .map(({ alias, genesisHash }) => alias || shortForm(genesisHash));
}
