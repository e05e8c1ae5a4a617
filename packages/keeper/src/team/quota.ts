/**
 * Counts the logs and files of one team, and stops taking writes when its account is full or suspended, or the disk is (keepers.md). Service.
 *
 * A full team must still be able to shrink, and to remove a thief. So it takes one smaller snapshot for each store and window, and
 * some writes of each person to the root. A device that says that it has a removal gets more, which a thief cannot use up. On a
 * full disk, each kind of allowance has a limit for the whole team too.
 */
import type { Store, StorePlace } from "@lattice/kernel";
import { bytesKey, type Clock, type Intention, type PubKey, type StoreId } from "@lattice/model";
import type { NodeFeature } from "@lattice/node/internal/keeper";
import { sync } from "@lattice/proto";
import type { SessionExtension, SessionPort, SyncSession } from "@lattice/sync";
import type { Account, Registry } from "../accounts/registry.ts";
import {
  GUEST_BYTES_MAX,
  OVERDRAFT_BYTES,
  REMOVAL_ALLOWANCE_BYTES,
  RESERVE_SHARE_BYTES,
  ROOT_ALLOWANCE_BYTES,
  SIZE_TOLERANCE,
} from "../limits.ts";
import { passOf } from "../team-record.ts";
import { Allowances } from "./allowances.ts";

interface Usage {
  logBytes: number;
  archiveBytes: number;
  fileBytes: number;
  unlistedBytes: number;
}

interface Allowance {
  readonly name: string;
  readonly kind: "writes" | "removals" | "removals of admins";
  readonly bytesMax: number;
}

interface QuotaPorts {
  readonly registry: Registry;
  readonly clock: Clock;
  /** What the disk has above its reserve. Default: no limit. */
  readonly diskRoomBytes?: () => number;
  /** Whether the peer has a new token for a released team, which counts only once the root shows the peer's role. */
  readonly isBringingBack?: (peer: PubKey) => boolean;
}

export class Quota implements NodeFeature {
  readonly #id: string;
  readonly #ports: QuotaPorts;
  readonly #allowances: Allowances;
  readonly #usages = new Map<string, Usage>();
  /** What each session was last told. */
  readonly #told = new Map<SessionPort, sync.Quota>();
  readonly #withRemoval = new WeakSet<SessionPort>();
  readonly #running = new WeakMap<SessionPort, Pick<SyncSession, "syncNow">>();

  constructor(id: string, ports: QuotaPorts) {
    this.#id = id;
    this.#ports = ports;
    this.#allowances = new Allowances(id, ports);
  }

  get roomBytes(): number {
    const { grant, usedBytes } = this.#account;
    const roomBytes = Math.min(grant.quotaBytes - usedBytes, this.#ports.diskRoomBytes?.() ?? Infinity);
    return this.isSuspended ? Math.min(0, roomBytes) : roomBytes;
  }

  get isSuspended(): boolean {
    return this.#ports.registry.customers.of(this.#account.grant.account).isSuspended === true;
  }

  /**
   * Reads the sizes on disk. That of an open log lacks its last writes, so it can only raise the count. The newest archive does not
   * count, so that a checkpoint frees space at once.
   */
  measure(id: StoreId, place: StorePlace, { isOpen = false } = {}): void {
    const usage = this.#usageOf(id);
    const { archives } = place;
    usage.logBytes = Math.max(isOpen ? usage.logBytes : 0, place.fileSizes?.().logBytes ?? place.bytes());
    usage.archiveBytes =
      archives
        ?.list()
        .slice(0, -1)
        .reduce((sum, name) => sum + (archives.bytes?.(name) ?? 0), 0) ?? 0;
    this.#publish();
  }

  countWrites(id: StoreId, bytes: number): void {
    this.#usageOf(id).logBytes += bytes;
    this.#publish();
  }

  /** Files that wait for their deletion do not count, up to the size of the quota. */
  setFileBytes(id: StoreId, bytes: number, unlistedBytes = 0): void {
    Object.assign(this.#usageOf(id), { fileBytes: bytes, unlistedBytes });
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
    const isDue = this.#ports.clock.now() - switchedMs >= history.windowMs!;
    if (this.#overdraft > 1 || this.isSuspended) return 0;
    return isDue ? logBytes : 0;
  }

  attach({ id, place }: Store): void {
    this.measure(id, place!);
  }

  extend(session: SessionPort): SessionExtension[] {
    return [
      // A peer must not get around the quota by leaving out the flag.
      this.gateOf(session),
      {
        flag: "quota",
        receive: {
          quota: ({ hasRemoval }) => {
            if (hasRemoval === true) this.#withRemoval.add(session);
            this.tellChanges();
          },
        },
        open: () => this.#tell(session),
        onCompared: (isSame) => {
          if (isSame) this.#withRemoval.delete(session);
          this.#tell(session);
        },
        close: () => void this.#told.delete(session),
      },
    ];
  }

  gateOf(session: SessionPort): SessionExtension {
    return {
      receive: {},
      screen: () => !this.#isRefusing(session),
      onTaken: (taken) => this.#count(session, taken),
    };
  }

  onSessionStarted(session: SyncSession): void {
    this.#running.set(session, session);
  }

  /** Tells the sessions whose figures are no longer right. */
  tellChanges(): void {
    for (const [session, told] of this.#told) {
      const now = this.#frameFor(session);
      const hasMoved = Math.abs(now.usedBytes - told.usedBytes) > now.quotaBytes * SIZE_TOLERANCE;
      if (hasMoved || !sync.Quota.equals(told, { ...now, usedBytes: told.usedBytes })) this.#tell(session);
    }
  }

  #count(session: SessionPort, taken: readonly Intention[]): void {
    const bytes = taken.reduce((sum, { body }) => sum + body.length, 0);
    const allowance = this.roomBytes <= 0 ? this.#allowanceOf(session) : undefined;
    if (allowance !== undefined) this.#allowances.spend(allowance.name, bytes);
    if (allowance !== undefined && this.#isDiskFull) this.#allowances.spend(allowance.kind, bytes);
    this.countWrites(session.store.id, bytes);
  }

  #isRefusing(session: SessionPort): boolean {
    return this.roomBytes <= 0 && this.#allowanceOf(session) === undefined;
  }

  get #isDiskFull(): boolean {
    return (this.#ports.diskRoomBytes?.() ?? Infinity) <= 0;
  }

  /** One that is not used up. */
  #allowanceOf(session: SessionPort): Allowance | undefined {
    const isLeft = ({ name, kind, bytesMax }: Allowance): boolean =>
      this.#allowances.spent(name) < bytesMax &&
      (!this.#isDiskFull || this.#allowances.spent(kind) < RESERVE_SHARE_BYTES);
    return this.#allowancesOf(session).find(isLeft);
  }

  *#allowancesOf(session: SessionPort): Generator<Allowance, undefined> {
    const { store, peer } = session;
    if (store.parent !== undefined) return undefined;
    const person = store.roster.wasAdmitted(peer)
      ? `person ${passOf(store.system.personOf(peer))}`
      : "strangers";
    if ((this.#overdraft <= 0.5 && !this.isSuspended) || this.#ports.isBringingBack?.(peer) === true)
      yield { name: person, kind: "writes", bytesMax: ROOT_ALLOWANCE_BYTES };
    if (!this.#withRemoval.has(session)) return undefined;
    if (!store.roster.can(peer, "admin")) {
      yield { name: passOf(peer), kind: "removals", bytesMax: REMOVAL_ALLOWANCE_BYTES };
      return undefined;
    }
    // A removal comes after all that its author had in the root, which may be much.
    const kind = "removals of admins";
    if (this.#overdraft <= 1) yield { name: "overdraft", kind, bytesMax: Infinity };
    yield { name: passOf(peer), kind, bytesMax: ROOT_ALLOWANCE_BYTES };
  }

  /** The share of the overdraft that is used. */
  get #overdraft(): number {
    const { registry } = this.#ports;
    const record = registry.get(this.#id)!;
    const { grant, usedBytes } = registry.accountOf(record.grant);
    const ofGuest = record.isGuest === true ? record.bytes / GUEST_BYTES_MAX - 1 : -Infinity;
    return Math.max(ofGuest, (usedBytes - grant.quotaBytes) / (grant.quotaBytes + OVERDRAFT_BYTES));
  }

  #publish(): void {
    const { registry } = this.#ports;
    const bytes = this.#usages
      .values()
      .reduce((sum, each) => sum + each.logBytes + each.archiveBytes + each.fileBytes, 0);
    const unlistedBytes = this.#usages.values().reduce((sum, each) => sum + each.unlistedBytes, 0);
    registry.put({
      ...registry.get(this.#id)!,
      bytes: bytes - Math.min(unlistedBytes, this.#account.grant.quotaBytes),
    });
    this.tellChanges();
  }

  #frameFor(session: SessionPort): sync.Quota {
    const { grant, usedBytes } = this.#account;
    return {
      usedBytes,
      quotaBytes: grant.quotaBytes,
      isRefusing: this.#isRefusing(session),
      ...(this.#isDiskFull && { isDiskFull: true }),
      ...(this.isSuspended && { isSuspended: true }),
    };
  }

  #tell(session: SessionPort): void {
    const before = this.#told.get(session);
    const quota = this.#frameFor(session);
    this.#told.set(session, quota);
    session.send({ oneofKind: "quota", quota });
    // If the session ends first, the next one brings what was dropped.
    if (before?.isRefusing === true && !quota.isRefusing)
      this.#running
        .get(session)
        ?.syncNow()
        .catch(() => undefined);
  }

  #usageOf(id: StoreId): Usage {
    if (!this.#usages.has(bytesKey(id)))
      this.#usages.set(bytesKey(id), { logBytes: 0, archiveBytes: 0, fileBytes: 0, unlistedBytes: 0 });
    return this.#usages.get(bytesKey(id))!;
  }

  /** A guest sees only its own share. */
  get #account(): Account {
    const { registry } = this.#ports;
    const { grant, bytes, isGuest } = registry.get(this.#id)!;
    const account = registry.accountOf(grant);
    if (isGuest !== true) return account;
    const quotaBytes = Math.min(
      GUEST_BYTES_MAX,
      bytes + Math.max(0, account.grant.quotaBytes - account.usedBytes),
    );
    return { ...account, usedBytes: bytes, grant: { ...account.grant, quotaBytes } };
  }
}
