/** Finishes what changes of membership have left open: admissions, removals, cuts and this node's own leaving. Each is repeated until it succeeds. */
import type { Store } from "@lattice/kernel";
import {
  defined,
  equalBytes,
  hlcToMs,
  idTimestamp,
  type Hash,
  type IntentionId,
  type PubKey,
  type Random,
} from "@lattice/model";
import type { weaver } from "@lattice/proto";
import { Role } from "@lattice/systemstore";
import type { NodeFeature } from "../../../../feature.ts";
import type { Connector } from "../../../../sessions/connector.ts";
import type { Startup } from "../../../../stores/startup.ts";
import type { StoreCatalog } from "../../../../stores/store-catalog.ts";
import { revokeBlindDevices } from "./blind-grants.ts";
import type { ChildCuts } from "../child-cuts.ts";
import type { Departures } from "../departures.ts";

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
  const follow = (store: Store): Promise<unknown> =>
    Promise.all([
      ...(store.parent === undefined ? [completeAdmissions(store), revokeBlindDevices(store, random)] : []),
      ...(startup.isDone ? [childCuts.follow(store), departures.advance(store)] : []),
    ]);
  return {
    onCreated: (store) => childCuts.follow(store),
    onSystemChanged: follow,
    onSessionSame: ({ store }) => follow(store),
    onSessionEnded: ({ store }) => follow(store),
    // Catches up on changes that arrived during the start. A store that is not in sync with a peer may be stale, so it is
    // left out.
    onStarted: () =>
      Promise.all(connector.sessions().flatMap(({ store, isSame }) => (isSame ? follow(store) : []))),
    onTick: () => Promise.all(catalog.open().map(follow)),
  };
}

/**
 * If this node is an admin, gives the role of its invite to a newcomer that a writer has admitted as a reader (weaver.md §7).
 * Never rejects; a later call tries again.
 */
async function completeAdmissions(root: Store): Promise<void> {
  try {
    const { system, roster } = root;
    if (!system.hasLevelOps() || !roster.can(root.author, "admin") || root.gate.check("automatic-write"))
      return;
    const admits = roster
      .members()
      .flatMap(({ key }) => (!roster.can(key, "write") && dueAdmit(root, key)) || []);
    await Promise.all(admits.map((admit) => root.submitSystem({ oneofKind: "admit", admit })));
  } catch {
    // The disk is full, or the store was closed.
  }
}

/** The second user of one token stays a reader, and so does one whose invite has become invalid. An admin decides about them. */
function dueAdmit({ system, roster }: Store, member: PubKey): weaver.Admit | undefined {
  const { terms, revocations } = system.standingOf(member)!;
  const id = defined(terms[0], "a member has a grant").id as IntentionId;
  const op = revocations.length === 0 ? system.op(id)?.op?.op : undefined;
  if (op?.oneofKind !== "redeem") return undefined;
  const { secretHash } = op.redeem;
  const invite = system.invite(secretHash as Hash);
  if (invite?.role !== Role.WRITER || invite.revoked || !equalBytes(invite.usedBy, member)) return undefined;
  const isValid =
    hlcToMs(idTimestamp(id)) < invite.expiresMs && roster.can(invite.inviter as PubKey, "admin");
  return isValid ? { member, role: invite.role, secretHash, name: "" } : undefined;
}
