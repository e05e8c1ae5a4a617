/**
 * Knows which stores of a joined team have never had all that a peer has. Such a copy has only a part of the writes, or none,
 * so an awaited read must not answer from it. Service.
 *
 * A join marks the root, and `Adoption` marks each child. The first session that catches up ends the mark.
 */
import type { Store } from "@lattice/kernel";
import { bytesKey, LatticeError, reason, type Reason } from "@lattice/model";
import { pause } from "@lattice/model/internal/waiting";
import type { SyncSession } from "@lattice/sync";
import type { NodeFeature } from "../../../feature.ts";
import { BRIEF_PROGRESS_MS, BRIEF_SYNC_MS } from "../../../limits.ts";
import type { Stores } from "../../../stores/stores.ts";
import type { MemberPorts } from "../receipts/member-ports.ts";

interface PartialJoinsPorts extends MemberPorts {
  readonly stores: Stores;
  readonly pruning: {
    /** What keeps the store from syncing even with a peer that is online. */
    warnings(store: Store): Reason[];
  };
}

export class PartialJoins implements NodeFeature {
  readonly #ports: PartialJoinsPorts;
  /** By the `bytesKey` of a store's id. Calls share the wait, and so keep their order. */
  readonly #waits = new Map<string, Promise<void>>();

  constructor(ports: PartialJoinsPorts) {
    this.#ports = ports;
  }

  /** Follows a store across a switch. A store that no peer can have is as whole as it will get. */
  isPartial({ id }: Store): boolean {
    const { catalog, connector, membership, receipts } = this.#ports;
    const { row, store } = catalog.get(id) ?? {};
    if (row?.partial !== "join" || store === undefined) return false;
    if (connector.sessions(store).some(({ isCaughtUp }) => isCaughtUp)) return false;
    return membership.peersOf(store).some((peer) => !receipts.isCertainlyAbsent(store, peer));
  }

  /**
   * Undefined for a whole copy. Otherwise it runs `sync`, and rejects if the copy is still a part then. By default, it gives the
   * node's own sessions a short time.
   */
  whenWhole(
    store: Store,
    sync: () => Promise<unknown> = () => this.#awaitSessions(store),
  ): Promise<void> | undefined {
    const key = bytesKey(store.id);
    if (!this.#waits.has(key) && this.isPartial(store)) {
      const wait = sync().then(() => this.#assertWhole(store));
      this.#waits.set(
        key,
        wait.finally(() => this.#waits.delete(key)),
      );
    }
    return this.#waits.get(key);
  }

  async #awaitSessions(store: Store): Promise<void> {
    for (let ms = 0; ms < BRIEF_SYNC_MS && this.isPartial(store); ms += BRIEF_PROGRESS_MS)
      await pause(this.#ports.clock, BRIEF_PROGRESS_MS);
  }

  #assertWhole(store: Store): void {
    if (!this.isPartial(store)) return;
    const { catalog, pruning } = this.#ports;
    const [cause = "try again while a member or a keeper is online"] = pruning.warnings(
      catalog.get(store.id)?.store ?? store,
    );
    throw new LatticeError(
      "unavailable",
      reason`this device has only a part of the store, because its first sync has not finished: ${cause}`,
      { details: { cause: "partial" } },
    );
  }

  async onSessionSame({ store }: SyncSession): Promise<void> {
    await this.#ports.stores.noteWhole(store, "join");
  }

  /** A session may catch up without ever being the same, if one side keeps writing. */
  async onSessionEnded(session: SyncSession): Promise<void> {
    if (session.isCaughtUp) await this.onSessionSame(session);
  }

  async onTick(): Promise<void> {
    const { catalog, connector } = this.#ports;
    const marked = catalog.open().filter((store) => catalog.entryOf(store)?.row.partial === "join");
    const live = marked.flatMap((store) => connector.sessions(store)).filter(({ isCaughtUp }) => isCaughtUp);
    await Promise.all(live.map((session) => this.onSessionSame(session)));
  }

  stop(): Promise<void> {
    // If this fails, the next session ends the marks.
    return this.onTick().catch(() => undefined);
  }
}
