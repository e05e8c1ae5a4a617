/**
 * Makes sure that other members hold a store, its children and its files before this node gives up its copy
 * (weaver.md §10). Service.
 *
 * Invariants
 *  1. Only what a member says during the step counts. An old receipt does not: the member may have deleted its copy.
 *  2. The node withdraws its own receipts before it asks. Sessions keep the order of frames, so of two nodes that ask each
 *     other at once, at least one gets a withdrawal for an answer.
 *  3. A key of a circle that is due counts as a write that no member has.
 */
import type { Files } from "@lattice/files";
import type { Store, Tip } from "@lattice/kernel";
import { hasCircles, mayOweCircleKeys } from "@lattice/keyring";
import { bytesKey, nextAbort, withTimeout, type PubKey } from "@lattice/model";
import { fitTips, isWithdrawal, peerDigest, type SyncSession } from "@lattice/sync";
import type { Inventory } from "../../../stores/inventory.ts";
import { CONFIRM_MS, FILES_OFFER_MS } from "../../../limits.ts";
import { confirms } from "../receipts/receipt-counts.ts";
import type { Repairs } from "../../../stores/repairs.ts";
import type { Entry } from "../../../stores/store-catalog.ts";
import { familyOf, type OpenPart } from "./family.ts";
import type { Risk } from "./risk.ts";
import type { MemberPorts } from "../receipts/member-ports.ts";

/** A program that keeps writing never has all its writes confirmed, so it ends in a refusal. */
const ATTEMPTS_MAX = 3;

export interface CopyGuardOptions extends MemberPorts {
  readonly inventory: Inventory;
  readonly repairs: Repairs;
  readonly pruning: {
    /** What the logs of the store and its root lack, so that they alone cannot restore it. */
    gapOf(store: Store): "checkpoint" | "archived-writes" | undefined;
  };
  readonly files?: Files | undefined;
  /** Writes the keys of circles that only this device may have. Never rejects. */
  readonly passCircleKeysOn: (root: Store) => Promise<unknown>;
}

export interface ReleaseOptions {
  /** Gives up the copy. It is called only if nothing is at risk. */
  readonly letGo: () => Promise<void>;
  /** Gives up the copy without confirmations. The members still get the withdrawal. */
  readonly force?: boolean;
  readonly signal?: AbortSignal | undefined;
}

export class CopyGuard {
  readonly #options: CopyGuardOptions;

  constructor(options: CopyGuardOptions) {
    this.#options = options;
  }

  /** Returns what keeps this node from giving up a store and those below it; empty if it has done so. */
  async release(top: Entry, options: ReleaseOptions): Promise<Risk[]> {
    const { catalog, repairs } = this.#options;
    for (let attempt = 1; ; attempt++) {
      await repairs.whenAllSwitched();
      const now = catalog.get(top.row.id) ?? top;
      if (now.store !== undefined && hasCircles(now.store)) await this.passCircleKeysOn(now.store);
      const stores = catalog.subtree(now).flatMap(({ store }) => store ?? []);
      // A switch opens a new `Store`, which has withdrawn nothing. So the steps start again.
      const hasSwitched = (): boolean => stores.some((store) => repairs.isReplaced(store));
      // The node also writes by itself, such as a new key after a removal. The members are then asked again.
      const ownTips = new Map(stores.map((store) => [store, ownTipOf(store)]));
      const hasWritten = (): boolean =>
        stores.some((store) => store.isOpen && ownTipOf(store) !== ownTips.get(store));
      try {
        const risks = await this.#release(now, stores, options);
        if (risks.length === 0) return risks;
        const isWorthAnotherAttempt = hasSwitched() || (hasWritten() && attempt < ATTEMPTS_MAX);
        if (!isWorthAnotherAttempt) return risks;
      } catch (error) {
        if (options.signal?.aborted === true || !hasSwitched()) throw error;
      }
    }
  }

  /** Writes the keys of circles that only this device may have. Never rejects. */
  passCircleKeysOn(root: Store): Promise<unknown> {
    return this.#options.passCircleKeysOn(root);
  }

  async #release(
    top: Entry,
    stores: readonly Store[],
    { letGo, force = false, signal }: ReleaseOptions,
  ): Promise<Risk[]> {
    return await this.#options.receipts.withdraw(stores, async () => {
      if (force) await Promise.all(stores.map((store) => this.#pingMembers(store, signal)));
      const risks = force ? [] : await this.#ask(top, signal);
      if (risks.length === 0) await letGo();
      return risks;
    });
  }

  /** Gets members to take what they lack, without withdrawing anything. Returns what is still at risk. */
  async offer(top: Store): Promise<Risk[]> {
    const { open, closed } = familyOf(this.#options.catalog, top);
    const offered = await Promise.all(open.map((part) => this.#offer(part)));
    return [...offered.flat(), ...closed.map(({ path }): Risk => ({ path, kind: "store" }))];
  }

  async #offer({ store, path }: OpenPart): Promise<Risk[]> {
    if (!(await this.#awaitReceipts(store, writesOf(store), undefined))) return [{ path, kind: "writes" }];
    const files = await this.#options.files?.ifUsed(store);
    if (files === undefined) return [];
    if (files.isUncounted) return [{ path, kind: "files", files: [] }];
    const entrusted = await files.entrusted();
    const wanted = new Set(
      await files.copies.unconfirmed(
        entrusted.map(({ file }) => file),
        { attest: false },
      ),
    );
    const wish = {
      shortfall: ({ length }: readonly PubKey[]) => Number(length === 0),
      timeoutMs: FILES_OFFER_MS,
    };
    if (wanted.size === 0 || (await files.replicator.replicate([...wanted], wish)).isDone) return [];
    return [{ path, kind: "files", files: entrusted.filter(({ file }) => wanted.has(file)) }];
  }

  async #ask(top: Entry, signal: AbortSignal | undefined): Promise<Risk[]> {
    const { catalog } = this.#options;
    // A row with a genesis waits for its type, so it has no data yet.
    if (top.store === undefined) return top.row.genesis ? [] : [{ path: catalog.pathOf(top), kind: "store" }];
    const ownTips = new Map(familyOf(catalog, top.store).open.map(({ store }) => [store, ownTipOf(store)]));
    const asking = familyOf(catalog, top.store).open.map(async (part) => {
      const [areHeld, ofFiles] = await Promise.all([
        this.#areWritesHeld(part.store, signal),
        this.#filesAtRisk(part, signal),
      ]);
      return { store: part.store, areHeld, ofFiles };
    });
    const answers = new Map((await Promise.all(asking)).map((answer) => [answer.store, answer]));
    // From here on nothing waits, so no write and no child comes between this check and the caller's step.
    const { open, closed } = familyOf(catalog, top.store);
    const risks = open.flatMap(({ store, path }): Risk[] => {
      const { areHeld = false, ofFiles = [] } = answers.get(store) ?? {};
      return areHeld &&
        this.#isAllInLog(store) &&
        !mayOweCircleKeys(store) &&
        ownTips.get(store) === ownTipOf(store)
        ? ofFiles
        : [{ path, kind: "writes" }, ...ofFiles];
    });
    return [...risks, ...closed.map(({ path }): Risk => ({ path, kind: "store" }))];
  }

  /** Members confirm only writes in the log, so this is false if an archive of this node has others. */
  #isAllInLog(store: Store): boolean {
    return this.#options.pruning.gapOf(store) !== "archived-writes";
  }

  /** Writes that arrive later need no check: this node has never confirmed them to anybody. */
  async #areWritesHeld(store: Store, signal: AbortSignal | undefined): Promise<boolean> {
    const tips = writesOf(store);
    this.#options.connector.retryNow(store);
    await this.#awaitReceipts(store, tips, signal);
    const present = await this.#pingMembers(store, signal);
    if (tips.every((tip) => present.some(({ peer }) => this.#confirms(store, peer, tip)))) return true;
    // A receipt may be too small for all forks.
    return present.some(({ peer, hasSameSet }) => hasSameSet && this.#staysWithoutReceipt(store, peer));
  }

  async #filesAtRisk({ store, path }: OpenPart, signal: AbortSignal | undefined): Promise<Risk[]> {
    const files = await this.#options.files?.ifUsed(store);
    if (files === undefined) return [];
    await store.state?.rebuilt();
    // Sessions that are being dialled would be missed.
    await this.#awaitReceipts(store, writesOf(store), signal);
    const unattested = files.isUncounted ? [] : await files.unattested(signal);
    return unattested.length > 0 || files.isUncounted ? [{ path, kind: "files", files: unattested }] : [];
  }

  /** Returns whether connected members seem to hold all these writes. */
  async #awaitReceipts(
    store: Store,
    tips: readonly Tip[],
    signal: AbortSignal | undefined,
  ): Promise<boolean> {
    const { receipts, membership } = this.#options;
    const areHeld = (): boolean => {
      const sessions = this.#sessions(store);
      return fitTips(tips).every((tip) => sessions.some(({ peer }) => this.#confirms(store, peer, tip)));
    };
    if (membership.peersOf(store).length > 0)
      await receipts.until(store, areHeld, { timeoutMs: CONFIRM_MS, signal });
    return areHeld();
  }

  /** Returns the members that answer. Each has handled all that this node has sent before. */
  async #pingMembers(
    store: Store,
    signal: AbortSignal | undefined,
  ): Promise<{ peer: PubKey; hasSameSet: boolean }[]> {
    const present: { peer: PubKey; hasSameSet: boolean }[] = [];
    const asking = this.#sessions(store).map(async (session) =>
      present.push({ peer: session.peer, hasSameSet: (await peerDigest(session)).sameSet }),
    );
    const limit = { clock: this.#options.clock, timeoutMs: CONFIRM_MS, signal };
    await withTimeout(limit, (over) => Promise.race([Promise.allSettled(asking), nextAbort(over)]));
    signal?.throwIfAborted();
    return [...present];
  }

  #confirms(store: Store, peer: PubKey, tip: Tip): boolean {
    const receipt = this.#options.receipts.exchangeOf(store).presentReceipt(peer);
    return receipt !== undefined && confirms(store.history.local, receipt, [tip]);
  }

  /** Whether a peer keeps the store although no receipt can show all of it, because the tips do not fit in one. */
  #staysWithoutReceipt(store: Store, peer: PubKey): boolean {
    const receipt = this.#options.receipts.exchangeOf(store).presentReceipt(peer);
    const hasTooManyTips = fitTips(store.history.local.tips()).length < store.history.local.tips().length;
    return receipt !== undefined && hasTooManyTips && !isWithdrawal(receipt);
  }

  #sessions(store: Store): SyncSession[] {
    return this.#options.connector
      .sessions(store)
      .filter(({ peer, isClosed }) => !isClosed && this.#options.membership.isHolder(store, peer));
  }
}

/** The tips of the log, except the genesis. Every copy has that, and so has the parent. */
function writesOf({ history }: Store): Tip[] {
  return history.local.tips().filter(({ seq }) => seq > 0);
}

function ownTipOf({ history }: Store): string {
  return bytesKey(history.local.ownTip().id);
}
