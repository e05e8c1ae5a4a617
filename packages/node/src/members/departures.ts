/**
 * Lets this node leave a store, and writes down that a reader has left (weaver.md §7). Service.
 *
 *   member → leaving --(members hold all that it has)--> handed over, announced --(a member confirms)--> left --(30 days)--> deleted
 *
 * It announces only after the handover, because members close their sessions at once. If it turns out to have a role
 * after all, as the last owner or after a readmission, it is a member again.
 */
import {
  durationText,
  equalBytes,
  LatticeError,
  withTimeout,
  type Clock,
  type PubKey,
  type Random,
  type Signer,
} from "@lattice/model";
import { writeStepDown, type Store } from "@lattice/kernel";
import type { sync } from "@lattice/proto";
import { REMOVED } from "@lattice/sync";
import { mayWrite, NONCE_BYTES, revocationName, Role, signNotice, verifyNotice } from "@lattice/systemstore";
import type { Connector } from "../connector.ts";
import type { Handover } from "../custody/handover.ts";
import { risksText, type Risk } from "../custody/risk.ts";
import type { Leaving } from "../inventory.ts";
import type { Lifecycle } from "../lifecycle.ts";
import { LEAVE_WAIT_MS, LEFT_KEEP_MS } from "../limits.ts";
import type { Membership } from "../membership.ts";
import { syncWithPeer } from "../peer-sync.ts";
import type { Receipts } from "../receipts/receipts.ts";
import type { StoreCatalog } from "../store-catalog.ts";
import type { Stores } from "../stores.ts";
import { assertNotLastOwner, isLastOwner } from "./role-changes.ts";

export interface DeparturesOptions {
  readonly clock: Clock;
  readonly random: Random;
  readonly signer: Signer;
  readonly catalog: StoreCatalog;
  readonly stores: Stores;
  readonly membership: Membership;
  readonly connector: Connector;
  readonly receipts: Receipts;
  readonly handover: Handover;
  readonly lifecycle: Lifecycle;
}

export class Departures {
  readonly #options: DeparturesOptions;
  readonly #handovers = new WeakMap<Store, Promise<void>>();
  /** What the last handover has left open. */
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
        'a child store has the same members as its root: leave the root, or use "store sync-children" there',
      );
    if (this.#leaving(root) === undefined) {
      if (root.system.roleNow(root.author) === Role.UNSPECIFIED || this.#isShutOut(root))
        throw new LatticeError(
          "failed-precondition",
          'this node is not a member: "store delete" removes its copy',
        );
      assertNotLastOwner(root);
      await this.#save(root, { nonce: random.bytes(NONCE_BYTES) });
    }
    await withTimeout({ clock, timeoutMs: LEAVE_WAIT_MS, signal }, async (over) => {
      // Handing over files can take much longer.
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
  }

  /** A reader's notice may be on its way. If the node became a writer meanwhile, nobody would take its writes any more. */
  guard(store: Store): void {
    store.replica.isLeaving = () => this.#options.catalog.rootOf(store)?.row.leaving !== undefined;
  }

  /** Takes the next step if one is due. Never rejects; a later call tries again. */
  async advance(store: Store): Promise<void> {
    const root = this.#options.catalog.rootOf(store)?.store;
    if (root === undefined || this.#leaving(root) === undefined) return;
    await this.#advance(root).catch(() => undefined);
  }

  async #advance(root: Store): Promise<void> {
    const { catalog, connector, lifecycle, clock, signer } = this.#options;
    const leaving = this.#leaving(root);
    if (leaving === undefined) return;
    const { nonce, leftMs, isHandedOver } = leaving;
    const role = root.system.roleNow(root.author);
    const isAnnounced = hasStepDown(root, root.author, nonce);
    if ((isAnnounced && role !== Role.UNSPECIFIED) || isLastOwner(root))
      return await this.#save(root, undefined);
    const sessions = connector.sessions(root);
    if (leftMs !== undefined) {
      // A node that was removed before it could announce anything has no step down that a readmission would lift.
      const isReadmitted = role !== Role.UNSPECIFIED && sessions.some(({ isSame }) => isSame);
      if (isReadmitted && this.#refusedBy(root) === undefined) return await this.#save(root, undefined);
      const isDue = isHandedOver === true && clock.now() - leftMs >= LEFT_KEEP_MS;
      return isDue ? await lifecycle.delete(catalog.entryOf(root)!, { force: false }) : undefined;
    }
    const isTold = isAnnounced ? this.#refusedBy(root) !== undefined : this.#isShutOut(root);
    if (isTold || (isAnnounced && sessions.some(({ isSame }) => isSame)))
      return await this.#save(root, { ...leaving, leftMs: clock.now() });
    if (role === Role.UNSPECIFIED) return;
    if (isHandedOver !== true) return sessions.length === 0 ? undefined : await this.#handOver(root, leaving);
    if (mayWrite(role)) return await writeStepDown(root, { role: Role.UNSPECIFIED, nonce });
    const { signature } = signNotice(signer, root.genesisHash, nonce);
    for (const session of sessions) session.sendLeave({ nonce, signature });
  }

  /** Callers share one attempt, which takes the next step too. */
  #handOver(root: Store, leaving: Leaving): Promise<void> {
    const { catalog, handover } = this.#options;
    const letGo = async (): Promise<void> => {
      if (this.#leaving(root) === leaving) await this.#save(root, { ...leaving, isHandedOver: true });
    };
    const attempt = async (): Promise<void> => {
      const open = await handover.offer(root);
      const risks = open.length > 0 ? open : await handover.release(catalog.entryOf(root)!, { letGo });
      this.#risks.set(root, risks);
      if (this.#leaving(root)?.isHandedOver === true) await this.#advance(root);
    };
    if (!this.#handovers.has(root))
      this.#handovers.set(
        root,
        attempt().finally(() => this.#handovers.delete(root)),
      );
    return this.#handovers.get(root)!;
  }

  /** Writes the notice of a reader, which cannot write itself. Never rejects; the reader sends it again. */
  async noteLeave(root: Store, member: PubKey, { nonce, signature }: sync.Leave): Promise<void> {
    const stepDown = { member, role: Role.UNSPECIFIED, nonce, signature };
    if (root.parent !== undefined || root.system.roleNow(member) === Role.UNSPECIFIED) return;
    if (!verifyNotice(stepDown, root.genesisHash) || hasStepDown(root, member, nonce)) return;
    await root.submitSystem({ oneofKind: "stepDown", stepDown }).catch(() => undefined);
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
    const refusal = this.#refusedBy(root);
    const why =
      membership.whyRemoved(root, root.author) ||
      (refusal && quote(membership.labelOf(root, refusal.peer), refusal.message));
    return why
      ? { kind: "removed", text: `${why}: it keeps its copy, but its new writes do not count` }
      : undefined;
  }

  /** A refusal comes without proof, so it decides nothing while another member still syncs with this node. */
  #isShutOut(root: Store): boolean {
    return (
      this.#refusedBy(root) !== undefined &&
      !this.#options.connector.sessions(root).some(({ isLive }) => isLive)
    );
  }

  /** A member whose last answer was that this node no longer belongs to the store, and its words. */
  #refusedBy(store: Store): { peer: PubKey; message: string } | undefined {
    return this.#options.connector.refusal(store, REMOVED);
  }

  #leaving(root: Store): Leaving | undefined {
    return this.#options.catalog.entryOf(root)?.row.leaving;
  }

  async #save(root: Store, leaving: Leaving | undefined): Promise<void> {
    const { catalog, stores, receipts } = this.#options;
    await stores.putRow(root, { ...catalog.entryOf(root)!.row, leaving });
    receipts.announce([root, ...catalog.below(root)]);
  }
}

/** Names the source of a claim, unless the claim starts with that name. */
function quote(source: string, claim: string): string {
  return claim.startsWith(`${source} `) ? claim : `${source} says that ${claim}`;
}

/** Includes a step down that has no effect, because no other owner was left. */
function hasStepDown({ system }: Store, member: PubKey, nonce: Uint8Array): boolean {
  const name = revocationName(member, nonce);
  if (system.standingOf(member)?.revocations.some((each) => equalBytes(each, name)) === true) return true;
  if (system.roleNow(member) !== Role.OWNER) return false;
  for (const {
    author,
    op: { op },
  } of system.ops())
    if (op.oneofKind === "stepDown" && equalBytes(author, member) && equalBytes(op.stepDown.nonce, nonce))
      return true;
  return false;
}
