/**
 * The warnings for a user who removes a member or lowers its role. `Revoker` collects them before it writes, also in a
 * dry run.
 *
 * A revocation names a *cut*: the last writes of the revoked keys, its *targets*, that still count. All others lose
 * their effect, whether they are later than the time that the user has chosen, or have not reached this node. Each
 * function describes one consequence of that. People whose admission is cut are *evicted*.
 *
 * The *root* is the store that lists the members. A *keeper* is a server that stores and forwards the team's writes.
 */
import type { Store } from "@lattice/kernel";
import { checkpointIn, listNames } from "@lattice/kernel/internal";
import {
  advice,
  coded,
  codeIn,
  counted,
  equalBytes,
  LatticeError,
  reason,
  toHex,
  type Hash,
  type PubKey,
  type Reason,
} from "@lattice/model";
import { shortForm } from "@lattice/model/internal/short-form";
import type { Reach } from "../../../../reach/reach.ts";
import type { Connector } from "../../../../sessions/connector.ts";
import { teamName } from "../../../../stores/store-name.ts";
import { includesBytes } from "../key-checks.ts";
import type { CutPreview, PreviewPorts } from "./preview-cut.ts";
import { cutMergedDevices } from "../rules/merged-devices.ts";
import type { RevocationPlan, RevocationRequest } from "../rules/revocation-plan.ts";

/**
 * Names the evicted people. That includes a person whose devices were *merged* into another person since. Those devices
 * keep their role, but lose their rows from before the merge.
 */
export function evictedNames(
  { system }: Store,
  { cut, plan }: { cut: CutPreview; plan: RevocationPlan },
): string[] {
  const present = cut.admitted.filter(({ isCut }) => isCut).map(({ key }) => key);
  const merged = cutMergedDevices(plan).map(({ formerPerson }) => formerPerson);
  return [...present, ...merged].map((key) => system.personName(key) || shortForm(key));
}

/** The result of a dry run in one root. `evicted` are the names from `evictedNames`. */
interface Previewed {
  readonly evicted?: readonly string[];
  readonly warnings?: readonly Reason[];
}

/**
 * Turns each `wouldEvict` among the warnings of several roots into one refusal. `evicted` alone is not a reason,
 * because the user may have accepted it, or chosen to keep those people.
 */
export function assertNoEviction(previews: readonly Previewed[]): void {
  const names = previews.flatMap(({ evicted = [], warnings = [] }) =>
    warnings.some((each) => codeIn(each)?.code === "would-evict") ? evicted : [],
  );
  if (names.length > 0) throw new LatticeError("failed-precondition", wouldEvict(names, false));
}

export function wouldEvict(names: readonly string[], isForced: boolean): Reason {
  const members = [...new Set(names)].join(", ");
  const fact = `this also cuts the admission and the writes of ${members}`;
  return coded(
    "would-evict",
    { members },
    isForced
      ? fact
      : reason`${fact}: choose a later time, ${advice("keep-admitted", "keep those admitted")}, or ${advice("force", "force it")}`,
  );
}

/**
 * Counts this node's copies of the writes beyond the cut. `member` names the targets. It is undefined if the user has
 * seen a preview, or repeats a removal, and so needs no warning of those. Writes are *final* if a snapshot has replaced
 * them, and only a dry run counts those. A real removal tries to undo that snapshot, and reports the result itself.
 */
export function cutWriteWarnings(
  root: Store,
  { cut, member, isDryRun }: { isDryRun: boolean; cut: CutPreview; member: PubKey | undefined },
  ports: PreviewPorts,
): Reason[] {
  const count = cut.stores.reduce(
    (sum, { cutCount, finalCount }) => sum + cutCount + (isDryRun ? finalCount : 0),
    0,
  );

  // `departed` are former members whose admission is cut, so they lose all their writes. An author numbers its writes
  // in a store from 1, so the highest number is their count.
  const ofDeparted = cut.departed.flatMap((key) => {
    const tops = cut.stores.map(({ store }) =>
      Math.max(0, ...store.history.local.tips(key).map(({ seq }) => seq)),
    );
    return wouldCut(root, { member: key, count: tops.reduce((sum, top) => sum + top, 0) }, ports);
  });
  return [...wouldCut(root, { member, count }, ports), ...ofDeparted];
}

function wouldCut(
  root: Store,
  { member, count }: { member: PubKey | undefined; count: number },
  { membership }: PreviewPorts,
): Reason[] {
  if (count === 0 || member === undefined) return [];
  // A present device goes by its own label. A recovery key or a former device goes by its person, if that has a name.
  const name = root.system.isMember(member)
    ? membership.labelOf(root, member)
    : root.system.personName(member) || membership.labelOf(root, member);
  return [
    coded(
      "would-cut",
      { member: name, count },
      `this cuts ${counted(count, "write")} of ${name} in "${teamName(root)}"`,
    ),
  ];
}

/**
 * One line for each child store whose erasure the revocations cut. An *erasure* is an admin's op that deletes a store's
 * history (pruning.md §4). If it is cut, the data comes back from any node that still has the old log, an *archive*.
 */
export function cutErasureWarnings(
  root: Store,
  plan: RevocationPlan,
  { catalog, membership }: PreviewPorts,
): Reason[] {
  // A child may have several erasures, but gets one line.
  const lineByChild = new Map<string, Reason>();
  for (const { id, author, op } of root.system.ops()) {
    const checkpoint = checkpointIn(op);
    if (checkpoint?.isErasure !== true || !plan.cutsAdminOp({ id, author })) continue;
    const child = checkpoint.store as Hash;
    const hex = toHex(checkpoint.store);
    const entry = catalog.byGenesis(child);
    const name = (entry ? catalog.nameOf(entry) : root.system.child(child)?.alias) || shortForm(hex);
    lineByChild.set(
      hex,
      reason`the cut includes an erasure of "${name}" by ${membership.labelOf(root, author)}, so the erased data comes back if an archive has it: to keep it erased, ${advice("erase", "erase the past")} again afterwards`,
    );
  }
  return [...lineByChild.values()];
}

/**
 * Names the members and keepers that may hold writes of the targets which this node lacks, and which the cut would
 * therefore drop. `isSynced` says that the sync before the revocation has succeeded.
 */
export function unseenWriteWarnings(
  root: Store,
  { targets, isSynced }: Pick<RevocationRequest, "targets" | "isSynced">,
  { membership, connector, reach }: PreviewPorts & { readonly connector: Connector; readonly reach: Reach },
): Reason[] {
  const { system, roster, author } = root;
  const keepers = membership.keepersOf(root);
  const isLive = (peer: PubKey): boolean => connector.session(root, peer)?.isLive === true;
  // A session outlasts its network for a while. So if the sync has failed although all keepers seem connected, no
  // session proves anything.
  const hasTimedOut = !isSynced && keepers.length > 0 && keepers.every(isLive);
  const isAway = (peer: PubKey): boolean => hasTimedOut || !isLive(peer);

  // A target that is connected has sent its writes itself, and a reader has none. Only the others are at risk.
  const isWriter = (key: PubKey): boolean => system.isMember(key) && roster.can(key, "write");
  const writers = targets.filter((key) => isWriter(key) && !equalBytes(key, author) && isAway(key));

  // Web pages cannot dial each other, so their writes reach other pages through the keepers. If all the writers are
  // pages, another page therefore has no more of their writes than this node has after a sync with the keepers. A peer
  // without a known address counts as a page.
  const isPage = (peer: PubKey): boolean =>
    reach.book.isPage(peer) || reach.book.addresses(peer).length === 0;
  const hasSyncedKeepers = isSynced && keepers.length > 0;
  const mayHaveMore = (peer: PubKey): boolean => !(hasSyncedKeepers && [peer, ...writers].every(isPage));
  const away = membership
    .peersOf(root)
    .filter((peer) => isAway(peer) && mayHaveMore(peer) && !includesBytes(targets, peer));
  if (writers.length === 0 || away.length === 0) return [];

  const namesOf = (keys: readonly PubKey[]): string =>
    listNames(keys.map((key) => membership.labelOf(root, key)));
  // `peersOf` lists the keepers last. They matter most, so they are named first.
  const holders = namesOf(away.toReversed());
  const names = namesOf(writers);
  // The advice can name only one member.
  const keep = advice("keep-writes", "keep them", shortForm(writers[0]!));
  return [
    coded(
      "members-offline",
      { team: teamName(root) },
      reason`not connected: ${holders}; writes of ${names} that have reached only them are cut, even those from before the removal or its time. If such earlier ones turn up, ${roster.can(author, "admin") ? "this node warns, and you" : "an admin"} can ${keep}`,
    ),
  ];
}
