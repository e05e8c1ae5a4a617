/**
 * Knows whether this node is leaving a team, has left it, or was removed from it (weaver.md §7, §10). In each case it
 * blocks the user's writes, because no member would take them, and says why. `root` is the team's top store, which
 * lists the members. `Leaver` carries out a departure that the user asks for. Service.
 *
 * A removal is hard to know, because members do not send a removed node its revocation. They only *refuse* its
 * sessions, without proof. So the node doubts a refusal that is *disputed*: a peer that is trusted as much as the
 * refuser still syncs with it. `RemovalClaims` trusts admins and keepers most, and the user's own devices least. It
 * *saves* a refusal that it believes, so that this lasts while the refuser is unreachable, and over a restart.
 */
import type { Store } from "@lattice/kernel";
import { advice, coded, durationText, LatticeError, reason, type PubKey, type Reason } from "@lattice/model";
import type { SessionExtension, SessionPort, SyncSession } from "@lattice/sync";
import type { NodeFeature } from "../../../feature.ts";
import { LEFT_KEEP_MS, STAY_WARNING_MS } from "../../../limits.ts";
import { risksText } from "../../copies/custody/risk.ts";
import { stayWarning } from "./last-owner.ts";
import { receiveLeaveNotices } from "./leave-notices.ts";
import { Leaver, type LeaveOptions, type LeaverOptions } from "./leaver.ts";
import { RemovalClaims } from "./removal-claims.ts";

interface DepartureState {
  readonly kind: "leaving" | "left" | "removed";
  readonly text: string;
  readonly isDisputed?: boolean;
}

export class Departures implements NodeFeature {
  readonly #options: LeaverOptions;
  readonly #claims: RemovalClaims;
  readonly #leaver: Leaver;
  /** The running calls of `whileWritesPause`. */
  readonly #pauses = new Set<{ readonly only: Store | undefined }>();

  constructor(options: LeaverOptions) {
    this.#options = options;
    this.#claims = new RemovalClaims(options);
    this.#leaver = new Leaver(options, this.#claims, (root) => this.isOutside(root));
  }

  /** Resolves when a member has confirmed the departure, or after a short wait. The node then continues by itself. */
  leave(root: Store, options: LeaveOptions = {}): Promise<void> {
    return this.#leaver.leave(root, options);
  }

  /** Takes the next step of a departure if one is due. Never rejects; a later call tries again. */
  advance(store: Store): Promise<void> {
    return this.#leaver.advance(store);
  }

  /** Lets a session receive the *notice* with which a reader that cannot write asks to have its departure recorded. */
  extend(session: Pick<SessionPort, "store" | "peer">): SessionExtension {
    return receiveLeaveNotices(session, this.#options.logged);
  }

  /**
   * Blocks the user's writes in a root that this node leaves, and in its children. That includes a reader: it may be
   * promoted while its departure is on the way, and nobody would take its writes afterwards. Nobody takes those of a
   * node that was removed either, so they are blocked too.
   */
  attach(store: Store): void {
    const { catalog } = this.#options;
    const isPaused = (): boolean =>
      this.#pauses.size > 0 && [...this.#pauses].some(({ only = store }) => only === store);
    const isBlocked = (): boolean => isPaused() || catalog.rootOf(store)?.row.leaving !== undefined;
    store.gate.set("leaving", () => (isBlocked() ? { kind: "leaving" } : undefined));
    store.gate.set("shut-out", () => {
      const why = store.isOpen ? this.whyOut(store) : undefined;
      return why === undefined ? undefined : { kind: "shut-out", why };
    });
  }

  /** Blocks the user's writes in one store or all during `work`, so that none comes between a check and a deletion. */
  async whileWritesPause(work: () => Promise<void>, only?: Store): Promise<void> {
    const pause = { only };
    this.#pauses.add(pause);
    try {
      await work();
    } finally {
      this.#pauses.delete(pause);
    }
  }

  /** Whether this node has left a root store, or believes that it was removed. That lasts over a restart. */
  isOutside(root: Store): boolean {
    return this.isConfirmedOutside(root) || this.whyOut(root) !== undefined;
  }

  /**
   * Like `isOutside`, but a refusal must be a peer's latest answer. A saved one may be a lie, or out of date. So it is
   * no reason to skip work that a member would have to do.
   */
  isConfirmedOutside(root: Store): boolean {
    const isLeft = this.#leaver.progressOf(root)?.leftMs !== undefined;
    return isLeft || root.system.isFormerMember(root.author) || this.#claims.isShutOut(root);
  }

  /**
   * Whether members have confirmed that they hold all that this node had when it began to leave. Its copy can then be
   * deleted without a further check.
   */
  isHandedOver(store: Store): boolean {
    return this.#options.catalog.rootOf(store)?.row.leaving?.isHandedOver === true;
  }

  findings(root: Store): Reason[] {
    return root.parent === undefined ? this.warnings(root) : [];
  }

  /**
   * Warns while this node is leaving or removed. A node that has left needs no warning, because the user has asked for
   * that. Replies show this for the root and each child. `findings`, which a store's status shows, has it only for the
   * root.
   */
  warnings(store: Store): Reason[] {
    const { catalog, clock } = this.#options;
    const state = this.stateOf(store);
    if (state !== undefined) return state.kind === "left" ? [] : [coded(state.kind, {}, state.text)];

    // For a while, this node explains why it has not left, unless another owner has come since.
    const { store: root, row } = catalog.rootOf(store) ?? {};
    const hasStayed = row?.stayedMs !== undefined && clock.now() - row.stayedMs < STAY_WARNING_MS;
    return hasStayed && root?.roster.isLastOwner(root.author) ? [stayWarning(root)] : [];
  }

  /** Undefined while this node is an ordinary member. */
  stateOf(store: Store): DepartureState | undefined {
    const { catalog, membership, clock } = this.#options;
    const root = catalog.rootOf(store)?.store;
    if (root === undefined) return undefined;

    const leaving = this.#leaver.progressOf(root);
    if (leaving?.leftMs !== undefined) {
      const inMs = leaving.leftMs + LEFT_KEEP_MS - clock.now();
      const copy =
        leaving.isHandedOver === true
          ? `its copy is deleted in ${durationText(Math.max(0, inMs))}`
          : "its copy stays, because no member has confirmed that it holds everything";
      return { kind: "left", text: `this node has left the store; ${copy}` };
    }

    if (leaving !== undefined) {
      const risks = leaving.isHandedOver === true ? [] : this.#leaver.risksOf(root);
      const condition =
        risks.length === 0
          ? "it has synced with a member that can record that"
          : `another member has taken ${risksText(risks)}`;
      return { kind: "leaving", text: `this node leaves the store as soon as ${condition}` };
    }

    // This node knows of its removal from its own log, or else from the refusal of a member.
    const inLog = membership.whyRemoved(root, root.author);
    const claim = inLog === undefined ? this.#claims.strongest(root) : undefined;
    const why = inLog ?? claim?.text;
    if (why === undefined) return undefined;
    const text = `${why}: it keeps its copy, but takes no new writes`;
    return {
      kind: "removed",
      text,
      ...(claim && this.#claims.isDisputed(root, claim) && { isDisputed: true }),
    };
  }

  /**
   * Says why this node is out of a store, unless it is a member, is still leaving, or has reason to doubt its removal.
   */
  whyOut(store: Store): string | undefined {
    const state = this.stateOf(store);
    return state?.kind === "leaving" || state?.isDisputed === true ? undefined : state?.text;
  }

  assertInside(store: Store): void {
    const why = this.whyOut(store);
    if (why === undefined) return;
    const text = reason`${why}; ${advice("ask-invite", "ask for a new invite", "for a new invite")}, or ${advice("ask-readmission", "ask an admin to readmit you")}`;
    throw new LatticeError("permission-denied", coded("removed", {}, text));
  }

  /**
   * Whether a keeper or another person refuses this node, undisputed. The user's phrase may then have been removed too,
   * so this copy may accept it wrongly. A refusal by the user's own devices does not count: a thief may hold one.
   */
  isShutOutByOthers(root: Store): boolean {
    return this.#claims.isShutOutByOthers(root);
  }

  /**
   * Whether this node may remove `target` although it is refused. An owner may remove the refuser. Otherwise one
   * liar could lock all owners out.
   */
  mayContest(root: Store, target: PubKey): boolean {
    return this.#claims.mayContest(root, target);
  }

  onSessionSame(session: SyncSession): Promise<void> {
    return this.#claims.save(session.store, session);
  }

  onSessionEnded(session: SyncSession): Promise<void> {
    return this.#claims.save(session.store, session);
  }

  /**
   * A saved refusal ends with a readmission. This handler notices one that arrives through a peer which is trusted too
   * little to dispute the refusal.
   */
  onSystemChanged(store: Store): Promise<void> | undefined {
    return this.#options.catalog.entryOf(store)?.row.removal ? this.#claims.save(store) : undefined;
  }
}
