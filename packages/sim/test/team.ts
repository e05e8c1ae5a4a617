/** A simulated team with one store, which a test controls step by step. */
import { cacheSignatureVerdicts, compareBytes, utf8 } from "@lattice/model";
import { expect, onTestFinished } from "vitest";
import type { Machine } from "../src/machine.ts";
import { GOOD_CONDITIONS } from "../src/network/conditions.ts";
import { startMachine } from "../src/plan/machine-life.ts";
import { perform } from "../src/plan/perform.ts";
import { settled } from "../src/scheduler.ts";
import { shippedWorkloads as workloads } from "../src/workloads/shipped.ts";
import { World } from "../src/world.ts";

export class Team extends World {
  #writeCount = 0;

  static async of(machineCount: number): Promise<Team> {
    onTestFinished(cacheSignatureVerdicts());
    const plan = { seed: "1", machineCount, liarCount: 0, untilMs: 0, weather: GOOD_CONDITIONS, actions: [] };
    const team = new Team({ plan, workloads, keepsTimeline: false });
    for (const machine of team.machines) team.begin(startMachine(team, machine));
    await team.pass(100);
    perform(team, { atMs: 0, kind: "create", machine: 0, store: 0, workload: 0 });
    for (let machine = 1; machine < machineCount; machine++) {
      await team.pass(100);
      perform(team, { atMs: 0, kind: "join", machine, store: 0, role: 2 });
    }
    await team.pass(10_000);
    return team;
  }

  /** The order of the spanning tree. */
  get byKey(): Machine[] {
    return this.machines.toSorted((a, b) => compareBytes(a.key, b.key));
  }

  store(machine: Machine) {
    return this.storeOf(machine, 0)!;
  }

  write(machine: Machine): void {
    this.begin(
      this.store(machine).call("put", { key: utf8(`k${this.#writeCount++}`), value: new Uint8Array(256) }),
    );
  }

  /** Lets each machine write in turn, ten times a second. */
  async writeInTurns(count: number): Promise<void> {
    for (let at = 0; at < count; at++) {
      this.write(this.machines[at % this.machines.length]!);
      await this.pass(100);
    }
  }

  agree(machines = this.machines): boolean {
    return machines.every((machine) =>
      this.store(machine).log.head.setSum.equals(this.store(machines[0]!).log.head.setSum),
    );
  }

  route(from: Machine, to: Machine): string {
    return from.node!.diagnosis.ofConnection(this.store(from), to.key).route;
  }

  async pass(ms: number): Promise<void> {
    await settled();
    const state = { isOver: false };
    this.queue.after(ms, "look", () => (state.isOver = true));
    while (!state.isOver) await this.queue.step();
    expect(this.violation).toBeUndefined();
  }

  /** Goes to just after a periodic comparison, so that none helps in the next 25 seconds. */
  passComparison(): Promise<void> {
    return this.pass(32_000 - (this.machines[0]!.clock!.steadyMs() % 30_000));
  }

  async bytesOf(work: () => Promise<unknown>): Promise<number> {
    const before = this.trace.counts.get("bytes")!;
    await work();
    return this.trace.counts.get("bytes")! - before;
  }
}
