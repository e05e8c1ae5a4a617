/**
 * Lets this node leave a store, and writes down that a reader has left (weaver.md §7). Service.
 *
 *   member → leaving --(another member has its writes)--> announced --(a member confirms)--> left --(30 days)--> deleted
 *
 * It announces only after its writes and files are safe, because members close their sessions at once. If it turns out to have a role
 * after all, as the later of two last owners or after a readmission, it is a member again.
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
import type { Files } from "@lattice/files";
import { writeStepDown, type Store } from "@lattice/kernel";
import type { sync } from "@lattice/proto";
import { REMOVED } from "@lattice/sync";
import { mayWrite, NONCE_BYTES, revocationName, Role, signNotice, verifyNotice } from "@lattice/systemstore";
import type { Connector } from "../connector.ts";
import type { Leaving } from "../inventory.ts";
import type { Lifecycle } from "../lifecycle.ts";
import { LEAVE_WAIT_MS, LEFT_KEEP_MS } from "../limits.ts";
import type { Membership } from "../membership.ts";
import { syncWithPeer } from "../peer-sync.ts";
import type { Holdings } from "../receipts/holdings.ts";
import type { StoreCatalog } from "../store-catalog.ts";
import type { Stores } from "../stores.ts";
import { assertNotLastOwner } from "./role-changes.ts";

export interface DeparturesOptions {
  readonly clock: Clock;
  readonly random: Random;
  readonly signer: Signer;
  readonly catalog: StoreCatalog;
  readonly stores: Stores;
  readonly membership: Membership;
  readonly connector: Connector;
  readonly holdings: Holdings;
  readonly lifecycle: Lifecycle;
  readonly files?: Files | undefined;
}

export class Departures {
  readonly #options: DeparturesOptions;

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
    const { files, catalog } = this.#options;
    const stores = [root, ...catalog.below(root)];
    const hasLeft = this.#leaving(root)?.leftMs !== undefined;
    const isSafe = (each: Store): Promise<boolean> | undefined =>
      hasLeft ? files?.areElsewhere(each, { asks: false }).catch(() => false) : files?.handOver(each);
    const handed =
      files === undefined ? [] : await Promise.all(stores.map(async (each) => await isSafe(each)));
    const leaving = this.#leaving(root);
    const areFilesSafe = !handed.includes(false);
    if (leaving !== undefined) await this.#advance(root, leaving, { areFilesSafe }).catch(() => undefined);
  }

  async #advance(root: Store, leaving: Leaving, { areFilesSafe }: { areFilesSafe: boolean }): Promise<void> {
    const { catalog, connector, holdings, lifecycle, clock, signer } = this.#options;
    const { nonce, leftMs } = leaving;
    const role = root.system.roleNow(root.author);
    const isAnnounced = hasStepDown(root, root.author, nonce);
    if (isAnnounced && role !== Role.UNSPECIFIED) return await this.#save(root, undefined);
    // A store of an unknown type has no writes here. Any other that is closed may have some.
    const stores = catalog
      .subtree(catalog.entryOf(root)!)
      .filter(({ row }) => row.genesis === undefined)
      .map(({ store }) => store);
    const sessions = connector.sessions(root);
    if (leftMs !== undefined) {
      // A node that was removed before it could announce anything has no step down that a readmission would lift.
      const isReadmitted = role !== Role.UNSPECIFIED && sessions.some(({ isSame }) => isSame);
      if (isReadmitted && this.#refusedBy(root) === undefined) return await this.#save(root, undefined);
      const isDue =
        clock.now() - leftMs >= LEFT_KEEP_MS && stores.every((each) => each && !holdings.isOnlyHere(each));
      return isDue && areFilesSafe
        ? await lifecycle.delete(catalog.entryOf(root)!, { force: true })
        : undefined;
    }
    const isTold = isAnnounced ? this.#refusedBy(root) !== undefined : this.#isShutOut(root);
    if (isTold || (isAnnounced && sessions.some(({ isSame }) => isSame)))
      return await this.#save(root, { nonce, leftMs: clock.now() });
    if (role === Role.UNSPECIFIED || stores.some((each) => !each || holdings.hasUnsentWrites(each))) return;
    if (!areFilesSafe) return;
    if (mayWrite(role)) return await writeStepDown(root, { role: Role.UNSPECIFIED, nonce });
    const { signature } = signNotice(signer, root.genesisHash, nonce);
    for (const session of sessions) session.sendLeave({ nonce, signature });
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

  /** Undefined while this node is an ordinary member. */
  stateOf(store: Store): { kind: "leaving" | "left" | "removed"; text: string } | undefined {
    const { catalog, membership, clock } = this.#options;
    const root = catalog.rootOf(store)?.store;
    if (root === undefined) return undefined;
    const leaving = this.#leaving(root);
    if (leaving?.leftMs !== undefined) {
      const inMs = leaving.leftMs + LEFT_KEEP_MS - clock.now();
      const copy =
        inMs > 0
          ? `its copy is deleted in ${durationText(inMs)}`
          : "its copy stays, because some writes may exist only here";
      return { kind: "left", text: `this node has left the store; ${copy}` };
    }
    if (leaving !== undefined)
      return {
        kind: "leaving",
        text: "this node leaves the store as soon as it has synced with a member that can record that",
      };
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

  #save(root: Store, leaving: Leaving | undefined): Promise<void> {
    const { catalog, stores } = this.#options;
    return stores.putRow(root, { ...catalog.entryOf(root)!.row, leaving });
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
