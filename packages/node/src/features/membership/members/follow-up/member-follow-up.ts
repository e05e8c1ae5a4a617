/**
 * Finishes, without being asked, what changes of membership have left open (weaver.md §7).
 *
 *   completeAdmissions   gives a newcomer that a writer has let in the role of its invite
 *   revokeBlindDevices   removes a device that is a member only because of a promotion concurrent with a removal
 *   childCuts.follow     applies the revocations of a root in its child stores
 *   departures.advance   takes the next step if this node is leaving
 *
 * Each step finds out by itself whether anything is due. So this feature calls them at every event that may matter, and
 * at each tick, which repeats those that have failed. The node logs an error of a handler.
 */
import type { Store } from "@lattice/kernel";
import { defined, equalBytes, type Hash, type IntentionId, type PubKey, type Random } from "@lattice/model";
import type { weaver } from "@lattice/proto";
import { Role } from "@lattice/systemstore";
import type { NodeFeature } from "../../../../feature.ts";
import type { Connector } from "../../../../sessions/connector.ts";
import type { Startup } from "../../../../stores/startup.ts";
import type { StoreCatalog } from "../../../../stores/store-catalog.ts";
import { revokeBlindDevices } from "./blind-grants.ts";
import type { ChildCuts } from "../child-cuts.ts";
import type { Departures } from "../departures.ts";
import { isAdminOf } from "../key-checks.ts";
import { timeOf } from "../revocations.ts";

interface MemberFollowUpOptions {
  readonly random: Random;
  readonly catalog: StoreCatalog;
  readonly connector: Connector;
  readonly startup: Startup;
  readonly childCuts: ChildCuts;
  readonly departures: Departures;
}

export function memberFollowUp(options: MemberFollowUpOptions): NodeFeature {
  const { random, catalog, connector, startup, childCuts, departures } = options;
  const follow = (store: Store): Promise<unknown> => {
    const steps: Promise<void>[] = [];
    if (store.parent === undefined) steps.push(completeAdmissions(store), revokeBlindDevices(store, random));
    // These two look at a root together with its children, which may not be open yet during the start.
    if (startup.isDone) steps.push(childCuts.follow(store), departures.advance(store));
    return Promise.all(steps);
  };
  return {
    // A new child lacks the cuts of all earlier revocations, so its creator waits for this step. A creation makes none
    // of the other steps due.
    onCreated: (store) => childCuts.follow(store),
    onSystemChanged: follow,
    // A session that is in sync may have completed a copy, so that it can be cut. One that has ended may have brought
    // the refusal that confirms a departure.
    onSessionSame: ({ store }) => follow(store),
    onSessionEnded: ({ store }) => follow(store),
    // Catches up on changes that arrived during the start. A store that is not in sync with a peer may be stale, and
    // should neither be cut nor deleted right away. It waits for a session or the next tick.
    onStarted: () =>
      Promise.all(connector.sessions().flatMap(({ store, isSame }) => (isSame ? follow(store) : []))),
    onTick: () => Promise.all(catalog.open().map(follow)),
  };
}

/**
 * If no admin answers, a writer can let a newcomer in with a `Redeem` op, but only as a reader. An admin's node then
 * grants the role of the invite. Never rejects; a later call tries again.
 */
async function completeAdmissions(root: Store): Promise<void> {
  try {
    const { system, roster } = root;
    // *Level ops* are the system ops that release 0.1 did not know, and `Redeem` is one. `check` returns a block if
    // this node may not write unasked now.
    if (!system.hasLevelOps() || !isAdminOf(root) || root.gate.check("automatic-write")) return;
    const readers = roster.members().filter(({ key }) => !roster.can(key, "write"));
    const admits = readers.flatMap(({ key }) => dueAdmit(root, key) ?? []);
    await Promise.all(admits.map((admit) => root.submitSystem({ oneofKind: "admit", admit })));
  } catch {
    // The disk is full, or the store was closed.
  }
}

/**
 * The op that makes a reader a writer, if it has redeemed an invite for that role and was never revoked. The second
 * user of one token stays a reader, and so does one whose invite has become invalid. An admin decides about them.
 */
function dueAdmit({ system, roster }: Store, member: PubKey): weaver.Admit | undefined {
  const { terms, revocations } = system.standingOf(member)!;
  const firstGrantId = defined(terms[0], "a member has a grant").id as IntentionId;
  const op = revocations.length === 0 ? system.op(firstGrantId)?.op?.op : undefined;
  if (op?.oneofKind !== "redeem") return undefined;

  const { secretHash } = op.redeem;
  const invite = system.invite(secretHash as Hash);
  // A redeemed invite is for a reader or a writer, because only admins admit admins. A reader needs no further grant.
  if (invite?.role !== Role.WRITER || invite.revoked || !equalBytes(invite.usedBy, member)) return undefined;

  const wasInTime = timeOf(firstGrantId) < invite.expiresMs;
  const isValid = wasInTime && roster.can(invite.inviter as PubKey, "admin");
  // The empty name leaves the one that the `Redeem` has given.
  return isValid ? { member, role: invite.role, secretHash, name: "" } : undefined;
}
