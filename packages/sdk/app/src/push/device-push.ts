/**
 * Looks after push for all enabled teams of a device, for as long as this page has any team open. Service.
 *
 * It keeps the saved names current, forgets the teams that the device is out of, and starts the rounds of `PushSync`.
 * Each tab has one. They share the saved record, and tell each other when it has changed.
 */
import {
  closeNotices,
  endPush,
  pushOwners,
  registrationOf,
  SavedPush,
  setPushOwner,
  sweepPush,
  withPushLock,
  type PushRecord,
} from "@lattice/browser/internal/push";
import { PUSH_MARK } from "@lattice/browser/internal/push-mark";
import type { Device, MemberInfo } from "@lattice/handle";
import { Listeners } from "@lattice/store/live";
import { PUSH_CHECK_MS } from "./limits.ts";
import { browserSubscriber } from "./browser-subscription.ts";
import { sendersOf, WatchedTeam } from "./watched-team.ts";
import { dropSubscription, PushSync, type Failures, type PushTeam } from "./push-sync.ts";

export interface PushPlace {
  readonly device: Device;
  readonly database: string;
  /** That of the service worker. */
  readonly scope: string;
}

export class DevicePush {
  readonly #place: PushPlace;
  readonly #saved: SavedPush;
  readonly #sync: PushSync;
  readonly #channel: BroadcastChannel;
  readonly #teams = new Map<string, WatchedTeam>();
  readonly #closing = new AbortController();
  readonly #timer = setInterval(() => this.#check(), PUSH_CHECK_MS);
  /** The next round, until it has the lock. */
  #waiting: Promise<Failures> | undefined;
  /** These are notified when the record or the permission may have changed. */
  readonly listeners = new Listeners();
  /** Undefined while no team is enabled. */
  record: PushRecord | undefined;

  constructor(place: PushPlace) {
    const { database, scope } = place;
    const { signal } = this.#closing;
    this.#place = place;
    this.#saved = new SavedPush(database, scope);
    this.#sync = new PushSync({
      scope,
      saved: { read: () => this.#saved.read(), update: (change) => this.#update(change) },
      subscriber: browserSubscriber(scope, (endpoint) => withPushLock(() => this.#noteOwner(endpoint))),
      open: async (id) => await this.#watch(id).opened(),
      now: () => performance.now(),
    });
    this.#channel = new BroadcastChannel(`lattice:push:${scope}`);
    this.#channel.onmessage = () => inBackground(this.refresh());

    const onVisit = (): void => {
      this.#sync.askAgain();
      this.#check();
    };
    document.addEventListener("visibilitychange", () => document.hidden || onVisit(), { signal });
    inBackground(onPermissionChange(onVisit, signal));
    this.#check();
  }

  /** Reads the record, and watches exactly its teams. */
  async refresh(): Promise<void> {
    this.record = (await this.#saved.read())?.record;
    if (this.#closing.signal.aborted) return;
    const enabled = Object.keys(this.record?.teams ?? {});
    for (const id of enabled) this.#watch(id);
    for (const [id, team] of this.#teams) {
      if (enabled.includes(id)) continue;
      this.#teams.delete(id);
      inBackground(team.close());
    }
    this.listeners.notify();
  }

  /** Resolves after a round. Rejects with this team's error in it, but the team stays enabled. */
  async enable(
    id: string,
    { fallback, members }: { fallback: string; members: MemberInfo[] },
  ): Promise<void> {
    const { database, scope } = this.#place;
    await withPushLock(async () => {
      // A worker has one subscription, so the device of another database loses it.
      const owner = (await pushOwners()).get(scope)?.database ?? database;
      if (owner !== database) await endPush(scope, await registrationOf(scope));
      // The record comes first, because an owner without one counts as signed out.
      await this.#update(({ teams }) => {
        teams[id] = { ...teams[id], fallback, senders: sendersOf(members), refusal: undefined };
      });
      await this.#noteOwner();
    });
    this.#sync.askAgain(id);
    const failures = await this.#round();
    if (failures.has(id)) throw failures.get(id);
  }

  /** Resolves when the team's keepers have forgotten this device, as far as they are reachable. */
  async disable(id: string, store: PushTeam): Promise<void> {
    await this.forget(id);
    await this.renew();
    await this.#inTurn(() => this.#sync.endAtKeepers(id, store));
  }

  /**
   * Forgets a team. Its keeper may be unreachable or dishonest, so the subscription ends, and the next round gives the
   * other teams a new one.
   */
  async forget(id: string): Promise<void> {
    const { scope } = this.#place;
    await this.#update((record) => {
      if (id in record.teams) dropSubscription(record);
      delete record.teams[id];
    });
    // The worker may be about to show a notice that it has opened before the change.
    await withPushLock(async () => await closeNotices(await registrationOf(scope), id));
    await sweepPush();
  }

  /** Forgets the team if this device is out of it. A team that was left closes before its streams say so. */
  async forgetIfOut(id: string): Promise<void> {
    if (await this.#teams.get(id)?.isOut()) await this.forget(id);
  }

  /** Resolves when the other teams have a new subscription, as far as their keepers are reachable. */
  async renew(): Promise<void> {
    await this.#round();
  }

  async close(): Promise<void> {
    this.#closing.abort();
    clearInterval(this.#timer);
    this.#channel.close();
    await Promise.all(Array.from(this.#teams.values(), (team) => team.close()));
  }

  #check(): void {
    const check = async (): Promise<void> => {
      await this.refresh();
      for (const id of this.#teams.keys()) {
        // No stream reports that an owner has destroyed a team.
        await this.forgetIfOut(id);
        await this.#saveSenders(id);
      }
      if (this.record !== undefined) await this.#round();
    };
    inBackground(check());
  }

  #round(): Promise<Failures> {
    const { signal } = this.#closing;
    return (this.#waiting ??= this.#inTurn(async () => {
      this.#waiting = undefined;
      signal.throwIfAborted();
      // A crash can undo the mark, and a page can end between saving the record and its owner.
      await withPushLock(() => this.#noteOwner());
      return await this.#sync.run();
    }));
  }

  /** Only one piece of work talks to keepers at a time, among all tabs. */
  #inTurn<T>(work: () => Promise<T>): Promise<T> {
    return navigator.locks.request(`lattice:push:${this.#place.scope}`, work);
  }

  /** Names this database as the owner, if it has a record. The caller must hold `withPushLock`. */
  async #noteOwner(endpoint?: string): Promise<void> {
    const { database, scope } = this.#place;
    const saved = await this.#saved.read();
    if (saved === undefined) return;
    const known = (await pushOwners()).get(scope);
    const latest = endpoint ?? saved.record.subscription?.endpoint ?? known?.endpoint;
    if (known === undefined || known.endpoint !== latest)
      await setPushOwner(scope, { database, endpoint: latest });
    setMark();
  }

  async #update(change: (record: PushRecord) => void): Promise<void> {
    await this.#saved.update(change);
    if (!this.#closing.signal.aborted) this.#channel.postMessage(undefined);
    await this.refresh();
  }

  #watch(id: string): WatchedTeam {
    this.#closing.signal.throwIfAborted();
    const known = this.#teams.get(id);
    if (known?.hasStopped === false) return known;
    const team = new WatchedTeam(this.#place.device, id, {
      onSenders: () => inBackground(this.#saveSenders(id)),
      onKeepers: () => {
        this.#sync.askAgain(id);
        this.#check();
      },
      onOut: () => inBackground(this.forget(id).then(() => this.renew())),
    });
    this.#teams.set(id, team);
    return team;
  }

  async #saveSenders(id: string): Promise<void> {
    const team = this.#teams.get(id);
    const saved = (await this.#saved.read())?.record.teams[id]?.senders;
    if (team?.senders === undefined || JSON.stringify(team.senders) === JSON.stringify(saved)) return;
    // Transactions can overtake each other, so each takes the latest value.
    await this.#update(({ teams }) => void Object.assign(teams[id] ?? {}, { senders: team.senders }));
  }
}

function inBackground(work: Promise<unknown>): void {
  // The next check repeats work that has failed.
  work.catch(() => undefined);
}

async function onPermissionChange(listener: () => void, signal: AbortSignal): Promise<void> {
  const permission = await navigator.permissions.query({ name: "notifications" });
  permission.addEventListener("change", listener, { signal });
}

function setMark(): void {
  try {
    localStorage.setItem(PUSH_MARK, "");
  } catch {
    // The storage is blocked or full. Pages then look after push only if the app reads its status.
  }
}
