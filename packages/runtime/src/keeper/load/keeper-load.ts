/** Sizes a keeper for its machine, and reports when that is not enough. Service. */
import { counter, gauge, type Metric } from "@lattice/http/metrics";
import type { KeeperFigures, KeeperOptions } from "@lattice/keeper";
import { advice, reason, say, systemClock, type Log, type Reason, type Wording } from "@lattice/model";
import type { ConnectionRefusal } from "@lattice/net";
import { ThisMachine, type Machine } from "./machine.ts";
import type { Room } from "./room.ts";

const LOOK_MS = 5_000;
/** The thread's load is the mean of so many looks, so that a burst does not count. A refusal is remembered as long. */
const LOOK_COUNT = 6;
const SATURATED_SHARE = 0.9;
/** Strangers must not fill the log. */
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

interface Watched {
  figures(): Pick<KeeperFigures, "load" | "noRoomCount">;
}

interface KeeperLoadOptions {
  readonly log?: Log | undefined;
  readonly wording?: Wording | undefined;
}

export class KeeperLoad {
  readonly #options: KeeperLoadOptions;
  readonly #machine: Machine;
  readonly #refusals = { host: { count: 0, loggedMs: -Infinity }, total: { count: 0, loggedMs: -Infinity } };
  /** Oldest first. */
  #looks = Array.from({ length: LOOK_COUNT }, () => ({ threadShare: 0, noRoomCount: 0 }));
  #limit: Room["limit"] = "memory";
  #overload: string | undefined;

  readonly limits: Pick<KeeperOptions, "openTeamsMax" | "openStoresMax"> = {
    openTeamsMax: Infinity,
    openStoresMax: (openCount) => {
      const { limit, storeCount } = this.#machine.room(openCount);
      this.#limit = limit;
      return storeCount;
    },
  };

  constructor(options: KeeperLoadOptions, machine: Machine = new ThisMachine()) {
    this.#options = options;
    this.#machine = machine;
  }

  /** What is short, and what to do. Undefined if nothing is. */
  get overload(): string | undefined {
    return this.#overload;
  }

  /** Returns a function that stops it. */
  watch(keeper: Watched): () => void {
    const look = (): void => {
      this.#look(keeper);
      cancel = systemClock.after(LOOK_MS, look);
    };
    let cancel = systemClock.after(LOOK_MS, look);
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
        this.#threadShare,
      ),
      counter(
        "lattice_keeper_refused_connections_total",
        "Connections beyond the limit for one host, or for all.",
        Object.entries(this.#refusals).map(([limit, { count }]) => ({ labels: { limit }, value: count })),
      ),
    ];
  }

  get #threadShare(): number {
    return this.#looks.reduce((sum, { threadShare }) => sum + threadShare, 0) / LOOK_COUNT;
  }

  #look(keeper: Watched): void {
    const { log, wording } = this.#options;
    const { load, noRoomCount } = keeper.figures();
    // A large team can lack room while a small one would fit.
    const isFull = load >= 1 || noRoomCount > this.#looks[0]!.noRoomCount;
    this.#looks = [...this.#looks.slice(1), { threadShare: this.#machine.threadShare(), noRoomCount }];
    const ofThread = this.#threadShare >= SATURATED_SHARE ? SATURATED : undefined;
    const text = isFull ? say(NO_ROOM[this.#limit], wording) : ofThread;
    if (text === this.#overload) return;
    this.#overload = text;
    if (text === undefined) log?.("info", "the keeper is no longer overloaded");
    else log?.("warn", "the keeper is overloaded", { text });
  }
}
