import { toHex } from "@lattice/model";
import { signerNamed } from "@lattice/testkit";
import { expect, it } from "vitest";
import { putOps } from "../../../test/harness/stores/ops.ts";
import { memoryState, World } from "../../../test/harness/stores/world.ts";
import { appliedWrites } from "../src/driver/applied-writes.ts";
import { Projection } from "../src/state/projection.ts";

const world = new World();
const alice = signerNamed("alice");
const admission = world.admit(alice);
const one = world.forge(alice, world.first, { ops: putOps("k", "1") });
const two = world.forge(alice, one.intention, { ops: putOps("k", "2") });
const rival = world.forge(alice, one.intention, { ops: putOps("k", "3") });

/** Describes each state on the way through a log. */
function statesOf(...writes: (typeof one)[]) {
  const replica = world.replica();
  for (const write of [admission, ...writes]) replica.ingest([write]);
  const { log } = replica;
  const projection = new Projection({ storage: memoryState(world.type), log, type: world.type });
  while (projection.cursor.wseq < log.head.wseq - writes.length) projection.advance(1);
  return [undefined, ...writes].map((write) => {
    if (write !== undefined) projection.advance(1);
    return appliedWrites(log, projection);
  });
}

it("names only the writes that the state has, if the log is ahead", () => {
  const states = statesOf(one, two);
  const ofAlice = states.map(({ latest }) =>
    latest.filter(({ author }) => toHex(author) === toHex(alice.publicKey)).map(({ id }) => toHex(id)),
  );
  expect(ofAlice).toEqual([[], [toHex(one.intention.id)], [toHex(two.intention.id)]]);
  expect(new Set(states.map(({ pastDigest }) => toHex(pastDigest))).size).toBe(1);
});

it("changes its digest when the state gets a fork, and not only when the log does", () => {
  const [before, after] = statesOf(one, rival, two).slice(-2);
  const digests = [statesOf(one, rival).at(-1), before, after].map((state) => toHex(state!.pastDigest));
  expect(new Set(digests).size).toBe(3);
  expect(statesOf(one, two, rival).at(-1)!.pastDigest).toEqual(after!.pastDigest);
});

it("knows a write by its author and the start of its id", () => {
  const { hasWrite } = statesOf(one).at(-1)!;
  const start = one.intention.id.slice(0, 12);
  const changedAt = (at: number) => start.with(at, start[at]! ^ 1);
  expect([
    hasWrite(alice.publicKey, start),
    hasWrite(alice.publicKey, changedAt(7)),
    hasWrite(alice.publicKey, changedAt(11)),
    hasWrite(signerNamed("bob").publicKey, start),
  ]).toEqual([true, false, false, false]);
});

it("finds the clock at a place of a chain, unless that has forked", () => {
  const { seq, timestamp } = two.intention;
  const clockIn = (...writes: (typeof one)[]) =>
    statesOf(...writes)
      .at(-1)!
      .clockAt(alice.publicKey, seq);
  expect([clockIn(one, two), clockIn(one), clockIn(one, two, rival)]).toEqual([
    timestamp,
    undefined,
    undefined,
  ]);
});

it("describes one state only once", () => {
  const replica = world.replica();
  const { log } = replica;
  const projection = new Projection({ storage: memoryState(world.type), log, type: world.type });
  projection.advance(1);
  const first = appliedWrites(log, projection);
  expect(appliedWrites(log, projection)).toBe(first);
  replica.ingest([admission]);
  expect(appliedWrites(log, projection)).not.toBe(first);
});

it("names the first write of an author that has no effect yet", () => {
  const early = world.forge(alice, one.intention, { ops: putOps("k", "2", 99) });
  const next = world.forge(alice, early.intention, { ops: putOps("k", "3", 99) });
  expect(statesOf(one, two).at(-1)!.waiting!()).toEqual([]);
  const waiting = statesOf(one, early, next).at(-1)!.waiting!();
  expect(waiting.map(({ id }) => toHex(id))).toEqual([toHex(early.intention.id)]);
});
