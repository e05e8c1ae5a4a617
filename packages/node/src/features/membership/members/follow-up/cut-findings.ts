/** Tells a member what a revocation has cut: its own writes if it is back or has a lower role, and admissions, removals and unseen writes if it is an admin. */
import type { Store } from "@lattice/kernel";
import {
  advice,
  coded,
  counted,
  equalBytes,
  reason,
  toHex,
  type Clock,
  type Hash,
  type PubKey,
  type Reason,
} from "@lattice/model";
import { shortForm } from "@lattice/model/internal/short-form";
import { KeyKind } from "@lattice/systemstore";
import { CUT_WARNING_MS } from "../../../../limits.ts";
import type { StoreCatalog } from "../../../../stores/store-catalog.ts";
import type { NodeFeature } from "../../../../feature.ts";
import type { Membership } from "../../../../stores/membership.ts";
import { blindGrants } from "./blind-grants.ts";
import { missedRemovals } from "./missed-removals.ts";
import { recentlyMissed } from "../missed-writes.ts";
import { hadSeen } from "../revocations.ts";
import { writeOf } from "../../people/write-of.ts";

interface CutSummary {
  /** See `State.cutWrites`. */
  readonly version: string;
  readonly count: number;
  readonly lastSeq: number;
}

export class CutFindings implements NodeFeature {
  readonly #catalog: StoreCatalog;
  readonly #clock: Clock;
  readonly #membership: Membership;
  readonly #cuts = new WeakMap<Store, CutSummary>();

  constructor({
    catalog,
    clock,
    membership,
  }: {
    catalog: StoreCatalog;
    clock: Clock;
    membership: Membership;
  }) {
    this.#catalog = catalog;
    this.#clock = clock;
    this.#membership = membership;
  }

  findings(store: Store): Reason[] {
    const missed = this.#missedIn(store);
    if (store.parent !== undefined) return missed;
    return [
      ...missed,
      ...this.#cutAdmissionsOf(store),
      ...this.#unseenJoinsOf(store),
      ...this.#missedRemovalsOf(store),
      ...this.#blindGrantsOf(store),
      ...this.#cutWritesOf(store, { isBrief: false }),
    ];
  }

  warnings(store: Store): Reason[] {
    return this.#cutWritesOf(store, { isBrief: true });
  }

  /**
   * Warns of members that have lost their role because a revocation cut their admission. They may be innocent, so an
   * admin should readmit or revoke them.
   */
  #cutAdmissionsOf(store: Store): Reason[] {
    const { system } = store;
    if (!store.roster.can(store.author, "admin")) return [];
    return system.formerMembers().flatMap(({ key }) => {
      const { kind, by } = system.lastChangeOf(key)!;
      if (kind !== "cut" || system.standingOf(key)!.revocations.length > 0) return [];
      const name = this.#membership.labelOf(store, key);
      const admin = this.#membership.labelOf(store, by);
      if (system.kindOf(by) === KeyKind.INVITE)
        return coded(
          "admission-cut",
          { member: name },
          reason`${name} has joined with an invite that was used or closed: ${advice("readmit-or-revoke", "readmit or revoke it", toHex(key))}`,
        );
      return coded(
        "admission-cut",
        { member: name },
        reason`${admin} admitted ${name} after its own role was revoked: ${advice("readmit-or-revoke", "readmit or revoke it", toHex(key))}`,
      );
    });
  }

  /** These members stay, although their invite was withdrawn. One of them could be a removed person under a new name. */
  #unseenJoinsOf(root: Store): Reason[] {
    const { system, roster } = root;
    if (!system.hasTickets() || !roster.can(root.author, "admin")) return [];
    const joined = [...system.ops()].flatMap(({ id, author, op: { op } }) => {
      if (op.oneofKind !== "uninvite" || !roster.can(author, "admin")) return [];
      return ((system.invite(op.uninvite.secretHash as Hash)?.users ?? []) as PubKey[]).flatMap((user) => {
        const use = system.admissionOf(user);
        const isRecent = use !== undefined && this.#clock.now() - writeOf(root, use).wallMs < CUT_WARNING_MS;
        return isRecent && !hadSeen(root, id, use) ? system.devicesOf(user).slice(0, 1) : [];
      });
    });
    return [...new Map(joined.map((key) => [shortForm(key), key]))].map(([id, key]) => {
      const member = system.personName(key) || id;
      return coded(
        "joined-meanwhile",
        { member },
        reason`${member} has joined before the withdrawal of the invite arrived, and stays: if you do not know them, ${advice("revoke", "remove them", id)}`,
      );
    });
  }

  /** For admins, and for the other devices of the author. */
  #missedIn(store: Store): Reason[] {
    const members = this.#membership.of(store);
    const isAdmin = store.roster.can(store.author, "admin");
    return recentlyMissed(store, members, this.#clock.now()).flatMap(({ member, count }) => {
      const isOwnPerson = equalBytes(members.personOf(member), members.personOf(store.author));
      if (equalBytes(member, store.author) || !(isAdmin || isOwnPerson)) return [];
      const keep = advice("keep-writes", "keep the writes of this member", shortForm(member));
      const name = this.#membership.labelOf(store, member);
      return coded(
        "writes-missed",
        { member: name, count },
        reason`a revocation has cut ${counted(count, "earlier write")} of ${name} that its author had not seen, although a member or keeper had confirmed ${count === 1 ? "it" : "them"}: unless you distrust the dates, an admin should ${keep} within seven days`,
      );
    });
  }

  #missedRemovalsOf(root: Store): Reason[] {
    if (!root.roster.can(root.author, "admin")) return [];
    return missedRemovals(root).flatMap(({ id, member }) => {
      if (this.#clock.now() - writeOf(root, id).wallMs >= CUT_WARNING_MS) return [];
      const name = this.#membership.labelOf(root, member);
      return coded(
        "member-doubtful",
        { member: name },
        reason`a revocation has cut an earlier one of ${name}, which has its role again: if you do not trust it, ${advice("revoke", "remove it", name)}`,
      );
    });
  }

  #blindGrantsOf(root: Store): Reason[] {
    const { system, roster } = root;
    return blindGrants(root).flatMap(({ key, term, isOfDevice }) => {
      const isRecent = this.#clock.now() - writeOf(root, term.id).wallMs < CUT_WARNING_MS;
      if (!system.isMember(key) || !(isOfDevice || (isRecent && roster.can(root.author, "admin")))) return [];
      const name = this.#membership.labelOf(root, key);
      const admin = this.#membership.labelOf(root, term.by as PubKey);
      const remedy = isOfDevice
        ? `${admin} removes it when it hears of that`
        : reason`if you do not trust it, ${advice("revoke", "remove it", name)}`;
      return coded(
        "member-doubtful",
        { member: name },
        reason`a revocation has cut the admission of ${name}, which is a member only because ${admin} has changed its role meanwhile: ${remedy}`,
      );
    });
  }

  /** One line for each store from `top` down that has cut writes. With `isBrief`, only until the member has gone on writing there. */
  #cutWritesOf(top: Store, { isBrief }: { isBrief: boolean }): Reason[] {
    const root = this.#catalog.rootOf(top)?.store;
    if (root === undefined || !this.#isRecent(root)) return [];
    return [top, ...this.#catalog.below(top)].flatMap((store) => {
      const { count, lastSeq } = this.#cutOf(store);
      if (count === 0 || (isBrief && store.history.local.ownTip().seq > lastSeq + 1)) return [];
      const path = this.#catalog.pathOf(this.#catalog.entryOf(store)!);
      return coded(
        "writes-cut",
        { count },
        reason`a revocation has cut ${counted(count, "write")} of this node in "${path}": ${advice("show-history", "the history")} lists what no longer counts, so that you can restore it or write it again; files stay for seven days`,
      );
    });
  }

  /** Whether this node is a member whose role was revoked once, and has changed lately. */
  #isRecent({ system, roster, history, author }: Store): boolean {
    if (!system.hasLevelOps() || !roster.can(author, "read")) return false;
    if (system.standingOf(author)?.revocations.length === 0) return false;
    const heardMs = history.local.get(system.lastChangeOf(author)!.id)?.wallMs ?? 0;
    return this.#clock.now() - heardMs < CUT_WARNING_MS;
  }

  #cutOf(store: Store): CutSummary {
    const { history, author, state } = store;
    const writes = state?.cutWrites();
    const version = writes === undefined ? "" : toHex(writes.version);
    const known = this.#cuts.get(store);
    if (known?.version === version) return known;
    const cut = { version, count: 0, lastSeq: 0 };
    for (const id of writes?.ids() ?? []) {
      const intention = history.local.get(id)?.intention;
      if (intention === undefined || !equalBytes(intention.author, author)) continue;
      cut.count += 1;
      cut.lastSeq = Math.max(cut.lastSeq, intention.seq);
    }
    this.#cuts.set(store, cut);
    return cut;
  }
}
