/**
 * Sizes a keeper for its machine, and tells the operator when that machine is not enough. Service.
 *
 * It gives the keeper its limit of open stores. It also takes a sample every few seconds: the keeper is *overloaded* if
 * it has no room for another team, or if its one thread is nearly always busy. The log, the health check and the
 * metrics show that. Connections that the transport refuses are counted and logged here too.
 */
import { counter, gauge, type Metric } from "@lattice/http/metrics";
import type { KeeperFigures, KeeperOptions } from "@lattice/keeper";
import { advice, reason, say, systemClock, type Log, type Reason, type Wording } from "@lattice/model";
import type { ConnectionRefusal } from "@lattice/net";
import { ThisMachine, type Machine } from "./machine.ts";
import type { Room } from "./room.ts";

const SAMPLE_MS = 5_000;
/**
 * The thread's load is the mean of this many samples, so that a burst does not count. A lack of room also counts for
 * this many samples.
 */
const SAMPLE_COUNT = 6;
/** The thread is saturated if it is busy for this share of the time. */
const SATURATED_SHARE = 0.9;
/** Each kind of refusal is logged at most this often, because strangers must not fill the log. */
const REFUSAL_LOG_MS = 60_000;

const NO_ROOM: Readonly<Record<Room["limit"], Reason>> = {
  memory: "it has no memory for another team: give it more memory",
  heap: reason`its heap has no room for another team: ${advice("larger-heap", "give Node a larger heap")}`,
  descriptors: "it has no file descriptors for another team: raise the limit of open files",
};
const SATURATED = "its thread is saturated: give it a faster core, or fewer teams";
const REFUSED: Readonly<Record<ConnectionRefusal["limit"], Reason>> = {
  host: reason`one host opens too many connections, so some are refused: if it is your proxy, ${advice("trust-proxy", "name it in trustProxy")}`,
  total:
    "too many connections are open or starting, so some are refused: if this lasts, give the keeper fewer teams",
};

interface Sample {
  /** The share of the time since the previous sample in which the thread was busy. */
  readonly threadShare: number;
  /** How often a team or a store has found no room since the keeper's start. */
  readonly noRoomCount: number;
}

interface WatchedKeeper {
  /** `load` is the share of the room for teams that is in use. */
  figures(): Pick<KeeperFigures, "load" | "noRoomCount">;
}

interface KeeperLoadOptions {
  readonly log?: Log | undefined;
  readonly wording?: Wording | undefined;
}

export class KeeperLoad {
  readonly #options: KeeperLoadOptions;
  readonly #machine: Machine;
  /** The refused connections, by the limit that they have met: the one for each host, or the one for all. */
  readonly #refusals = { host: { count: 0, loggedMs: -Infinity }, total: { count: 0, loggedMs: -Infinity } };
  /** The latest samples, oldest first. They begin as idle ones, so that a busy start does not count as saturation. */
  #samples: Sample[] = Array.from({ length: SAMPLE_COUNT }, () => ({ threadShare: 0, noRoomCount: 0 }));
  /** The limit that allowed the fewest stores when the keeper last asked. It chooses the advice for a full keeper. */
  #tightestLimit: Room["limit"] = "memory";
  #overload: string | undefined;

  /**
   * The options for the keeper. `Infinity` lifts its default limit of open teams. The limit of stores is enough,
   * because the keeper counts each open team as one more store.
   */
  readonly limits: Pick<KeeperOptions, "openTeamsMax" | "openStoresMax"> = {
    openTeamsMax: Infinity,
    openStoresMax: (openCount) => {
      const { limit, storeCount } = this.#machine.room(openCount);
      this.#tightestLimit = limit;
      return storeCount;
    },
  };

  constructor(options: KeeperLoadOptions, machine: Machine = new ThisMachine()) {
    this.#options = options;
    this.#machine = machine;
  }

  /** Why the keeper is overloaded, and what to do. Undefined if it is not. */
  get overload(): string | undefined {
    return this.#overload;
  }

  /** Starts taking samples. Returns a function that stops that. */
  watch(keeper: WatchedKeeper): () => void {
    const sample = (): void => {
      this.#takeSample(keeper);
      cancel = systemClock.after(SAMPLE_MS, sample);
    };
    let cancel = systemClock.after(SAMPLE_MS, sample);
    const stopMachine = this.#machine.watch();
    return () => {
      cancel();
      stopMachine();
    };
  }

  noteRefusal({ limit, host }: ConnectionRefusal): void {
    const { log, wording } = this.#options;
    const refusals = this.#refusals[limit];
    const nowMs = systemClock.now();
    refusals.count += 1;
    // `abs` keeps a clock that was set back from silencing the log.
    if (Math.abs(nowMs - refusals.loggedMs) < REFUSAL_LOG_MS) return;

    refusals.loggedMs = nowMs;
    log?.("warn", say(REFUSED[limit], wording), { host, count: refusals.count });
  }

  metrics(): Metric[] {
    return [
      gauge(
        "lattice_keeper_overloaded",
        "1 if room for teams or time on the thread is short.",
        Number(this.#overload !== undefined),
      ),
      gauge(
        "lattice_keeper_thread_load_ratio",
        "Share of the last 30 seconds in which the thread was busy.",
        this.#meanThreadShare,
      ),
      counter(
        "lattice_keeper_refused_connections_total",
        "Connections beyond the limit for one host, or for all.",
        Object.entries(this.#refusals).map(([limit, { count }]) => ({ labels: { limit }, value: count })),
      ),
    ];
  }

  get #meanThreadShare(): number {
    return this.#samples.reduce((sum, { threadShare }) => sum + threadShare, 0) / SAMPLE_COUNT;
  }

  #takeSample(keeper: WatchedKeeper): void {
    const { load, noRoomCount } = keeper.figures();
    // A large team can lack room while the load is below 1, because a small one would still fit. Comparing with the
    // oldest sample finds each refusal of that kind within the last `SAMPLE_COUNT` samples.
    const hasLackedRoom = noRoomCount > this.#samples[0]!.noRoomCount;
    const isFull = load >= 1 || hasLackedRoom;
    this.#samples = [...this.#samples.slice(1), { threadShare: this.#machine.threadShare(), noRoomCount }];

    if (isFull) this.#setOverload(say(NO_ROOM[this.#tightestLimit], this.#options.wording));
    else if (this.#meanThreadShare >= SATURATED_SHARE) this.#setOverload(SATURATED);
    else this.#setOverload(undefined);
  }

  #setOverload(text: string | undefined): void {
    const { log } = this.#options;
    if (text === this.#overload) return;

    this.#overload = text;
    if (text === undefined) log?.("info", "the keeper is no longer overloaded");
    else log?.("warn", "the keeper is overloaded", { text });
  }
}
