/** A member whose state machine takes long for one request. */
import { LatticeError } from "@lattice/model";
import { expect, it } from "vitest";
import { RaftCluster } from "../../../../test/harness/clusters/raft-cluster.ts";
import type { TextMachine } from "../../../../test/harness/clusters/text-machine.ts";
import { until } from "../../../../test/harness/until.ts";
import type { ApplyPause, Committed, ResultForecast, StateMachine } from "../src/index.ts";

const textOf = (request: Uint8Array): string => Buffer.from(request).toString();

/** Pauses at a request "long=…" until `isDone`. It foresees requests "soon=…", and previews "any=…". */
function slowDown(
  machine: TextMachine & StateMachine<string>,
  gate: { isDone: boolean; pauses: number },
): void {
  const foresee: ResultForecast<string> = (request) =>
    textOf(request).startsWith("soon") ? { result: "foreseen" } : "unknown";
  machine.preview = (request) => (textOf(request).startsWith("any") ? "previewed" : undefined);
  machine.applyInSteps = function* (
    committed: readonly Committed[],
  ): Generator<ApplyPause<string>, string[][]> {
    const [first] = committed;
    const isLong = first?.kind === "requests" && textOf(first.requests[0]!).startsWith("long");
    for (; isLong && !gate.isDone; gate.pauses++) yield { results: [[]], forecast: () => foresee };
    return machine.apply(committed);
  };
}

it("during a long request, entries are committed, and foreseen results come before they are applied", async () => {
  await using cluster = await RaftCluster.start(3);
  const { node, machine } = await cluster.leader();
  const follower = await cluster.follower();
  await node.propose(Buffer.from("a=1"));
  const gate = { isDone: false, pauses: 0 };
  using _ = { [Symbol.dispose]: () => void (gate.isDone = true) };
  slowDown(machine, gate);
  const long = node.propose(Buffer.from("long=1"));
  await until(() => gate.pauses > 0);
  expect(node.caughtUp()).toBeUndefined();
  expect(await node.propose(Buffer.from("soon=1"))).toBe("foreseen");
  const waiting = [node.propose(Buffer.from("late=1")), node.propose(Buffer.from("soon=2"))];
  const reads = [node.readBarrier(), node.caughtUp()!].map((each) => each.then(() => machine.get("soon")));
  expect(await node.propose(Buffer.from("any=1"))).toBe("previewed");
  expect(await follower.node.propose(Buffer.from("b=1"))).toBe("8: b is 1");
  expect(machine.get("long")).toBeUndefined();
  gate.isDone = true;
  expect(await Promise.all([long, ...waiting])).toEqual(["3: long is 1", "5: late is 1", "6: soon is 2"]);
  expect(await Promise.all(reads)).toEqual(["2", "2"]);
});

it("a member that stops during a long request finishes it first", async () => {
  await using cluster = await RaftCluster.start(1);
  const { node, machine } = await cluster.leader();
  await node.propose(Buffer.from("a=1"));
  const gate = { isDone: false, pauses: 0 };
  slowDown(machine, gate);
  const refused = node.propose(Buffer.from("long=1")).catch(() => "refused");
  await until(() => gate.pauses > 0);
  const stopped = node.stop();
  const { pauses } = gate;
  await until(() => gate.pauses > pauses + 100);
  gate.isDone = true;
  await stopped;
  expect([await refused, machine.disk.kept.texts.get("long")]).toEqual(["refused", "1"]);
});

it("a forecast that meets damage ends the paused request, for which checkpoints wait", async () => {
  await using cluster = await RaftCluster.start(1);
  const { node, machine } = await cluster.leader();
  await node.propose(Buffer.from("a=1"));
  let isEnded = false;
  const forecast = (): never => {
    throw new LatticeError("corrupt", "a row is damaged");
  };
  (machine as StateMachine<string>).applyInSteps = function* () {
    try {
      for (;;) yield { results: [[]], forecast };
    } finally {
      isEnded = true;
    }
  };
  await expect(node.propose(Buffer.from("long=1"))).rejects.toThrow("a row is damaged");
  expect(isEnded).toBe(true);
});
