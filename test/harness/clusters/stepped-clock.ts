/**
 * The time of members that run in this process. It advances by one small step per turn of the event loop, and stands
 * still while a file is read or written. So a stall of the process or the disk, however long, is never a timeout.
 *
 *     await clock.hurry(until(() => member.status().advice ?? false));
 *     await clock.pass(5_000);
 */
import { pause } from "../../../packages/model/src/waiting/pause.ts";
import {
  systemMonotonicClock,
  type MonotonicClock,
} from "../../../packages/consensus/raft-node/src/index.ts";
import { FakeClock } from "../../../packages/proof/testkit/src/fakes/fake-clock.ts";

interface Pace {
  readonly stepMs: number;
  /** The real time between two steps. */
  readonly pauseMs: number;
}

/** For members without sockets. They take the same number of turns in every run. */
export const IN_MEMORY: Pace = { stepMs: 1, pauseMs: 0 };
/** Never ahead of real time, by which sockets reconnect and clients renew their leases. */
export const WITH_SOCKETS: Pace = { stepMs: 10, pauseMs: 10 };

const HURRIED_PAUSE_MS = 1;
const REAL = { ...systemMonotonicClock };

export class SteppedClock implements MonotonicClock, Disposable {
  static #system: SteppedClock | undefined;
  readonly #time = new FakeClock(0);
  readonly #pace: Pace;
  #userCount = 1;
  #hurryCount = 0;

  /** Becomes the clock of all members in this process, until each caller has disposed of it. */
  static install(): SteppedClock {
    if (this.#system !== undefined) {
      this.#system.#userCount += 1;
      return this.#system;
    }
    const clock = new SteppedClock(WITH_SOCKETS);
    Object.assign(systemMonotonicClock, { nowMs: clock.nowMs, after: clock.after });
    return (this.#system = clock);
  }

  constructor(pace: Pace) {
    this.#pace = pace;
    this.#step();
  }

  readonly nowMs = (): number => this.#time.now();

  readonly after = (ms: number, callback: () => void): (() => void) => this.#time.after(ms, callback);

  pass(ms: number): Promise<void> {
    return this.hurry(pause(this, ms));
  }

  /** Runs faster than real time while the test waits for something that only time brings about. */
  async hurry<Result>(waiting: Promise<Result>): Promise<Result> {
    this.#hurryCount += 1;
    try {
      return await waiting;
    } finally {
      this.#hurryCount -= 1;
    }
  }

  [Symbol.dispose](): void {
    this.#userCount -= 1;
    if (this.#userCount > 0 || SteppedClock.#system !== this) return;
    SteppedClock.#system = undefined;
    Object.assign(systemMonotonicClock, REAL);
  }

  #step(): void {
    if (this.#userCount === 0) return;
    const { stepMs, pauseMs } = this.#pace;
    if (pauseMs === 0) setImmediate(() => this.#step());
    else setTimeout(() => this.#step(), this.#hurryCount > 0 ? HURRIED_PAUSE_MS : pauseMs);
    if (pauseMs === 0 || !isWaitingForFiles()) this.#time.advance(stepMs);
  }
}

function isWaitingForFiles(): boolean {
  return process.getActiveResourcesInfo().some((kind) => kind.startsWith("FSReq"));
}
