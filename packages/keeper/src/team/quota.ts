/**
 * Counts the logs and files of one team, and stops taking writes when its account is full (keepers.md). Service.
 *
 * A full team must still be able to shrink, and to remove a thief. So it takes one smaller snapshot for each store and window, and
 * some writes of each device to the root. A thief cannot use up those of another device.
 */
import type { Store, StorePlace } from "@lattice/kernel";
import { bytesKey, type Clock, type Intention, type StoreId } from "@lattice/model";
import type { NodeFeature } from "@lattice/node/internal/keeper";
import type { SessionExtension, SessionPort, SyncSession } from "@lattice/sync";
import { DAY_MS, OVERDRAFT_BYTES, ROOT_ALLOWANCE_BYTES } from "../limits.ts";
import type { Account, Registry } from "../registry.ts";
import { passOf } from "../team-record.ts";

interface Usage {
  logBytes: number;
  archiveBytes: number;
  fileBytes: number;
}

export class Quota implements NodeFeature {
  readonly #id: string;
  readonly #registry: Registry;
  readonly #clock: Clock;
  readonly #usages = new Map<string, Usage>();
  /** Whether each session was last told that its batches are dropped. */
  readonly #told = new Map<SessionPort, boolean>();
  readonly #running = new WeakMap<SessionPort, Pick<SyncSession, "syncNow">>();

  constructor(id: string, { registry, clock }: { registry: Registry; clock: Clock }) {
    this.#id = id;
    this.#registry = registry;
    this.#clock = clock;
  }

  get roomBytes(): number {
    const { grant, usedBytes } = this.#account;
    return grant.quotaBytes - usedBytes;
  }

  /** Whether even enrolments, appeals and snapshots are refused. */
  get isOverdrawn(): boolean {
    return this.roomBytes < -(this.#account.grant.quotaBytes + OVERDRAFT_BYTES);
  }

  /**
   * Reads the sizes on disk. That of an open log lacks its last writes, so it can only raise the count. The newest archive does not
   * count, so that a checkpoint frees space at once.
   */
  measure(id: StoreId, place: StorePlace, { isOpen = false } = {}): void {
    const [usage, { archives }] = [this.#usageOf(id), place];
    usage.logBytes = Math.max(isOpen ? usage.logBytes : 0, place.fileSizes?.().logBytes ?? place.bytes());
    usage.archiveBytes =
      archives
        ?.list()
        .slice(0, -1)
        .reduce((sum, name) => sum + (archives.bytes?.(name) ?? 0), 0) ?? 0;
    this.#publish();
  }

  setFileBytes(id: StoreId, bytes: number): void {
    this.#usageOf(id).fileBytes = bytes;
    this.#publish();
  }

  forget(id: StoreId): void {
    this.#usages.delete(bytesKey(id));
    this.#publish();
  }

  snapshotBytesMax({ id, place, history }: Store): number {
    const { logBytes } = this.#usageOf(id);
    if (this.roomBytes > 0) return logBytes + this.roomBytes;
    const switchedMs = place?.archives?.list().at(-1) ?? -Infinity;
    return !this.isOverdrawn && this.#clock.now() - switchedMs >= history.windowMs! ? logBytes : 0;
  }

  attach({ id, place }: Store): void {
    this.measure(id, place!);
  }

  extend(session: SessionPort): SessionExtension[] {
    return [
      // A peer must not get around the quota by leaving out the flag.
      {
        receive: {},
        screen: () => !this.#isRefusing(session),
        onTaken: (taken) => this.#count(session, taken),
      },
      {
        flag: "quota",
        receive: {},
        open: () => this.#tell(session),
        onCompared: () => this.#tell(session),
        close: () => void this.#told.delete(session),
      },
    ];
  }

  onSessionStarted(session: SyncSession): void {
    this.#running.set(session, session);
  }

  #count(session: SessionPort, taken: readonly Intention[]): void {
    const bytes = taken.reduce((sum, { body }) => sum + body.length, 0);
    if (this.roomBytes <= 0) this.#spend(session, bytes);
    this.#usageOf(session.store.id).logBytes += bytes;
    this.#publish();
  }

  #isRefusing({ store, peer }: SessionPort): boolean {
    if (this.roomBytes > 0) return false;
    return (
      store.parent !== undefined ||
      this.isOverdrawn ||
      (this.#spent()[passOf(peer)] ?? 0) >= ROOT_ALLOWANCE_BYTES
    );
  }

  /** What each device has added today above the quota. It is in the record, so that it outlasts the closing of the team. */
  #spent(): Readonly<Record<string, number>> {
    const { excess } = this.#registry.get(this.#id)!;
    return excess?.day === this.#day ? excess.byDevice : {};
  }

  #spend({ peer }: SessionPort, bytes: number): void {
    const [spent, device] = [this.#spent(), passOf(peer)];
    const excess = { day: this.#day, byDevice: { ...spent, [device]: (spent[device] ?? 0) + bytes } };
    this.#registry.put({ ...this.#registry.get(this.#id)!, excess });
  }

  #publish(): void {
    const bytes = this.#usages
      .values()
      .reduce((sum, each) => sum + each.logBytes + each.archiveBytes + each.fileBytes, 0);
    this.#registry.put({ ...this.#registry.get(this.#id)!, bytes });
    this.#tellChanges();
  }

  #tellChanges(): void {
    for (const [session, wasRefusing] of this.#told)
      if (wasRefusing !== this.#isRefusing(session)) this.#tell(session);
  }

  #tell(session: SessionPort): void {
    const { grant, usedBytes } = this.#account;
    const [wasRefusing, isRefusing] = [this.#told.get(session), this.#isRefusing(session)];
    this.#told.set(session, isRefusing);
    session.send({ oneofKind: "quota", quota: { usedBytes, quotaBytes: grant.quotaBytes, isRefusing } });
    // If the session ends first, the next one brings what was dropped.
    if (wasRefusing === true && !isRefusing)
      this.#running
        .get(session)
        ?.syncNow()
        .catch(() => undefined);
  }

  #usageOf(id: StoreId): Usage {
    if (!this.#usages.has(bytesKey(id)))
      this.#usages.set(bytesKey(id), { logBytes: 0, archiveBytes: 0, fileBytes: 0 });
    return this.#usages.get(bytesKey(id))!;
  }

  get #account(): Account {
    return this.#registry.accountOf(this.#registry.get(this.#id)!.grant);
  }

  get #day(): number {
    return Math.floor(this.#clock.now() / DAY_MS);
  }
}
