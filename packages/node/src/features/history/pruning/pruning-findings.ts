/** Says what keeps a store with a window from being pruned, synced or erased, and what a person can do about it. */
import { advice, counted, equalBytes, reason, type Reason } from "@lattice/model";
import type { Store } from "@lattice/kernel";
import { isBetter, lineOf, type Checkpoint } from "@lattice/kernel/internal/pruning";
import { SYNC_WAIT_MS } from "../../../limits.ts";
import type { Membership } from "../../../stores/membership.ts";
import type { ArchiveRetention } from "./archive-retention.ts";
import type { Checkpointer } from "./checkpointer.ts";
import { disputeText, mustEraseAgain, trustedBefore, type Disputes } from "./disputes.ts";
import { shortName, type KnownCheckpoints } from "./known-checkpoints.ts";
import type { Switches } from "./switches.ts";
import type { SessionPorts } from "../../../sessions/session-ports.ts";

export interface FindingSources extends SessionPorts {
  readonly membership: Membership;
  readonly known: KnownCheckpoints;
  readonly switches: Switches;
  readonly archives: ArchiveRetention;
  readonly checkpointer: Checkpointer;
  readonly disputes: Disputes;
}

const REPAIR_DOCS = "see docs/internals/repair-a-checkpoint.md";

/** The problems that keep the store from syncing. */
export function syncProblems(store: Store, sources: FindingSources): Reason[] {
  const { known, switches, disputes, membership, connector } = sources;
  const all = known.of(store);
  const own = known.own(store);
  if (all === undefined) return [];
  const label = (peer: Store["author"]): string => membership.labelOf(store, peer);
  const dispute = disputes.of(store);
  const disputed = dispute ? [disputeText(dispute, own!, label)] : [];
  if (dispute?.kind === "cut") return disputed;
  const failed = switches.failures(store).map(({ checkpoint, problem, isRival }) => {
    const what = `this node cannot switch to checkpoint ${shortName(checkpoint.name)} by ${label(checkpoint.author)}`;
    const repair =
      checkpoint.erasure > (own?.erasure ?? 0)
        ? advice("erase", "erase the past")
        : advice("prune", "prune the store");
    return isRival
      ? reason`${what}, because ${problem}: an admin whose node says this must ${repair}; if the other side then says it too, one side must give way (${REPAIR_DOCS})`
      : reason`${what}: ${problem}`;
  });
  const onCut = connector.sessions(store).flatMap(({ apart, peer }) => {
    const theirs = apart && all.get(apart.checkpoint);
    if (theirs?.counts !== false || theirs.position <= (own?.position ?? 0)) return [];
    const trusted = trustedBefore(theirs);
    const from = (trusted?.position ?? 0) < (own?.position ?? 0) ? "" : shortName(trusted?.name);
    const prune = advice("prune", from === "" ? "prune the store" : `prune from ${from}`, from);
    return reason`${label(peer)} is on a checkpoint that a revocation has cut: an admin must ${prune}`;
  });
  return [...disputed, ...failed, ...onCut];
}

/** Only the member's own node knows whether it is still switching, or has refused. */
export function membersApart(store: Store, { known, connector, membership }: FindingSources): Reason[] {
  const line = lineOf(known.own(store));
  return connector.sessions(store).flatMap(({ apart, peer }) => {
    const theirs = apart && known.of(store)?.get(apart.checkpoint);
    if (theirs === undefined || !theirs.counts || line.includes(theirs) || isBetter(theirs, line[0]))
      return [];
    const name = membership.labelOf(store, peer);
    const rival = shortName(theirs.name);
    const remedy = membership.isKeeper(store, peer)
      ? reason`an admin must ${advice("replace-checkpoint", `replace checkpoint ${rival}`, rival)}, which gives up the writes that only that side has (${REPAIR_DOCS})`
      : reason`${advice("diagnose-node", "look for problems")} on ${name}`;
    return reason`${name} is on the rival checkpoint ${rival}, and does not sync this store until it has switched: if that lasts, ${remedy}`;
  });
}

export function otherProblems(store: Store, sources: FindingSources): Reason[] {
  const { known, archives, checkpointer, membership, switches } = sources;
  const all = known.of(store);
  const own = known.own(store);
  const author = checkpointer.of(store);
  if (all === undefined) return [];
  const problems: Reason[] = [];
  const kept = archives.list(store);
  const drop = advice("archive-for", "delete the archives", "0s");
  const lackedCount = new Set(kept.flatMap(({ lacked }) => lacked.map((tip) => tip.author.join()))).size;
  if (lackedCount > 0)
    problems.push(
      reason`writes of ${counted(lackedCount, "member")} are only in this node's archives since it has changed checkpoints: ${advice("sync", "sync the store")} with all members; if that does not bring them back, read the past to copy them, then ${drop}`,
    );
  else if (kept.some(({ hasUnproven }) => hasUnproven))
    problems.push(
      reason`this node cannot prove that a checkpoint contains its own last writes, as after a restored backup: check that they show, then ${drop}`,
    );
  if (archives.keepMs(store.id) !== undefined && kept.some(({ isErased }) => isErased))
    problems.push(
      reason`an admin has erased the past, but this node was told to keep its archives: to agree, ${advice("archive-for", "keep archives for one window", "window")}`,
    );
  if (mustEraseAgain(own))
    problems.push(
      reason`going back to an earlier checkpoint has undone an erasure: when all writes are back, an admin must ${advice("erase", "erase the past")} again`,
    );
  for (const erasure of all.erasuresMissedBy(own)) {
    const by = membership.labelOf(store, erasure.author);
    if (!switches.isWanted(store, erasure) && !lineOf(own).includes(erasure))
      problems.push(
        reason`another erasure has overtaken the one by ${by}, so what it erased may be back: an admin must ${advice("erase", "erase the past")} again`,
      );
    else if (switches.failures(store).length === 0 && !isUnderWay(store, erasure, sources))
      problems.push(
        `${by} has erased the past, and this node has not received that checkpoint yet: connect it to a member that has`,
      );
  }
  if (author !== undefined && own?.counts !== false && !store.roster.can(author, "admin"))
    problems.push(reason`the history grows, because no admin keeps the store: an admin must fetch it`);
  return problems;
}

/** The snapshot follows its checkpoint by a moment. */
function isUnderWay(
  store: Store,
  { id, author }: Checkpoint,
  { catalog, connector, clock }: FindingSources,
): boolean {
  const root = catalog.openRootOf(store);
  const isFresh = clock.now() - root.history.local.get(id)!.wallMs < SYNC_WAIT_MS;
  return isFresh && (equalBytes(author, store.author) || connector.session(root, author) !== undefined);
}
