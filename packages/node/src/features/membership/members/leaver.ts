/**
 * Takes this node out of a team when its user asks to leave, without losing data (weaver.md §7, §10). `root` is the
 * team's top store, which lists the members. `Departures` calls this.
 *
 *   handing-over → announcing → announced → confirmed → left --(30 days)--> the copy is deleted
 *   any of these → staying
 *
 * Members close their sessions with a node as soon as it has no role. So it first *hands over*: it makes sure that
 * others hold all its writes and files. Only then does it announce its departure, with a *step down*: the op with which
 * a key gives up its own role. In a store of an early release, a reader cannot write that. So it sends a signed
 * *notice*, and a member writes it.
 *
 * The stage follows from the saved `Leaving`, the log and the sessions, so a departure continues after a restart. The
 * node calls `advance` whenever one of those may have changed.
 */
import { writeStepDown, type Store } from "@lattice/kernel";
import {
  advice,
  assert,
  LatticeError,
  reason,
  withTimeout,
  type PubKey,
  type Random,
  type Signer,
} from "@lattice/model";
import { NONCE_BYTES, Role, signNotice } from "@lattice/systemstore";
import type { Logged } from "../../../error-log.ts";
import { LEAVE_SYNCS_MAX, LEAVE_WAIT_MS, LEFT_KEEP_MS } from "../../../limits.ts";
import { syncWithPeer } from "../../../sessions/peer-sync.ts";
import type { Leaving } from "../../../stores/inventory.ts";
import type { Entry } from "../../../stores/store-catalog.ts";
import type { Stores } from "../../../stores/stores.ts";
import type { CopyGuard } from "../../copies/custody/copy-guard.ts";
import type { Risk } from "../../copies/custody/risk.ts";
import type { MemberPorts } from "../../copies/receipts/member-ports.ts";
import { assertNotLastOwner } from "./last-owner.ts";
import { hasStepDown } from "./leave-notices.ts";
import type { RemovalClaims } from "./removal-claims.ts";

export interface LeaverOptions extends MemberPorts {
  readonly random: Random;
  readonly signer: Signer;
  readonly stores: Stores;
  /** Makes sure that others hold this node's writes and files before it gives up a copy. */
  readonly copyGuard: CopyGuard;
  /** Deletes this node's copy of a store that it has left. */
  readonly lifecycle: { delete(entry: Entry, how: { force: boolean }): Promise<void> };
  readonly logged: Logged;
}

export interface LeaveOptions {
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

export class Leaver {
  readonly #options: LeaverOptions;
  /** Knows which members refuse this node's sessions. */
  readonly #claims: RemovalClaims;
  /** Whether this node has left already, or was removed. */
  readonly #isOutside: (root: Store) => boolean;
  /** The attempt to hand over that is running for a root. */
  readonly #handOvers = new WeakMap<Store, Promise<void>>();
  /** The writes and files that no member confirmed in the last attempt. */
  readonly #risks = new WeakMap<Store, readonly Risk[]>();

  constructor(options: LeaverOptions, claims: RemovalClaims, isOutside: (root: Store) => boolean) {
    this.#options = options;
    this.#claims = claims;
    this.#isOutside = isOutside;
  }

  /** Resolves when a member has confirmed the departure, or after a short wait. The node then continues by itself. */
  async leave(root: Store, { signal, deletesAccount }: LeaveOptions): Promise<void> {
    const { catalog, clock, random } = this.#options;
    if (root.parent !== undefined)
      throw new LatticeError(
        "failed-precondition",
        reason`a child store has the same members as its root: leave the root, or ${advice("choose-children", "choose its children")} there`,
      );

    // A repeated call only hurries the departure that is under way.
    if (this.progressOf(root) === undefined) {
      // A root has no entry once its copy is deleted.
      const isMember =
        catalog.entryOf(root) && root.roster.can(root.author, "read") && !this.#isOutside(root);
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
    const isDue = (): boolean => this.progressOf(root)?.leftMs === undefined && !signal.aborted;
    // If the first hand-over fails, the step down is written only after a later sync, and needs one more to reach the
    // peer. The caller may delete this copy as soon as the wait ends. So a peer that answers is asked again until it
    // confirms. The step down is in the root, so one sync is enough for a child.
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

  /** Takes the next step if one is due. Never rejects; a later call tries again. */
  async advance(store: Store): Promise<void> {
    const root = this.#options.catalog.rootOf(store)?.store;
    if (root === undefined || this.progressOf(root) === undefined) return;
    await this.#advance(root).catch(this.#options.logged("leave a store"));
  }

  async #advance(root: Store): Promise<void> {
    const { catalog, lifecycle, clock } = this.#options;
    const entry = catalog.entryOf(root);
    if (entry?.row.leaving === undefined) return;
    const { leaving } = entry.row;

    // The stage "announced" has no step of its own: it waits for a member. The deletion needs no `force`, because
    // members have confirmed everything in the hand-over.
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
    // down, by its notice, or by a removal. But a refusal may be a lie, or older than a readmission. So `isShutOut`
    // ignores it while another peer still syncs, unless that one is trusted less, as this user's own devices are.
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
      if (this.progressOf(root) === leaving) await this.#save(root, { ...leaving, isHandedOver: true });
    };

    // `offer` gets members to take what they lack. `release` asks them to confirm everything, and calls `letGo` if they
    // do.
    let risks = await copyGuard.offer(root);
    // The copy may have been deleted meanwhile.
    const entry = catalog.entryOf(root);
    if (risks.length === 0 && entry) risks = await copyGuard.release(entry, { letGo });
    this.#risks.set(root, risks);

    if (this.progressOf(root)?.isHandedOver === true) await this.#advance(root);
  }

  /** Undefined unless this node is leaving, or has left. */
  progressOf(root: Store): Leaving | undefined {
    return this.#options.catalog.entryOf(root)?.row.leaving;
  }

  risksOf(root: Store): readonly Risk[] {
    return this.#risks.get(root) ?? [];
  }

  /** Saves the progress of a departure. `undefined` ends it. */
  async #save(root: Store, leaving: Leaving | undefined): Promise<void> {
    const { catalog, stores, receipts, clock } = this.#options;
    // The last owner gets here only because its departure is off. `Departures` explains that for a while from this
    // time.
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
