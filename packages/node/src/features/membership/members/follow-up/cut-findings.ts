/**
 * Warns the user of the accidents that a removal or a lower role has caused (weaver.md §7).
 *
 * A revocation keeps only those writes of the member that its author has seen. All others are *cut*: they lose their
 * effect. Say Ben admits Cara while he is offline, and Ann removes him meanwhile. Cara is then out, although nobody
 * meant that. No rule can tell such a write from a thief's, so a human must decide. Admins hear of members that are out
 * or in by accident, and of writes that they could keep. A member hears of its own cut writes. Most of these messages
 * end after seven days.
 *
 * `findings` are shown in the status of a store, and `warnings` with each reply. A *root* is the store that lists the
 * members, and its children share them. A *person* is a group of keys: devices, invites, and the *recovery keys* that
 * its recovery phrases open.
 *
 * The last argument of `advice` names the member for a command. It is a key or the start of one, because members choose
 * their own names, and several may have the same.
 */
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
import { CUT_WARNING_MS } from "../../../../limits.ts";
import type { StoreCatalog } from "../../../../stores/store-catalog.ts";
import type { NodeFeature } from "../../../../feature.ts";
import { presentKeys } from "../../people/grants.ts";
import { isMigrated } from "../../people/migration/assert-migrated.ts";
import { removalAdvice } from "../../people/rank/seniors.ts";
import type { RankPorts } from "../revocable-targets.ts";
import { blindGrants } from "./blind-grants.ts";
import { isAdminOf, isInvite } from "../key-checks.ts";
import { missedRemovals } from "./missed-removals.ts";
import { missedWriteFindings } from "./missed-write-findings.ts";
import { hadSeen } from "../revocations.ts";
import { writeOf } from "../../people/write-of.ts";

interface CutFindingsOptions extends RankPorts {
  readonly catalog: StoreCatalog;
  readonly clock: Clock;
}

/** This node's own cut writes in one store. */
interface OwnCutWrites {
  /** Changes with the store's cut writes. Undefined if it has none. */
  readonly version: string | undefined;
  /** How many of them this node has written. */
  readonly count: number;
  /** The sequence number of the last one. */
  readonly lastSeq: number;
}

export class CutFindings implements NodeFeature {
  readonly #options: CutFindingsOptions;
  /** A cache, because every reply of a store asks for `warnings`. */
  readonly #cache = new WeakMap<Store, OwnCutWrites>();

  constructor(options: CutFindingsOptions) {
    this.#options = options;
  }

  findings(store: Store): Reason[] {
    const missed = missedWriteFindings(store, this.#options, "keep-writes");
    // Only a root has members, and its lines about this node's cut writes cover its children too.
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
   * Warns of members that have lost their role because a revocation cut their admission. Say Ben admits Cara on
   * Tuesday, and is removed as of Monday. Cara is then out too. She may be innocent, so the warning lasts until an
   * admin readmits or revokes her.
   */
  #cutAdmissionsOf(root: Store): Reason[] {
    const { system } = root;
    if (!isAdminOf(root)) return [];
    return system.formerMembers().flatMap(({ key }) => {
      // For a cut admission, `by` is the key that has admitted the member. If the member has a revocation of its own,
      // somebody has decided already.
      const { kind, by } = system.lastChangeOf(key)!;
      if (kind !== "cut" || system.standingOf(key)!.revocations.length > 0) return [];

      const name = this.#options.membership.labelOf(root, key);
      const admitter = this.#options.membership.labelOf(root, by);
      const fact = isInvite(system, by)
        ? `${name} has joined with an invite that was used or closed`
        : `${admitter} admitted ${name} after its own role was revoked`;
      // No text shows the key of this advice, so it is not shortened.
      const text = reason`${fact}: ${advice("readmit-or-revoke", "readmit or revoke it", toHex(key))}`;
      return coded("admission-cut", { member: name }, text);
    });
  }

  /**
   * Warns of members that have joined with an invite while an admin withdrew it. A withdrawal only makes the members
   * that know of it refuse the invite, so those users stay. One of them could be a removed person under a new name.
   */
  #unseenJoinsOf(root: Store): Reason[] {
    const { system, roster } = root;
    // A store of an earlier release is *migrated* when an admin's node has updated its format. Until then, its invites
    // do not list their users.
    if (!isMigrated(root) || !isAdminOf(root)) return [];

    const joined = [...system.ops()].flatMap(({ id, author, op: { op } }) => {
      // A member that is not an admin can withdraw only its own invites, which add its own devices.
      if (op.oneofKind !== "uninvite" || !roster.can(author, "admin")) return [];
      const users = (system.invite(op.uninvite.secretHash as Hash)?.users ?? []) as PubKey[];
      return users.flatMap((user) => {
        const use = system.admissionOf(user);
        const isUnseen = use !== undefined && this.#hasArrivedLately(root, use) && !hadSeen(root, id, use);
        // One device stands for the person. A person that has none left needs no warning.
        return isUnseen ? system.devicesOf(user).slice(0, 1) : [];
      });
    });

    // Several admins may have withdrawn the same invite, so the map drops repetitions.
    return [...new Map(joined.map((key) => [shortForm(key), key]))].map(([id, key]) => {
      const member = system.personName(key) || id;
      return coded(
        "joined-meanwhile",
        { member },
        reason`${member} has joined before the withdrawal of the invite arrived, and stays: if you do not know them, ${this.#removalOf(root, key, "remove them")}`,
      );
    });
  }

  /**
   * Warns of members that are back by accident. Say Ben removes Cara, and Ann removes Ben before she has seen that.
   * Cara's removal is then cut. The code `member-doubtful` covers any member that is in despite a removal.
   */
  #missedRemovalsOf(root: Store): Reason[] {
    if (!isAdminOf(root)) return [];
    return missedRemovals(root).flatMap(({ id, member }) => {
      if (!this.#hasArrivedLately(root, id)) return [];
      const name = this.#options.membership.labelOf(root, member);
      return coded(
        "member-doubtful",
        { member: name },
        reason`a revocation has cut an earlier one of ${name}, which has its role again: if you do not trust it, ${this.#removalOf(root, member, "remove it")}`,
      );
    });
  }

  /**
   * Warns of members that only a *blind* grant, `term`, keeps in. Say Ben cuts the admission of a thief's device, while
   * Ann promotes him, and so gives all his devices a role. Everybody hears of such a device (`isOfDevice`) until
   * `revokeBlindDevices` removes it. Only admins hear of a whole person that was kept in, which stays unless they
   * remove it.
   */
  #blindGrantsOf(root: Store): Reason[] {
    const { system } = root;
    return blindGrants(root).flatMap(({ key, term, isOfDevice }) => {
      const isForAdmin = this.#hasArrivedLately(root, term.id) && isAdminOf(root);
      // `isMember` holds only for devices, so a recovery key gets no warning of its own.
      if (!system.isMember(key) || !(isOfDevice || isForAdmin)) return [];

      const name = this.#options.membership.labelOf(root, key);
      const admin = this.#options.membership.labelOf(root, term.by as PubKey);
      const remedy = isOfDevice
        ? `${admin} removes it when it hears of that`
        : reason`if you do not trust it, ${this.#removalOf(root, key, "remove it")}`;
      return coded(
        "member-doubtful",
        { member: name },
        reason`a revocation has cut the admission of ${name}, which is a member only because ${admin} has changed its role meanwhile: ${remedy}`,
      );
    });
  }

  /** Advises the removal of the member's whole person, or says who can do that if this node cannot. */
  #removalOf(root: Store, member: PubKey, words: string): Reason {
    const { system } = root;
    const removable = {
      targets: presentKeys(system, member),
      lostPhrases: this.#options.account.lostPhrases(root),
    };
    // A removal finds a person by one of its devices, and `member` may be a recovery key.
    const [device = member] = system.isMember(member) ? [member] : system.devicesOf(member);
    return removalAdvice(root, removable, advice("revoke", words, shortForm(device)));
  }

  /**
   * One line for each store from `top` down that has cut writes of this node. With `isBrief`, the line is left out once
   * the node has made two later writes there, because the user has then gone on working. The reply to the first of
   * those writes still shows it.
   */
  #cutWritesOf(top: Store, { isBrief }: { isBrief: boolean }): Reason[] {
    const root = this.#options.catalog.rootOf(top)?.store;
    if (root === undefined || !this.#mayHaveRecentCut(root)) return [];
    return [top, ...this.#options.catalog.below(top)].flatMap((store) => {
      const { count, lastSeq } = this.#ownCutWrites(store);
      if (count === 0 || (isBrief && store.history.local.ownTip().seq > lastSeq + 1)) return [];

      const path = this.#options.catalog.pathOf(this.#options.catalog.entryOf(store)!);
      return coded(
        "writes-cut",
        { count },
        reason`a revocation has cut ${counted(count, "write")} of this node in "${path}": ${advice("show-history", "the history")} lists what no longer counts, so that you can restore it or write it again; files stay for at least seven days`,
      );
    });
  }

  /**
   * Whether this node is a member that was revoked at some time, and has heard of the last change of its role lately. A
   * removed node is left out, because `Departures` warns it.
   */
  #mayHaveRecentCut({ system, roster, history, author }: Store): boolean {
    if (!roster.can(author, "read") || system.standingOf(author)?.revocations.length === 0) return false;
    // `wallMs` is when this node received the op. One that a damaged log lacks counts as old.
    const heardMs = history.local.get(system.lastChangeOf(author)!.id)?.wallMs ?? 0;
    return this.#options.clock.now() - heardMs < CUT_WARNING_MS;
  }

  /** Goes by the time at which this node has received the op, which can be long after its date. */
  #hasArrivedLately(root: Store, id: Uint8Array): boolean {
    return this.#options.clock.now() - writeOf(root, id).wallMs < CUT_WARNING_MS;
  }

  #ownCutWrites(store: Store): OwnCutWrites {
    const { history, author, state } = store;
    const writes = state?.cutWrites();
    const version = writes && toHex(writes.version);
    const cached = this.#cache.get(store);
    if (cached && cached.version === version) return cached;

    const cut = { version, count: 0, lastSeq: 0 };
    for (const id of writes?.ids() ?? []) {
      const intention = history.local.get(id)?.intention;
      if (intention === undefined || !equalBytes(intention.author, author)) continue;
      cut.count += 1;
      cut.lastSeq = Math.max(cut.lastSeq, intention.seq);
    }
    this.#cache.set(store, cut);
    return cut;
  }
}
