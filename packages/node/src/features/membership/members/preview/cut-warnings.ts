/** What the author of a revocation should know before it is written. */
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
import type { CutPreview, PreviewPorts } from "./preview-cut.ts";
import type { RevocationPlan, RevocationRequest } from "../revocation-plan.ts";

/** Names the other people who lose their role, because their admission is cut. */
export function evictions(
  { system }: Store,
  { admitted }: CutPreview,
  { force }: Pick<RevocationRequest, "force">,
): Reason[] {
  const names = admitted
    .filter(({ isCut }) => isCut)
    .map(({ key }) => system.personName(key) || shortForm(key));
  return names.length === 0 ? [] : [wouldEvict(names, force === true)];
}

/** Turns the `evictions` among the warnings into one refusal. */
export function assertNoEviction(warnings: readonly Reason[]): void {
  const names = warnings
    .map(codeIn)
    .flatMap((each) => (each?.code === "would-evict" ? String(each.data["members"]).split(", ") : []));
  if (names.length > 0) throw new LatticeError("failed-precondition", wouldEvict(names, false));
}

function wouldEvict(names: readonly string[], isForced: boolean): Reason {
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

/** Counts the writes that this node has, and that lie beyond the cut. A real removal reports by itself what becomes of the final ones. */
export function cutWrites(
  root: Store,
  { cut, member, isDryRun }: { isDryRun: boolean; cut: CutPreview; member: PubKey | undefined },
  ports: PreviewPorts,
): Reason[] {
  const count = cut.stores.reduce(
    (sum, { cutCount, finalCount }) => sum + cutCount + (isDryRun ? finalCount : 0),
    0,
  );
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

/** For an invite that is closed without a sync. */
export function unseenJoins(root: Store): Reason {
  const text =
    "this node could not sync, so closing an invite cuts the joins that it has not seen. If one turns up, this node warns, and you can readmit that member";
  return coded("members-offline", { team: teamName(root) }, text);
}

/** One line for each child store with an erasure that the revocations cut (pruning.md §4). */
export function cutErasures(
  root: Store,
  plan: RevocationPlan,
  { catalog, membership }: PreviewPorts,
): Reason[] {
  const lines = new Map<string, Reason>();
  for (const { id, author, op } of root.system.ops()) {
    const checkpoint = checkpointIn(op);
    if (checkpoint?.isErasure !== true || !plan.cutsAdminOp({ id, author })) continue;
    const child = checkpoint.store as Hash;
    const hex = toHex(checkpoint.store);
    const entry = catalog.byGenesis(child);
    const name = (entry ? catalog.nameOf(entry) : root.system.child(child)?.alias) || shortForm(hex);
    lines.set(
      hex,
      reason`the cut includes an erasure of "${name}" by ${membership.labelOf(root, author)}, so the erased data comes back if an archive has it: to keep it erased, ${advice("erase", "erase the past")} again afterwards`,
    );
  }
  return [...lines.values()];
}

/** Names the members and keepers that may have confirmed writes of the targets that this node lacks. */
export function unseenWarnings(
  root: Store,
  { targets, isSynced }: Pick<RevocationRequest, "targets" | "isSynced">,
  { membership, connector, reach }: PreviewPorts & { readonly connector: Connector; readonly reach: Reach },
): Reason[] {
  const { roster, author } = root;
  const isLive = (peer: PubKey): boolean => connector.session(root, peer)?.isLive === true;
  // A session outlasts its network for a while, so after a timeout it proves nothing.
  const keepers = membership.keepersOf(root);
  const hasTimedOut = !isSynced && keepers.length > 0 && keepers.every(isLive);
  const isAway = (peer: PubKey): boolean => hasTimedOut || !isLive(peer);
  const writers = targets.filter(
    (key) => root.system.isMember(key) && roster.can(key, "write") && !equalBytes(key, author) && isAway(key),
  );
  // Pages cannot dial each other, so the keepers have all that one has received from another.
  const isPage = (peer: PubKey): boolean =>
    reach.book.isPage(peer) || reach.book.addresses(peer).length === 0;
  const mayHaveMore = (peer: PubKey): boolean =>
    !isSynced || keepers.length === 0 || ![peer, ...writers].every(isPage);
  const away = membership
    .peersOf(root)
    .filter((peer) => isAway(peer) && mayHaveMore(peer) && !targets.some((key) => equalBytes(key, peer)));
  if (writers.length === 0 || away.length === 0) return [];
  // Keepers come last, and matter most.
  const namesOf = (keys: readonly PubKey[]): string =>
    listNames(keys.map((key) => membership.labelOf(root, key)));
  const holders = namesOf(away.toReversed());
  const names = namesOf(writers);
  const keep = advice("keep-writes", "keep them", shortForm(writers[0]!));
  return [
    coded(
      "members-offline",
      { team: teamName(root) },
      reason`not connected: ${holders}; writes of ${names} that have reached only them are cut, even those from before the removal or its time. If such earlier ones turn up, ${roster.can(author, "admin") ? "this node warns, and you" : "an admin"} can ${keep}`,
    ),
  ];
}
