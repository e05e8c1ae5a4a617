/**
 * Lets this node leave a *root*, the store that lists a team's members, with its children. It also says whether it has
 * left or was removed (weaver.md §7, §10). Service.
 *
 *   handing-over → announcing → announced → confirmed → left --(30 days)--> the copy is deleted
 *   any of these → staying
 *
 * Members close their sessions with a node as soon as it has no role. So it first *hands over*: it makes sure that
 * others hold all its writes and files. Only then does it announce its departure, with a *step down*: the op with which
 * a key gives up its own role. In a store that still has the format of an early release, a reader cannot write that. So
 * it sends a signed *notice*, and a member writes it. This feature also writes the notices of other readers.
 *
 * The stage follows from the saved `Leaving`, the log and the sessions, so a departure continues after a restart. The
 * node calls `advance` whenever one of those may have changed.
 *
 * Members do not send a removed node its revocation. They only *refuse* its sessions, without proof. A refusal is
 * *disputed* while a peer that is trusted as much still syncs with this node; see `RemovalClaims`.
 */
import {
  advice,
  assert,
  coded,
  durationText,
  equalBytes,
  LatticeError,
  reason,
  SIGNATURE_BYTES,
  withTimeout,
  type PubKey,
  type Random,
  type Reason,
  type Signer,
} from "@lattice/model";
import { writeStepDown, type Store } from "@lattice/kernel";
import type { sync } from "@lattice/proto";
import { checkShape, type SessionExtension, type SessionPort, type SyncSession } from "@lattice/sync";
import { NONCE_BYTES, revocationName, Role, signNotice, verifyNotice } from "@lattice/systemstore";
import type { CopyGuard } from "../../copies/custody/copy-guard.ts";
import { risksText, type Risk } from "../../copies/custody/risk.ts";
import type { Leaving } from "../../../stores/inventory.ts";
import { LEAVE_SYNCS_MAX, LEAVE_WAIT_MS, LEFT_KEEP_MS, STAY_WARNING_MS } from "../../../limits.ts";
import { syncWithPeer } from "../../../sessions/peer-sync.ts";
import type { Entry } from "../../../stores/store-catalog.ts";
import type { Stores } from "../../../stores/stores.ts";
import { includesBytes } from "./key-checks.ts";
import { assertNotLastOwner, stayWarning } from "./last-owner.ts";
import { RemovalClaims } from "./removal-claims.ts";
import type { NodeFeature } from "../../../feature.ts";
import type { Logged } from "../../../error-log.ts";
import type { MemberPorts } from "../../copies/receipts/member-ports.ts";

export interface DeparturesOptions extends MemberPorts {
  readonly random: Random;
  readonly signer: Signer;
  readonly stores: Stores;
  /** Makes sure that others hold this node's writes and files before it gives up a copy. */
  readonly copyGuard: CopyGuard;
  /** Deletes this node's copy of a store that it has left. */
  readonly lifecycle: { delete(entry: Entry, how: { force: boolean }): Promise<void> };
  readonly logged: Logged;
}

interface LeaveOptions {
  readonly signal?: AbortSignal | undefined;
  /** Makes the step down tell admins that the person is deleting their account. */
  readonly deletesAccount?: true | undefined;
}

type Stage =
  /** Members have yet to confirm that they hold all that this node has. */
  | { kind: "handing-over" }
  /** This node has yet to write its step down, or to get a member to write its notice. */
  | { kind: "announcing" }
  /** This node has no role any more, and waits until a member shows that it knows that. */
  | { kind: "announced" }
  /** A member knows that this node is out. The time of that has yet to be saved. */
  | { kind: "confirmed" }
  /** The copy stays for 30 days. It stays for good if this node was removed before it could hand over. */
  | { kind: "left"; isCopyDue: boolean }
  /** The departure is off, because this node was readmitted, or has become the last owner. */
  | { kind: "staying" };

interface DepartureState {
  readonly kind: "leaving" | "left" | "removed";
  readonly text: string;
  /** One peer says that this node was removed, but another still syncs with it; see `RemovalClaims`. */
  readonly isDisputed?: boolean;
}

export class Departures implements NodeFeature {
  readonly #options: DeparturesOptions;
  readonly #claims: RemovalClaims;
  /** The attempt to hand over that is running for a root. */
  readonly #handOvers = new WeakMap<Store, Promise<void>>();
  /** The writes and files that no member confirmed in the last attempt. */
  readonly #risks = new WeakMap<Store, readonly Risk[]>();
  /** The running calls of `whileWritesPause`. */
  readonly #pauses = new Set<{ readonly only: Store | undefined }>();

  constructor(options: DeparturesOptions) {
    this.#options = options;
    this.#claims = new RemovalClaims(options);
  }

  /** Resolves when a member has confirmed the departure, or after a short wait. The node then continues by itself. */
  async leave(root: Store, { signal, deletesAccount }: LeaveOptions = {}): Promise<void> {
    const { catalog, clock, random } = this.#options;
    if (root.parent !== undefined)
      throw new LatticeError(
        "failed-precondition",
        reason`a child store has the same members as its root: leave the root, or ${advice("choose-children", "choose its children")} there`,
      );

    // A repeated call only hurries the departure that is under way.
    if (this.#leaving(root) === undefined) {
      // A root has no entry once its copy is deleted.
      const isMember = catalog.entryOf(root) && root.roster.can(root.author, "read") && !this.isOutside(root);
      if (!isMember) throw notAMember();
      assertNotLastOwner(root);
      // The nonce identifies this departure's step down in the log, also after a restart.
      await this.#save(root, { nonce: random.bytes(NONCE_BYTES), ...(deletesAccount && { deletesAccount }) });
    }

    await withTimeout({ clock, timeoutMs: LEAVE_WAIT_MS, signal }, (over) => this.#hurry(root, over));
    // The sync may have shown that the other owners have gone. A root that has closed meanwhile cannot be asked.
    if (root.isOpen) assertNotLastOwner(root);
  }

  /** Syncs with all peers now, and advances after each sync, until the signal aborts. */
  async #hurry(root: Store, signal: AbortSignal): Promise<void> {
    const { catalog, membership, connector, clock } = this.#options;
    // Handing over files can take much longer than the caller waits. So the signal ends only the wait for `advance`,
    // which goes on in the background.
    const aborted = new Promise((resolve) => signal.addEventListener("abort", resolve));
    const isDue = (): boolean => this.#leaving(root)?.leftMs === undefined && !signal.aborted;
    // A hand-over may fail once, so any sync may be followed by the step down. Only a further sync delivers that, and
    // the caller may delete this copy as soon as the wait ends. So a peer that answers is asked again until it
    // confirms.
    const syncWith = async (store: Store, peer: PubKey): Promise<void> => {
      for (let count = 1; count <= LEAVE_SYNCS_MAX; count++) {
        const { kind } = await syncWithPeer(store, peer, { clock, connector, signal });
        await Promise.race([this.advance(root), aborted]);
        if (store !== root || kind === "failed" || !isDue()) return;
      }
    };
    const syncAll = (stores: readonly Store[]): Promise<unknown> =>
      Promise.all(
        stores.flatMap((store) => {
          connector.retryNow(store);
          return membership.peersOf(store).map((peer) => syncWith(store, peer));
        }),
      );

    // The second round is for a hand-over that had to wait for a child, or for a peer that the first one has missed.
    await syncAll([root, ...catalog.below(root)]);
    if (isDue()) await syncAll([root]);
  }

  /**
   * Blocks the user's writes in a root that this node leaves, and in its children. That includes a reader: it may be
   * promoted while its notice is on the way, and nobody would take its writes afterwards. Nobody takes those of a node
   * that was removed either, so they are blocked too.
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

  /** Takes the next step if one is due. Never rejects; a later call tries again. */
  async advance(store: Store): Promise<void> {
    const root = this.#options.catalog.rootOf(store)?.store;
    if (root === undefined || this.#leaving(root) === undefined) return;
    await this.#advance(root).catch(this.#options.logged("leave a store"));
  }

  async #advance(root: Store): Promise<void> {
    const { catalog, lifecycle, clock } = this.#options;
    const entry = catalog.entryOf(root);
    if (entry?.row.leaving === undefined) return;
    const { leaving } = entry.row;

    // The stage "announced" has no step of its own: it waits for a member. The deletion needs no `force`, because it
    // asks for no further confirmations after the hand-over.
    const stage = this.#stageOf(root, leaving);
    if (stage.kind === "handing-over") await this.#handOver(root, leaving);
    else if (stage.kind === "announcing") await this.#announce(root, leaving);
    else if (stage.kind === "confirmed") await this.#save(root, { ...leaving, leftMs: clock.now() });
    else if (stage.kind === "left" && stage.isCopyDue) await lifecycle.delete(entry, { force: false });
    else if (stage.kind === "staying") await this.#save(root, undefined);
  }

  #stageOf(root: Store, { nonce, leftMs, isHandedOver = false }: Leaving): Stage {
    const { connector, clock } = this.#options;
    const isMember = root.roster.can(root.author, "read");
    const isAnnounced = hasStepDown(root, root.author, nonce);
    // A node that has a role in spite of its step down was readmitted, or the step down is void.
    if ((isAnnounced && isMember) || root.roster.isLastOwner(root.author)) return { kind: "staying" };

    // `isSame` says that a session has found the same writes on both sides.
    const isInSync = connector.sessions(root).some(({ isSame }) => isSame);
    if (leftMs !== undefined) {
      // A node that was removed before it could announce anything has no step down, so the test above misses its
      // return. It knows that it is back because members sync with it again, and none refuses it.
      if (isMember && isInSync && !this.#claims.isRefused(root)) return { kind: "staying" };
      return { kind: "left", isCopyDue: isHandedOver && clock.now() - leftMs >= LEFT_KEEP_MS };
    }

    // A member that is in sync has the step down. A member that refuses this node knows that it is out: by the step
    // down, by its notice, or by a removal. A disputed refusal shows none of that, because it may be a lie, or older
    // than a readmission.
    const isConfirmed = (isAnnounced && isInSync) || this.#claims.isShutOut(root);
    if (isConfirmed) return { kind: "confirmed" };
    if (!isMember) return { kind: "announced" };
    return { kind: isHandedOver ? "announcing" : "handing-over" };
  }

  /**
   * Writes the step down. A reader can do that only if the root has the present format, which `hasPeople` says.
   * Otherwise it sends its notice to all members that are connected, again at each call until one has written it.
   */
  async #announce(root: Store, { nonce, isHandedOver, deletesAccount }: Leaving): Promise<void> {
    const { connector, signer } = this.#options;
    assert(isHandedOver, "a node hands over before it announces that it leaves");
    if (root.system.hasPeople() || root.roster.can(root.author, "write"))
      return await writeStepDown(root, {
        role: Role.UNSPECIFIED,
        nonce,
        ...(deletesAccount && { deletesAccount }),
      });

    // `software` is set once the peer's first message has shown that its release is new enough for a notice.
    const { signature } = signNotice(signer, root.genesisHash, nonce);
    for (const session of connector.sessions(root))
      if (session.software !== undefined) session.send({ oneofKind: "leave", leave: { nonce, signature } });
  }

  /**
   * Concurrent callers share one attempt. If that succeeds, it announces the departure too. Without a session, nobody
   * could confirm anything, so none starts.
   */
  #handOver(root: Store, leaving: Leaving): Promise<void> | undefined {
    if (this.#options.connector.sessions(root).length === 0) return undefined;
    const attempt =
      this.#handOvers.get(root) ??
      this.#tryToHandOver(root, leaving).finally(() => this.#handOvers.delete(root));
    this.#handOvers.set(root, attempt);
    return attempt;
  }

  async #tryToHandOver(root: Store, leaving: Leaving): Promise<void> {
    const { catalog, copyGuard } = this.#options;
    // The departure may have ended or changed during the attempt. Saving `leaving` would then bring the old one back.
    const letGo = async (): Promise<void> => {
      if (this.#leaving(root) === leaving) await this.#save(root, { ...leaving, isHandedOver: true });
    };

    // `offer` gets members to take what they lack. `release` asks them to confirm everything, and calls `letGo` if they
    // do.
    let risks = await copyGuard.offer(root);
    // The copy may have been deleted meanwhile.
    const entry = catalog.entryOf(root);
    if (risks.length === 0 && entry) risks = await copyGuard.release(entry, { letGo });
    this.#risks.set(root, risks);

    if (this.#leaving(root)?.isHandedOver === true) await this.#advance(root);
  }

  /** Receives the notices of readers that leave. */
  extend({ store, peer }: Pick<SessionPort, "store" | "peer">): SessionExtension {
    const leave = (notice: sync.Leave): void => {
      checkShape("leave", notice.signature.length === SIGNATURE_BYTES);
      this.#noteLeave(store, peer, notice).catch(this.#options.logged("record that a reader has left"));
    };
    return { receive: { leave } };
  }

  /**
   * Writes the notice of a reader, which cannot write itself. The reader repeats its notice until it is out. So
   * duplicates are ignored, and a failure or a skipped notice does no harm.
   */
  async #noteLeave(root: Store, member: PubKey, { nonce, signature }: sync.Leave): Promise<void> {
    const stepDown = { member, role: Role.UNSPECIFIED, nonce, signature };
    if (root.parent !== undefined || !root.roster.can(member, "read")) return;
    if (!verifyNotice(stepDown, root.genesisHash) || hasStepDown(root, member, nonce)) return;
    // `check` returns a block if this node may not write unasked now.
    if (root.gate.check("automatic-write")) return;
    await root.submitSystem({ oneofKind: "stepDown", stepDown });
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
    const isLeft = this.#leaving(root)?.leftMs !== undefined;
    return isLeft || root.system.isFormerMember(root.author) || this.#claims.isShutOut(root);
  }

  /** Whether members have confirmed that they hold all that this node had when it began to leave. */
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

    const leaving = this.#leaving(root);
    if (leaving?.leftMs !== undefined) {
      const inMs = leaving.leftMs + LEFT_KEEP_MS - clock.now();
      const copy =
        leaving.isHandedOver === true
          ? `its copy is deleted in ${durationText(Math.max(0, inMs))}`
          : "its copy stays, because no member has confirmed that it holds everything";
      return { kind: "left", text: `this node has left the store; ${copy}` };
    }

    if (leaving !== undefined) {
      const risks = leaving.isHandedOver === true ? [] : (this.#risks.get(root) ?? []);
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

  /** Whether a peer that is not a device of this node's person refuses it, and nobody disputes that. */
  isShutOutByOthers(root: Store): boolean {
    return this.#claims.isShutOutByOthers(root);
  }

  /**
   * Whether this node may remove `target` although it is refused. An owner may remove the refuser, which could be
   * lying.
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
   * A saved refusal ends with a readmission. That can arrive through a peer that is not trusted enough to dispute it.
   */
  onSystemChanged(store: Store): Promise<void> | undefined {
    return this.#options.catalog.entryOf(store)?.row.removal ? this.#claims.save(store) : undefined;
  }

  #leaving(root: Store): Leaving | undefined {
    return this.#options.catalog.entryOf(root)?.row.leaving;
  }

  /** Saves the progress of a departure. `undefined` ends it. */
  async #save(root: Store, leaving: Leaving | undefined): Promise<void> {
    const { catalog, stores, receipts, clock } = this.#options;
    // The last owner gets here only because its departure is off. `warnings` explains that for a while from this time.
    const stayedMs = root.roster.isLastOwner(root.author) ? clock.now() : undefined;
    const entry = catalog.entryOf(root);
    assert(entry !== undefined && root.parent === undefined, "a node leaves only a root that it has");
    await stores.putRow(root, { ...entry.row, leaving, stayedMs });
    // *Receipts* tell members which writes this node holds. A node that has handed over withdraws them, so that nobody
    // counts on its copy. One that stays after all states them again.
    receipts.announce([root, ...catalog.below(root)]);
  }
}

/** The refusal for a node that wants to leave a store which it is out of. */
export function notAMember(): LatticeError {
  const text = reason`this node is not a member: ${advice("delete-store", "delete the store")} to remove its copy`;
  return new LatticeError("failed-precondition", text);
}

/**
 * Whether the log has the member's step down with this nonce, even if that is *void*, or without effect, because no
 * other owner was left.
 */
function hasStepDown({ system, roster }: Store, member: PubKey, nonce: Uint8Array): boolean {
  const name = revocationName(member, nonce);
  if (includesBytes(system.standingOf(member)?.revocations ?? [], name)) return true;

  // `standingOf` lists only the steps down that count. A void one leaves its author an owner.
  if (!roster.can(member, "own")) return false;
  for (const { author, op: systemOp } of system.ops()) {
    const { op } = systemOp;
    if (op.oneofKind === "stepDown" && equalBytes(author, member) && equalBytes(op.stepDown.nonce, nonce))
      return true;
  }
  return false;
}
