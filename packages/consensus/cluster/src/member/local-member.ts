/** A member with all its parts. Notifies them when the state or the leader changes. */
import { LatticeError } from "@lattice/model";
import { isMember, NOBODY, type MemberId, type Term } from "@lattice/raft";
import type { RaftNodeStatus } from "@lattice/raft-node";
import { holdsLog } from "../disk/lost-log.ts";
import type { BatchChanges } from "../machine/batch-parts.ts";
import type { MemberRow } from "../machine/member-rows.ts";
import { serveDescription } from "./membership/cluster-description.ts";
import { createMemberParts, type MemberParts, type MemberPartsOptions } from "./member-parts.ts";
import { readMemberFile, writeMemberFile } from "./start/member-file.ts";

export class LocalMember {
  readonly parts: MemberParts;
  readonly #closing = new AbortController();

  /** Must be called right after the node has started, before it receives anything. */
  constructor(options: Omit<MemberPartsOptions, "signal">) {
    this.parts = createMemberParts({ ...options, signal: this.#closing.signal });
    const { machine, node, founding } = this.parts;
    serveDescription(node.network, machine, founding);
    machine.listener = { applied: (changes) => this.#applied(changes), replaced: () => this.#replaced() };
    rememberMembers(this.parts);
    const { leader, term } = node.status();
    this.leaderChanged(leader, term);
  }

  /** The status of the Raft node, and what an administrator should do if there has been no leader for long. */
  status(): RaftNodeStatus & { readonly advice: string | undefined } {
    const { node, leaderSearch } = this.parts;
    return { ...node.status(), advice: leaderSearch.advice };
  }

  leaderChanged(leader: MemberId, term: Term): void {
    const { leadership, leases, stores, sweeper, health, leaderWatch, leaderSearch, membershipRefresh } =
      this.parts;
    const { leader: lastLeader, term: lastTerm } = leadership;
    leadership.changed(leader, term);
    const { hasLeader } = leadership;
    health.isServing = hasLeader;
    leaderWatch.changed(hasLeader);
    leaderSearch.changed(hasLeader);
    membershipRefresh.leaderChanged(hasLeader);
    leases.leaderChanged(term !== lastTerm);
    if (leader !== lastLeader) {
      if (hasLeader) this.parts.counts.leaderChanges += 1;
      stores.leaderChanged();
      this.#logLeader(leader, term);
    }
    sweeper.sweep();
  }

  /** Reports this member as not serving and ends open streams, so that clients move to other members. */
  drain(): void {
    this.parts.health.isServing = false;
    this.parts.leaderWatch.close();
  }

  /** Ends everything but the Raft node. */
  close(): void {
    this.#closing.abort();
    this.drain();
    const { leases, stores, leaderSearch, membershipRefresh, space } = this.parts;
    leases.close();
    stores.close();
    leaderSearch.close();
    membershipRefresh.close();
    space.close();
  }

  #logLeader(leader: MemberId, term: Term): void {
    const { id, log } = this.parts;
    if (leader === id) log("info", `is the leader in term ${term}`);
    else if (leader !== NOBODY) log("info", `follows ${leader.toString(16)} in term ${term}`);
    else log("info", `has no leader in term ${term}`);
  }

  #applied(changes: BatchChanges): void {
    const { machine, hub, space, leases, stores, appliedWaiters, sweeper } = this.parts;
    // Permissions come first, so that no watch shows keys that its user may no longer read.
    machine.auth.announceChanges();
    hub.publish(changes.events, changes.revision);
    space.applied(changes);
    this.parts.counts.applied(changes);
    leases.applied(changes);
    if (changes.stores.length > 0) stores.applied(changes.stores);
    if (changes.areMembersNew) this.#membersChanged();
    appliedWaiters.applied(machine.applied.index);
    if (changes.hasCompacted) sweeper.sweep();
  }

  /** The state was replaced by a snapshot from the leader. */
  #replaced(): void {
    const { machine, hub, leases, stores, appliedWaiters } = this.parts;
    machine.auth.announceChanges();
    hub.replaced(machine.revision);
    this.parts.counts.replacedStates += 1;
    stores.replaced();
    this.#membersChanged();
    appliedWaiters.applied(machine.applied.index);
    leases.replaced();
  }

  #membersChanged(): void {
    this.parts.members.changed();
    rememberMembers(this.parts);
  }
}

/**
 * Keeps the addresses of the members in `cluster.json`, so that a member without a state knows whom to ask. It also
 * records there that the member has a log.
 */
function rememberMembers({ id, machine, members, dataDirectory, log }: MemberParts): void {
  const { rows } = members;
  const asOf = machine.applied.index;
  try {
    const file = readMemberFile(dataDirectory);
    if (file?.memberId !== id) return;
    const areCurrent = isMember(machine.membership, id) && rows.length > 0 && asOf >= file.known.asOf;
    const known = areCurrent && textOf(rows) !== textOf(file.known.rows) ? { asOf, rows } : file.known;
    const hasLog = file.hasLog === true || holdsLog(dataDirectory);
    if (known !== file.known || hasLog !== file.hasLog)
      writeMemberFile(dataDirectory, { ...file, known, hasLog });
  } catch (error) {
    log("warn", `cannot save the addresses of the members: ${LatticeError.from(error).message}`);
  }
}

function textOf(rows: readonly MemberRow[]): string {
  return rows
    .map(({ id, peerUrls }) => `${id} ${peerUrls.join()}`)
    .toSorted()
    .join();
}
