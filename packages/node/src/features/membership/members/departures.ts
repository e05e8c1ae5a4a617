/**
 * Lets this node leave a store, and writes down that a reader has left (weaver.md §7). Service.
 *
 *   handing-over → announcing → announced → confirmed → left --(30 days)--> the copy is deleted
 *   any of these → staying
 *
 * The stage follows from the saved `Leaving`, the log and the sessions, so a departure continues after a restart.
 * The node hands over before it announces, because members then close their sessions at once.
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
import {
  checkShape,
  REMOVED,
  type SessionExtension,
  type SessionPort,
  type SyncSession,
} from "@lattice/sync";
import { NONCE_BYTES, revocationName, Role, signNotice, verifyNotice } from "@lattice/systemstore";
import type { CopyGuard } from "../../copies/custody/copy-guard.ts";
import { risksText, type Risk } from "../../copies/custody/risk.ts";
import { isRelease01 } from "../../../compat/old-releases.ts";
import type { Leaving } from "../../../stores/inventory.ts";
import { LEAVE_WAIT_MS, LEFT_KEEP_MS, STAY_WARNING_MS } from "../../../limits.ts";
import { syncWithPeer } from "../../../sessions/peer-sync.ts";
import type { Entry } from "../../../stores/store-catalog.ts";
import type { Stores } from "../../../stores/stores.ts";
import { assertNotLastOwner, stayWarning } from "./last-owner.ts";
import type { NodeFeature } from "../../../feature.ts";
import type { Logged } from "../../../error-log.ts";
import type { MemberPorts } from "../../copies/receipts/member-ports.ts";

export interface DeparturesOptions extends MemberPorts {
  readonly random: Random;
  readonly signer: Signer;
  readonly stores: Stores;
  readonly copyGuard: CopyGuard;
  /** Deletes this node's copy of a store that it has left. */
  readonly lifecycle: { delete(entry: Entry, how: { force: boolean }): Promise<void> };
  readonly logged: Logged;
}

type Stage =
  /** Members have yet to confirm that they hold all that this node has. */
  | { kind: "handing-over" }
  | { kind: "announcing" }
  /** This node has no role any more, and waits until a member shows that it knows that. */
  | { kind: "announced" }
  | { kind: "confirmed" }
  | { kind: "left"; isCopyDue: boolean }
  /** It has a role after all: after a readmission, or as the last owner, who is warned of that. */
  | { kind: "staying" };

export class Departures implements NodeFeature {
  readonly #options: DeparturesOptions;
  readonly #offers = new WeakMap<Store, Promise<void>>();
  /** The writes and files that no member confirmed in the last attempt. */
  readonly #risks = new WeakMap<Store, readonly Risk[]>();

  constructor(options: DeparturesOptions) {
    this.#options = options;
  }

  /** Resolves when a member has confirmed it, or after a short wait. The node then continues by itself. */
  async leave(root: Store, { signal }: { signal?: AbortSignal | undefined } = {}): Promise<void> {
    const { catalog, membership, connector, clock, random } = this.#options;
    if (root.parent !== undefined)
      throw new LatticeError(
        "failed-precondition",
        reason`a child store has the same members as its root: leave the root, or ${advice("choose-children", "choose its children")} there`,
      );
    if (this.#leaving(root) === undefined) {
      if (!catalog.entryOf(root) || !root.roster.can(root.author, "read") || this.#isShutOut(root))
        throw new LatticeError(
          "failed-precondition",
          reason`this node is not a member: ${advice("delete-copy", "deleting the store")} removes its copy`,
        );
      assertNotLastOwner(root);
      await this.#save(root, { nonce: random.bytes(NONCE_BYTES) });
    }
    await withTimeout({ clock, timeoutMs: LEAVE_WAIT_MS, signal }, async (over) => {
      // Offering files can take much longer.
      const ended = new Promise((resolve) => over.addEventListener("abort", resolve));
      const syncAll = (stores: readonly Store[]): Promise<unknown> =>
        Promise.all(
          stores.flatMap((store) => {
            connector.retryNow(store);
            return membership.peersOf(store).map(async (peer) => {
              await syncWithPeer(store, peer, { clock, connector, signal: over });
              await Promise.race([this.advance(root), ended]);
            });
          }),
        );
      await syncAll([root, ...catalog.below(root)]);
      if (this.#leaving(root)?.leftMs === undefined && !over.aborted) await syncAll([root]);
    });
    // The sync may have shown that the other owners have gone.
    if (root.isOpen) assertNotLastOwner(root);
  }

  /** A reader's notice may be on its way. If the node became a writer meanwhile, nobody would take its writes any more. */
  attach(store: Store): void {
    const { catalog } = this.#options;
    store.gate.set("leaving", () => catalog.rootOf(store)?.row.leaving && { kind: "leaving" });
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
    if ((isAnnounced && isMember) || root.roster.isLastOwner(root.author)) return { kind: "staying" };
    const isInSync = connector.sessions(root).some(({ isSame }) => isSame);
    const isRefused = this.#refusedBy(root) !== undefined;
    if (leftMs !== undefined) {
      // A node that was removed before it could announce anything has no step down that a readmission would lift.
      if (isMember && isInSync && !isRefused) return { kind: "staying" };
      return { kind: "left", isCopyDue: isHandedOver && clock.now() - leftMs >= LEFT_KEEP_MS };
    }
    if (isAnnounced ? isRefused || isInSync : this.#isShutOut(root)) return { kind: "confirmed" };
    if (!isMember) return { kind: "announced" };
    return { kind: isHandedOver ? "announcing" : "handing-over" };
  }

  /** A reader cannot write its step down, so it asks the members to do that. */
  async #announce(root: Store, { nonce, isHandedOver }: Leaving): Promise<void> {
    const { connector, signer } = this.#options;
    assert(isHandedOver, "a node hands over before it announces that it leaves");
    if (root.roster.can(root.author, "write"))
      return await writeStepDown(root, { role: Role.UNSPECIFIED, nonce });
    const { signature } = signNotice(signer, root.genesisHash, nonce);
    for (const session of connector.sessions(root))
      if (session.software !== undefined && !isRelease01(session.software))
        session.send({ oneofKind: "leave", leave: { nonce, signature } });
  }

  /** Callers share one attempt, which takes the next step too. */
  #handOver(root: Store, leaving: Leaving): Promise<void> | undefined {
    const { catalog, copyGuard, connector } = this.#options;
    if (connector.sessions(root).length === 0) return undefined;
    const letGo = async (): Promise<void> => {
      if (this.#leaving(root) === leaving) await this.#save(root, { ...leaving, isHandedOver: true });
    };
    const attempt = async (): Promise<void> => {
      const open = await copyGuard.offer(root);
      // The copy may have been deleted meanwhile.
      const entry = catalog.entryOf(root);
      this.#risks.set(root, open.length > 0 || !entry ? open : await copyGuard.release(entry, { letGo }));
      if (this.#leaving(root)?.isHandedOver === true) await this.#advance(root);
    };
    const offer = this.#offers.get(root) ?? attempt().finally(() => this.#offers.delete(root));
    this.#offers.set(root, offer);
    return offer;
  }

  extend({ store, peer }: Pick<SessionPort, "store" | "peer">): SessionExtension {
    const leave = (notice: sync.Leave): void => {
      checkShape("leave", notice.signature.length === SIGNATURE_BYTES);
      this.#noteLeave(store, peer, notice).catch(this.#options.logged("record that a reader has left"));
    };
    return { receive: { leave } };
  }

  /** Writes the notice of a reader, which cannot write itself. If this fails, the reader sends it again. */
  async #noteLeave(root: Store, member: PubKey, { nonce, signature }: sync.Leave): Promise<void> {
    const stepDown = { member, role: Role.UNSPECIFIED, nonce, signature };
    if (root.parent !== undefined || !root.roster.can(member, "read")) return;
    if (!verifyNotice(stepDown, root.genesisHash) || hasStepDown(root, member, nonce)) return;
    if (root.gate.check("automatic-write")) return;
    await root.submitSystem({ oneofKind: "stepDown", stepDown });
  }

  /** Whether this node has left a root store, or was removed from it. */
  isOutside(root: Store): boolean {
    const isLeft = this.#leaving(root)?.leftMs !== undefined;
    return isLeft || root.system.isFormerMember(root.author) || this.#isShutOut(root);
  }

  /** Whether members have confirmed that they hold all that this node had when it began to leave. */
  isHandedOver(store: Store): boolean {
    return this.#options.catalog.rootOf(store)?.row.leaving?.isHandedOver === true;
  }

  findings(root: Store): Reason[] {
    return root.parent === undefined ? this.warnings(root) : [];
  }

  warnings(store: Store): Reason[] {
    const { catalog, clock } = this.#options;
    const state = this.stateOf(store);
    if (state !== undefined) return state.kind === "left" ? [] : [coded(state.kind, {}, state.text)];
    const { store: root, row } = catalog.rootOf(store) ?? {};
    const hasStayed = row?.stayedMs !== undefined && clock.now() - row.stayedMs < STAY_WARNING_MS;
    return hasStayed && root?.roster.isLastOwner(root.author) ? [stayWarning(root)] : [];
  }

  /** Undefined while this node is an ordinary member. */
  stateOf(store: Store): { kind: "leaving" | "left" | "removed"; text: string } | undefined {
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
    const why = membership.whyRemoved(root, root.author) ?? this.#removal(root);
    return why
      ? { kind: "removed", text: `${why}: it keeps its copy, but its new writes do not count` }
      : undefined;
  }

  onSessionSame(session: SyncSession): Promise<void> {
    return this.onSessionEnded(session);
  }

  /** Saves a refusal, because members send a removed node nothing more, not even its revocation. */
  async onSessionEnded({ store, peer, isLive }: SyncSession): Promise<void> {
    const { catalog, stores } = this.#options;
    const row = catalog.entryOf(store)?.row;
    if (row === undefined || store.parent !== undefined) return;
    const refuser = this.#refusedBy(store)?.peer;
    const isAccepted = this.#isSyncing(store) || (isLive && !(refuser && equalBytes(refuser, peer)));
    const removal = isAccepted ? undefined : this.#removal(store);
    if (removal !== row.removal) await stores.putRow(store, { ...row, removal });
  }

  /** The words of a member that refuses this node now, or else the saved ones, as long as another member is left. */
  #removal(root: Store): string | undefined {
    const { catalog, membership } = this.#options;
    const refusal = this.#refusedBy(root);
    if (refusal !== undefined) return quote(membership.labelOf(root, refusal.peer), refusal.message);
    const saved = catalog.entryOf(root)?.row.removal;
    return saved && !this.#isSyncing(root) && membership.peersOf(root).length > 0 ? saved : undefined;
  }

  /** A refusal comes without proof, so it decides nothing while another member still syncs with this node. */
  #isShutOut(root: Store): boolean {
    return this.#refusedBy(root) !== undefined && !this.#isSyncing(root);
  }

  #isSyncing(root: Store): boolean {
    return this.#options.connector.sessions(root).some(({ isLive }) => isLive);
  }

  /** A member whose last answer was that this node no longer belongs to the store, and its words. */
  #refusedBy(store: Store): { peer: PubKey; message: string } | undefined {
    return this.#options.connector.refusal(store, REMOVED);
  }

  #leaving(root: Store): Leaving | undefined {
    return this.#options.catalog.entryOf(root)?.row.leaving;
  }

  async #save(root: Store, leaving: Leaving | undefined): Promise<void> {
    const { catalog, stores, receipts, clock } = this.#options;
    const stayedMs = root.roster.isLastOwner(root.author) ? clock.now() : undefined;
    const entry = catalog.entryOf(root);
    assert(entry !== undefined && root.parent === undefined, "a node leaves only a root that it has");
    await stores.putRow(root, { ...entry.row, leaving, stayedMs });
    receipts.announce([root, ...catalog.below(root)]);
  }
}

/** Names the source of a claim, unless the claim starts with that name. */
function quote(source: string, claim: string): string {
  return claim.startsWith(`${source} `) ? claim : `${source} says that ${claim}`;
}

/** Includes a step down that has no effect, because no other owner was left. */
function hasStepDown({ system, roster }: Store, member: PubKey, nonce: Uint8Array): boolean {
  const name = revocationName(member, nonce);
  if (system.standingOf(member)?.revocations.some((each) => equalBytes(each, name)) === true) return true;
  if (!roster.can(member, "own")) return false;
  for (const {
    author,
    op: { op },
  } of system.ops())
    if (op.oneofKind === "stepDown" && equalBytes(author, member) && equalBytes(op.stepDown.nonce, nonce))
      return true;
  return false;
}
