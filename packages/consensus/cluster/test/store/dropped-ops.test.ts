/** Commands see pending ops. If one of these is never applied, nothing that depends on it may take effect. */
import { EtcdError } from "@lattice/etcd-proto";
import { utf8 } from "@lattice/model";
import type { StateTableReader } from "@lattice/store";
import fc from "fast-check";
import { describe, expect, test } from "vitest";
import { FakeLog, type Proposed } from "./fake-log.ts";

const turn = (): Promise<void> => new Promise((resolve) => setImmediate(resolve));
const UNKNOWN = { message: EtcdError.of("timeoutDueToLeaderFail").message };

function numberIn(numbers: StateTableReader, name: string): number {
  return Number(new TextDecoder().decode(numbers.get(utf8(name))));
}

describe("pending ops", () => {
  test("an op is not applied after another op than its command saw", async () => {
    const log = new FakeLog();
    const runs = Promise.allSettled([log.run("a?0"), log.run("a?1")]);
    log.other.add("a", 10);
    await log.settle();
    expect(await runs).toMatchObject([{ reason: { message: "10" } }, { reason: { message: "10" } }]);
    expect(log.number("a")).toBe(10);
  });

  test("an op that was given up and arrives late overtakes all newer ones", async () => {
    const log = new FakeLog();
    const lost = log.run("a+10");
    const { op, reject } = log.proposed.shift()!;
    reject(new Error("lost"));
    await expect(lost).rejects.toThrow("lost");
    const runs = Promise.allSettled([log.run("a?0"), log.run("a?1")]);
    log.apply(op);
    await log.settle();
    await runs;
    expect(log.number("a")).toBe(10);
  });

  test("equal ops of two leaders do not hide that earlier ones differ", async () => {
    const log = new FakeLog();
    const theirs: Proposed[] = [];
    const previous = log.addRunner(theirs);
    const runs = Promise.allSettled([
      ...["a+10", "b+1"].map((text) => log.run(text, previous)),
      ...["a+1", "b+1", "a?1"].map((text) => log.run(text)),
    ]);
    while (theirs.length > 0) {
      log.commit(theirs);
      await turn();
    }
    await log.settle();
    await runs;
    expect([log.number("a"), log.number("b")]).toEqual([11, 2]);
  });

  test("each op is applied at most once, to the state that its command read", async () => {
    const step = fc.record({
      kind: fc.constantFrom("run", "run", "commit", "commit", "lose", "delay", "arrive", "reset"),
      member: fc.nat(1),
    });
    await fc.assert(
      fc.asyncProperty(fc.array(step, { maxLength: 40, size: "max" }), async (steps) => {
        const log = new FakeLog();
        const queues: Proposed[][] = [log.proposed, []];
        const runners = [log.runner, log.addRunner(queues[1]!)];
        const late: Proposed[] = [];
        const acknowledged: string[] = [];
        const runs: Promise<unknown>[] = [];
        for (const [at, { kind, member }] of steps.entries()) {
          const queue = queues[member]!;
          const runner = runners[member]!;
          if (kind === "run") {
            const run = log.runCommand(async ({ read, submit }) => {
              // The name of the op holds all that the command saw.
              const seen = Array.from(read.table("numbers").range(), ([key]) => commandIn(key));
              return await submit({ name: `${at}:${seen.toSorted().join()}+1` });
            }, runner);
            runs.push(run.then(() => acknowledged.push(`${at}`)).catch(() => undefined));
          } else if (kind === "reset") runner.reset();
          else if (kind === "arrive" && late.length > 0) log.commit(late);
          else if (kind === "commit" && queue.length > 0) log.commit(queue);
          else if (kind === "lose") queue.shift()?.reject(EtcdError.of("noLeader"));
          else if (kind === "delay" && queue.length > 0) {
            late.push(queue.shift()!);
            late.at(-1)!.reject(EtcdError.of("timeout"));
          }
          await turn();
        }
        while (queues.some((queue) => queue.length > 0)) {
          for (const queue of queues) while (queue.length > 0) log.commit(queue);
          await turn();
        }
        await Promise.all(runs);
        const applied: string[] = [];
        for (const text of log.changes.flatMap(({ events }) => events as string[])) {
          const [command] = text.split(":") as [string];
          expect(text).toBe(`${command}:${applied.toSorted().join()}+1`);
          expect(applied).not.toContain(command);
          applied.push(command);
        }
        expect(applied).toEqual(expect.arrayContaining(acknowledged));
      }),
    );
  });
});

function commandIn(key: Uint8Array): string {
  return new TextDecoder().decode(key).split(":")[0]!;
}

describe("a command that waits", () => {
  test("does not write what it read from a dropped op", async () => {
    const log = new FakeLog();
    const lost = log.run("a+7");
    const pause = Promise.withResolvers<void>();
    const copy = log.runCommand(async ({ read, submit }) => {
      const seen = numberIn(read.table("numbers"), "a");
      await pause.promise;
      return await submit({ name: `b+${seen}` });
    });
    log.proposed.shift()!.reject(new Error("lost"));
    await expect(lost).rejects.toThrow("lost");
    pause.resolve();
    await log.settle();
    await copy;
    expect(log.number("b")).toBe(0);
  });

  test("does not answer with a later op that is dropped", async () => {
    const log = new FakeLog();
    const reading = log.runCommand(async ({ read }) => {
      const numbers = read.table("numbers");
      await Promise.resolve();
      return { a: numberIn(numbers, "a") };
    });
    const lost = log.run("a+7");
    await turn();
    log.proposed.shift()!.reject(new Error("lost"));
    await expect(lost).rejects.toThrow("lost");
    expect(await reading).toEqual({ a: 0 });
  });

  test.each([
    ["applied", { value: { a: 8 } }],
    ["dropped", { reason: UNKNOWN }],
  ])("and reads a later op after its own answers only when that is %s", async (fate, expected) => {
    const log = new FakeLog();
    const runs = Promise.allSettled([
      log.runCommand(async ({ read, submit }) => {
        await submit({ name: "a+1" });
        return { a: numberIn(read.table("numbers"), "a") };
      }),
      log.run("a+7"),
    ]);
    log.commit();
    await turn();
    if (fate === "applied") log.commit();
    else log.proposed.shift()!.reject(new Error("lost"));
    expect((await runs)[0]).toMatchObject(expected);
  });

  test("continues after a change of the leader, and no longer sees dropped ops", async () => {
    const log = new FakeLog();
    const copy = log.runCommand(async ({ read, submit }) => {
      const numbers = read.table("numbers");
      await submit({ name: "a+1" });
      return await submit({ name: `b+${numberIn(numbers, "a")}` });
    });
    const lost = log.run("a+7");
    log.proposed.pop()!.reject(new Error("lost"));
    await expect(lost).rejects.toThrow("lost");
    await log.settle();
    await copy;
    expect(log.number("b")).toBe(1);
  });
});

describe("a command with several ops", () => {
  test.each([
    ["first", 0, { message: EtcdError.of("noLeader").message }],
    ["second", 1, UNKNOWN],
  ])("tells clients whether they can retry if its %s op finds no leader", async (_, applied, expected) => {
    const log = new FakeLog();
    const run = log.runCommand(async ({ submit }) => {
      await submit({ name: "a+1" });
      return await submit({ name: "b+1" });
    });
    if (applied > 0) log.commit();
    await turn();
    log.proposed.shift()!.reject(EtcdError.of("noLeader"));
    await expect(run).rejects.toMatchObject(expected);
  });

  test("does not run again if one of them may have been applied", async () => {
    const log = new FakeLog();
    const runs = Promise.allSettled([
      log.runCommand(async ({ submit }) => {
        await submit({ name: "a+1" }).catch(() => undefined);
        return await submit({ name: "b+1" });
      }),
    ]);
    const { op, reject } = log.proposed.shift()!;
    reject(EtcdError.of("timeout"));
    await turn();
    log.apply(op);
    await log.settle();
    expect(await runs).toMatchObject([{ reason: UNKNOWN }]);
    expect(log.number("a")).toBe(1);
  });
});
