/**
 * Keeps one valid subscription, and gives it to one keeper of each enabled team (notices.md).
 *
 * A *round* compares the saved record with the browser's subscription and the teams' keepers, and repairs what differs.
 * So it can be repeated at any time, and finishes the work of a page that was closed. Only one tab may run one at a time.
 */
import type { PushRecord, SavedPush, SavedSubscription, SavedTeam } from "@lattice/browser/internal/push";
import type { KeeperInfo, StoreHandle } from "@lattice/handle";
import { withTeam } from "../devices/team-address.ts";
import { PUSH_MOVE_MS } from "./limits.ts";

/** Keys are in hex. */
export interface Subscription {
  readonly endpoint: string;
  readonly p256dh: string;
  readonly auth: string;
  unsubscribe(): Promise<unknown>;
}

type WithPair = Subscription & Pick<SavedSubscription, "vapidPublicKey" | "vapidPrivateKey">;

export interface Subscriber {
  isAllowed(): boolean;
  current(): Promise<Subscription | undefined>;
  subscribe(): Promise<WithPair>;
}

type Keepers = readonly Pick<KeeperInfo, "key" | "isOnline">[];

export interface PushTeam {
  keepers(): Promise<Keepers>;
  readonly operations: Pick<StoreHandle<unknown>["operations"], "setPush">;
}

export interface PushSyncOptions {
  /** That of the service worker. */
  readonly scope: string;
  readonly saved: Pick<SavedPush, "read" | "update">;
  readonly subscriber: Subscriber;
  readonly open: (team: string) => Promise<PushTeam>;
  /** A steady time in milliseconds. */
  readonly now: () => number;
}

interface EnabledTeam extends SavedTeam {
  readonly id: string;
  readonly store: PushTeam;
  readonly keepers: Keepers;
}

/** The errors of a round, by team. One team's failure does not stop the others. */
export type Failures = Map<string, unknown>;

const REFUSALS = ["unsupported", "service-not-allowed", "keeper-off", "no-keeper"] as const;
/** Edge on Android can subscribe although it has no push service. It then gives an endpoint with this host. */
const NO_SERVICE = /^https?:\/\/permanently-removed\.invalid(?:[:/]|$)/;

/** Returns the most hopeful of these answers of keepers, if all are refusals. */
export function refusalIn(states: readonly string[]): SavedTeam["refusal"] {
  if (!states.every((state) => REFUSALS.some((refusal) => refusal === state))) return undefined;
  return REFUSALS.find((refusal) => states.includes(refusal)) ?? "no-keeper";
}

/** Makes the next round replace the subscription and its pair, for all teams. */
export function dropSubscription(record: PushRecord): void {
  record.subscription = undefined;
  for (const team of Object.values(record.teams)) team.keeper = team.holder = undefined;
}

export class PushSync {
  readonly #options: PushSyncOptions;
  /** For each team whose keepers have answered: the situation in which they did. They are asked again if it changes. */
  readonly #answered = new Map<string, string>();
  /** The teams that have had the subscription replaced, and have not been served since. They cannot do that again. */
  readonly #renewedFor = new Set<string>();
  /** For each team: when this page has last been connected to its holder. */
  readonly #seenMs = new Map<string, number>();

  constructor(options: PushSyncOptions) {
    this.#options = options;
  }

  /** Makes the next round ask the keeper of this team, or those of all, even if nothing seems to have changed. */
  askAgain(team?: string): void {
    if (team === undefined) this.#answered.clear();
    else this.#answered.delete(team);
  }

  async run(): Promise<Failures> {
    const failures: Failures = new Map();
    const isDropped = await this.#round(failures);
    if (isDropped) await this.#round(failures);
    return failures;
  }

  /**
   * Asks the keepers of a disabled team to forget this device, unless the team has been enabled again.
   * It must not run beside a round, or it could end the subscription that the round has just given.
   */
  async endAtKeepers(id: string, store: PushTeam): Promise<void> {
    const saved = await this.#options.saved.read();
    if (saved?.record.teams[id] !== undefined) return;
    // The subscription has ended, so a keeper that misses this learns it from the push service.
    const keepers = await store.keepers();
    if (keepers.some(({ isOnline }) => isOnline)) await store.operations.setPush();
  }

  /** Returns whether it has dropped the subscription, because a team needs a new one. */
  async #round(failures: Failures): Promise<boolean> {
    const { saved, subscriber } = this.#options;
    const record = (await saved.read())?.record;
    if (record === undefined) return false;
    const teams = await this.#teamsOf(record, failures);
    const valid = await this.#validSubscription(record, teams);
    if (!subscriber.isAllowed()) return false;

    // The browser subscribes only once a keeper offers push.
    let subscribing = valid && Promise.resolve(valid);
    const subscription = (): Promise<WithPair> => (subscribing ??= this.#subscribe());
    const needs = await Promise.all(
      teams.map((team) =>
        this.#serve(valid ? team : { ...team, keeper: undefined, holder: undefined }, subscription).catch(
          (error: unknown) => void failures.set(team.id, error),
        ),
      ),
    );
    if (needs.includes(true)) await saved.update(dropSubscription);
    return needs.includes(true);
  }

  async #teamsOf(record: PushRecord, failures: Failures): Promise<EnabledTeam[]> {
    const teams: EnabledTeam[] = [];
    for (const [id, team] of Object.entries(record.teams)) {
      try {
        const store = await this.#options.open(id);
        teams.push({ ...team, id, store, keepers: await store.keepers() });
      } catch (error) {
        failures.set(id, error);
      }
    }
    return teams;
  }

  /** Ends the browser's subscription unless it is the saved one, and only present keepers have its pair. */
  async #validSubscription(record: PushRecord, teams: readonly EnabledTeam[]): Promise<WithPair | undefined> {
    const { subscription } = record;
    const current = await this.#options.subscriber.current();
    const serving = new Set(teams.flatMap(({ keepers }) => keepers.map(({ key }) => key)));
    const areAllKnown = teams.length === Object.keys(record.teams).length;
    const hasFormerHolder = areAllKnown && subscription?.holders.some((holder) => !serving.has(holder));
    if (subscription && current?.endpoint === subscription.endpoint && !hasFormerHolder) {
      const { vapidPublicKey, vapidPrivateKey } = subscription;
      return { ...current, vapidPublicKey, vapidPrivateKey };
    }
    if (subscription) await this.#options.saved.update(dropSubscription);
    await current?.unsubscribe();
    return undefined;
  }

  async #subscribe(): Promise<WithPair> {
    const { saved, subscriber } = this.#options;
    const subscription = await subscriber.subscribe();
    const { endpoint, vapidPublicKey, vapidPrivateKey } = subscription;
    await saved.update((record) => {
      dropSubscription(record);
      record.subscription = { endpoint, vapidPublicKey, vapidPrivateKey, holders: [] };
    });
    // A sign-out does not wait for a round.
    if ((await saved.read()) === undefined) await subscription.unsubscribe();
    return subscription;
  }

  /** Gives the subscription to its holder, or else to the first keeper that takes it. Returns whether it must be replaced. */
  async #serve(team: EnabledTeam, subscription: () => Promise<WithPair>): Promise<boolean> {
    const { id, keepers } = team;
    const own = keepers.filter(({ key }) => key === team.holder);
    if (own[0]?.isOnline) this.#seenMs.set(id, this.#options.now());
    if (this.#answered.get(id) === situationOf(team)) return false;
    this.#answered.delete(id);
    if (team.holder !== undefined && own.length === 0)
      await this.#note(id, { keeper: undefined, holder: undefined });

    const hasOtherOnline = keepers.some(({ key, isOnline }) => isOnline && key !== team.holder);
    const states: string[] = [];
    for (const { key, isOnline } of new Set([...own, ...keepers])) {
      const isHolder = key === team.holder;
      // Asking dials the holder, so it does not lose the subscription only because another keeper has connected first.
      const isAsked = isOnline || (isHolder && hasOtherOnline);
      let state = isAsked ? await this.#offerOf(team, key) : "unreachable";
      if (state === "ended") {
        // A holder that refuses or is away today may push again tomorrow, so the next keeper needs another subscription.
        if (!isHolder && own.length > 0) return this.#mayRenewFor(id);
        if (isOnline) this.#seenMs.set(id, this.#options.now());
        state = await this.#give(team, key, subscription);
        // A keeper whose answer was lost may have the subscription, and a second one would send each push again.
        if (state === "unreachable" && !isHolder) return false;
        if (state === "on") {
          this.#answered.set(id, situationOf({ ...team, keeper: key }));
          this.#renewedFor.delete(id);
          return false;
        }
        if (state === "gone" && this.#mayRenewFor(id)) return true;
        if (!isHolder) await this.#note(id, { holder: undefined });
      }
      const isHolderAway = isHolder && state === "unreachable";
      // If no keeper is connected, this device may be the one that is away, and the holder goes on pushing.
      if (isHolderAway && !hasOtherOnline) return false;
      if (isHolder) await this.#note(id, { keeper: undefined });
      if (isHolderAway && this.#hasSeenHolderLately(id)) return false;
      states.push(state);
    }
    const refusal = refusalIn(states);
    if (refusal === undefined) return false;
    await this.#note(id, { refusal });
    this.#answered.set(id, situationOf({ ...team, keeper: undefined }));
    return false;
  }

  /** The wait outlasts a restart, and bounds how often keepers that come and go can move the subscription. */
  #hasSeenHolderLately(id: string): boolean {
    return this.#options.now() - (this.#seenMs.get(id) ?? -Infinity) < PUSH_MOVE_MS;
  }

  /** All teams share the subscription, so one faulty keeper must not have it replaced again and again. */
  #mayRenewFor(id: string): boolean {
    if (this.#renewedFor.has(id)) return false;
    this.#renewedFor.add(id);
    return true;
  }

  /** Returns `ended` if the keeper offers push. */
  async #offerOf(team: EnabledTeam, keeper: string): Promise<string> {
    if (keeper === team.keeper) return "ended";
    return (await team.store.operations.setPush({ keeper, dryRun: true })).state;
  }

  async #give(team: EnabledTeam, keeper: string, subscription: () => Promise<WithPair>): Promise<string> {
    const { id, fallback, store } = team;
    const { endpoint, p256dh, auth, vapidPublicKey, vapidPrivateKey } = await subscription();
    if (NO_SERVICE.test(endpoint)) return "unsupported";
    // The keeper is noted first, because it may get the pair even if its answer is lost.
    const isWanted = await this.#whileCurrent(id, endpoint, (savedTeam, saved) => {
      savedTeam.holder = keeper;
      saved.holders = [...new Set([...saved.holders, keeper])];
    });
    if (!isWanted) return "unreachable";

    const { state, droppedCount } = await store.operations.setPush({
      keeper,
      endpoint,
      p256Dh: p256dh,
      auth,
      vapidPublicKey,
      vapidPrivateKey,
      fallback,
      appUrl: withTeam(this.#options.scope, id),
    });
    if (state !== "on") return state;
    await this.#whileCurrent(id, endpoint, (saved) => {
      Object.assign(saved, { keeper, droppedCount, refusal: undefined });
    });
    return state;
  }

  /** Runs `change` unless another tab has disabled the team or dropped the subscription. Returns whether it has run. */
  async #whileCurrent(
    id: string,
    endpoint: string,
    change: (team: SavedTeam, subscription: SavedSubscription) => void,
  ): Promise<boolean> {
    let hasRun = false;
    await this.#options.saved.update(({ teams: { [id]: team }, subscription }) => {
      if (team === undefined || subscription?.endpoint !== endpoint) return;
      change(team, subscription);
      hasRun = true;
    });
    return hasRun;
  }

  #note(id: string, change: Partial<SavedTeam>): Promise<void> {
    return this.#options.saved.update(({ teams }) => void Object.assign(teams[id] ?? {}, change));
  }
}

function situationOf({ keeper, keepers, fallback }: EnabledTeam): string {
  return JSON.stringify([keeper, fallback, keepers.map(({ key, isOnline }) => [key, isOnline])]);
}
