import { expect } from "vitest";
import type { Postgres } from "../harness/engines/index.ts";
import { BUCKET_FAULTS, harmBucket, isBucketFault, type BucketFault } from "./bucket-faults.ts";
import { isLoss, lose, LOSSES, type Loss } from "./losses.ts";
import type { Scene } from "./scene.ts";
import type { Machine } from "../harness/fleet/machine.ts";
import type { Destination } from "../harness/fleet/network.ts";

const CUTS = {
  "cut off from the database": ["database"],
  "cut off from its peers": ["peers"],
  "cut off from all but clients": ["database", "bucket", "peers"],
} satisfies Record<string, Destination[]>;

type Fault = "killed" | "wiped" | "frozen" | keyof typeof CUTS | BucketFault | Loss;

export const FAULTS = [
  "killed",
  "wiped",
  "frozen",
  ...Object.keys(CUTS),
  ...BUCKET_FAULTS,
  ...LOSSES,
] as readonly Fault[];

const LEASE_MS = 10_000;
const AIMED_COUNT_MIN = 2;
const CALM_MS = 8_000;

interface Extent {
  readonly durationMs: number;
  readonly roundCountMin: number;
}

/** Harms one process after the other, some together with the bucket, and the database once. */
export class Faults {
  /** Resolves when the present fault is over. */
  healed: Promise<void> = Promise.resolve();
  readonly #scene: Scene;
  #aim: { team: string; step: () => Promise<unknown>; resolve: () => void } | undefined;
  #isOver = false;

  constructor(scene: Scene) {
    this.#scene = scene;
  }

  /** Each round has all faults in a random order. On a slow machine, it takes longer rather than leave something out. */
  async run({ durationMs, roundCountMin }: Extent, standby: Postgres): Promise<void> {
    const { fleet, pause, random, tally } = this.#scene;
    const startMs = performance.now();
    const left = [] as Fault[];
    const hasRun = (share: number): boolean => performance.now() - startMs > share * durationMs;
    for (
      let count = 0;
      count <= roundCountMin * FAULTS.length || !hasRun(1) || tally.of("aimed") < AIMED_COUNT_MIN;
      count++
    ) {
      const machine = await this.#nextVictim();
      if (left.length === 0) left.push(...FAULTS);
      const isFailover = hasRun(0.4) && tally.of("failover") === 0;
      const fault = isFailover ? "failover" : left.splice(random(left.length), 1)[0]!;
      fleet.note(isFailover ? "fault: failover" : `fault: ${machine.name} is ${fault}`);
      await (this.healed = fault === "failover" ? fleet.failOver(standby) : this.#harm(machine, fault));
      tally.add(fault);
      fleet.note("fault: over");
      await pause(CALM_MS);
      expect(
        fleet.machines.filter(({ isRunning }) => !isRunning).map(({ name }) => name),
        "processes that ended by themselves",
      ).toEqual([]);
    }
    this.#isOver = true;
    await this.#aim?.step().then(this.#aim.resolve);
  }

  /** The next fault hits the team's process right after `step`, unless another team has it. Chance would rarely find such a moment. */
  async aimAfter(team: string, step: () => Promise<unknown>): Promise<void> {
    if (this.#aim !== undefined || this.#isOver) return void (await step());
    await new Promise<void>((resolve) => (this.#aim = { team, step, resolve }));
  }

  async #nextVictim(): Promise<Machine> {
    const { fleet, random, tally } = this.#scene;
    const aim = this.#aim;
    const anyMachine = fleet.machines[random(fleet.machines.length)]!;
    if (aim === undefined) return anyMachine;
    const owner = await fleet.ownerOf(aim.team);
    await aim.step();
    if (owner !== undefined) tally.add("aimed");
    this.#aim = undefined;
    aim.resolve();
    return owner ?? anyMachine;
  }

  async #harm(machine: Machine, fault: Fault): Promise<void> {
    if (isBucketFault(fault)) return await harmBucket(this.#scene, machine, fault);
    if (isLoss(fault)) return await lose(this.#scene, machine, fault);
    const { fleet, pause, random, tally } = this.#scene;
    // Every other fault of a kind outlasts the lease. The rest end before it, or just about then.
    const lastsMs = tally.of(fault) % 2 === 0 ? 1.2 * LEASE_MS + random(LEASE_MS) : random(1.2 * LEASE_MS);
    if (fault === "killed" || fault === "wiped") {
      await machine.kill();
      if (fault === "wiped") machine.wipe();
      await pause(random(lastsMs + 1));
      await machine.start();
    } else if (fault === "frozen") {
      process.kill(machine.pid, "SIGSTOP");
      await pause(lastsMs);
      process.kill(machine.pid, "SIGCONT");
    } else {
      fleet.network!.set(machine.name, CUTS[fault], random(3) === 0 ? "refusing" : "silent");
      await pause(lastsMs);
      fleet.network!.set(machine.name, CUTS[fault], "whole");
    }
  }
}
